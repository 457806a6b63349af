/* setup_error.c - why the machine could not start or cage a run.
 * Layer: tester/run/process. See setup_error.h. */
#include "tester/run/process/setup_error.h"

#include "tester/util/complain.h"

#include <stdio.h>
#include <string.h>

#include "tester/util/clean_text.h"

static char reason[256];

void setup_error_keep(const char *output)
{
    snprintf(reason, sizeof(reason), "%.*s", (int)strcspn(output, "\n"),
             output);
    clean_line(reason, sizeof(reason));
    errno = SETUP_ERRNO;
}

const char *setup_error(void)
{
    return reason[0] != '\0' ? reason : "it died while it was being set up";
}

const char *runs_error(int error)
{
    return error == SETUP_ERRNO ? setup_error()
           : error == ECHILD    ? "the one that starts all others was killed; "
                                  "the system may have run out of memory"
                                : strerror(error);
}

void complain_of_runs(int error)
{
    if (error == ELIBBAD) {
        complain("the dynamic linker crashed or hung: the plug-in is damaged");
        return;
    }
    complain("cannot run a process: %s ('raftlab doctor' checks this machine)",
             runs_error(error));
}
