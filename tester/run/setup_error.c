/* setup_error.c - why the machine could not start or cage a run.
 * Layer: tester/run. See setup_error.h. */
#include "tester/run/setup_error.h"

#include <stdio.h>
#include <string.h>

#include "tester/run/clean_text.h"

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
