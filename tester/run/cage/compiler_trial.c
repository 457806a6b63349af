/* compiler_trial.c - finds out what a compiler instruments, by running it.
 * Layer: tester/run/cage. See compiler_trial.h. */
#include "tester/run/cage/compiler_trial.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tester/util/child.h"

static const char source[] =
    "struct large { long a[3]; };\n"
    "void callee(struct large);\n"
    "void caller(struct large *p, short *q) { *q = 1; callee(*p); }\n";

static const char script[] =
    "printf %s \"$1\" | \"$2\" $3 -fsanitize=thread $4 ${5:+\"$5\"} "
    "-S -o - - 2>/dev/null";

bool compiler_reports_arguments(const char *compiler, bool cxx,
                                const char *words, const char *last_word)
{
    int fd;
    pid_t child = child_start_piped(SIGKILL, &fd);
    if (child == 0) {
        if (dup2(fd, STDOUT_FILENO) >= 0) {
            execl("/bin/sh", "sh", "-c", script, "sh", source, compiler,
                  cxx ? "-xc++ -O1" : "-xc", words, last_word, (char *)NULL);
        }
        _exit(2);
    }
    if (child < 0) {
        return false;
    }
    FILE *assembly = fdopen(fd, "r");
    char *line = NULL;
    size_t room = 0;
    bool has_store = false, has_argument = false;
    while (assembly && getline(&line, &room, assembly) >= 0) {
        has_store |= strstr(line, "__tsan_write2") != NULL;
        has_argument |= strstr(line, "__asan_loadN") ||
                        strstr(line, "__tsan_read_range") ||
                        strstr(line, "memcpy");
    }
    free(line);
    (void)(assembly ? fclose(assembly) : close(fd)); /* it was only read */
    return child_wait(child) == 0 && has_store && has_argument;
}
