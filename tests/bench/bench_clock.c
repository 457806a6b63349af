/* bench_clock.c - the clocks of the benchmarks: time, or instructions.
 * Layer: tests. */
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <time.h>

#include "tests/bench/bench.h"

const char *bench_dumps;

static uint64_t clock_ns(clockid_t clock)
{
    struct timespec now;
    clock_gettime(clock, &now);
    return (uint64_t)now.tv_sec * 1000000000 + (uint64_t)now.tv_nsec;
}

/* Each call of this function makes callgrind write one more file, with the
 * instructions since the last: see --dump-before in tools/bench.sh. */
static uint64_t read_instructions(void)
{
    static uint64_t total;
    static int dumps;
    char path[PATH_MAX], line[256];
    uint64_t more = 0;
    snprintf(path, sizeof(path), "%s.%d", bench_dumps, ++dumps);
    FILE *file = fopen(path, "r");
    while (file && more == 0 && fgets(line, sizeof(line), file)) {
        sscanf(line, "summary: %" SCNu64, &more);
    }
    if (more == 0) {
        fprintf(stderr, "bench: callgrind has left no count in %s\n", path);
        exit(2);
    }
    fclose(file);
    total += more;
    return total;
}

uint64_t bench_cpu_ns(void)
{
    uint64_t (*volatile never_inlined)(void) = read_instructions;
    return bench_dumps ? never_inlined() : clock_ns(CLOCK_PROCESS_CPUTIME_ID);
}

uint64_t bench_wall_ns(void)
{
    return clock_ns(CLOCK_MONOTONIC);
}

double bench_children_cpu_s(void)
{
    struct rusage usage;
    getrusage(RUSAGE_CHILDREN, &usage);
    return (double)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
           (double)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
}

int bench_fewer(int operations, int when_counting)
{
    return bench_dumps ? when_counting : operations;
}
