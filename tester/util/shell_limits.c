/* shell_limits.c - are the limits of the shell (ulimit) wide enough?
 * Layer: tester/util. Without this check a run that exceeds them would look
 * like a mistake of the code under test. */
#include "tester/util/shell_limits.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/resource.h>

/* For plug-ins, verdicts and files of the code under test. */
#define FILE_BYTES_LEAST (UINT64_C(16) << 20)

/* Descriptors: runner_child.c needs numbers from 16 on; then the report, the
 * trace and files that are read; and two for each child. */
enum { OPEN_LEAST = 32, OPEN_PER_CHILD = 2 };

/* Is a limit at least that high? Raise the soft limit if necessary. */
static bool suffices(int resource, rlim_t least)
{
    struct rlimit limit;
    if (getrlimit(resource, &limit) != 0 || limit.rlim_cur >= least) {
        return true;
    }
    limit.rlim_cur = limit.rlim_max < least ? limit.rlim_max : least;
    return setrlimit(resource, &limit) == 0 && limit.rlim_cur == least;
}

const char *shell_limits_problem(int parallel)
{
    static char text[256];
    rlim_t open = OPEN_LEAST + OPEN_PER_CHILD * (rlim_t)parallel;
    if (!suffices(RLIMIT_AS, RLIM_INFINITY)) {
        return "the address space is limited (ulimit -v), but each of "
               "thousands of threads needs 9 MiB of it; type: ulimit -v "
               "unlimited, or start a new shell if that is forbidden "
               "(raftlab limits the memory of each run to 1 GiB)";
    }
    if (!suffices(RLIMIT_DATA, (rlim_t)1 << 30)) {
        return "the data size is limited to less than the 1 GiB of a run "
               "(ulimit -d); type: ulimit -d unlimited, or start a new shell "
               "if that is forbidden";
    }
    if (!suffices(RLIMIT_NOFILE, open)) {
        snprintf(text, sizeof(text),
                 "too few files may be open (ulimit -n): -j %d needs %u; "
                 "type: ulimit -n 1024, or start a new shell if that is "
                 "forbidden",
                 parallel, (unsigned)open);
        return text;
    }
    if (!suffices(RLIMIT_FSIZE, FILE_BYTES_LEAST)) {
        snprintf(text, sizeof(text),
                 "the size of files is limited to less than %u MiB (ulimit "
                 "-f); type: ulimit -f unlimited, or start a new shell if "
                 "that is forbidden",
                 (unsigned)(FILE_BYTES_LEAST >> 20));
        return text;
    }
    return NULL;
}
