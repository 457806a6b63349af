/* wall_clock.h - real time, for progress and deadlines outside a run.
 * Layer: tester/util. Thread-safe; never blocks. */
#ifndef TESTER_UTIL_WALL_CLOCK_H
#define TESTER_UTIL_WALL_CLOCK_H

#include <stdint.h>
#include <time.h>

static inline int64_t wall_ns(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}

static inline double wall_s(void)
{
    return (double)wall_ns() / 1e9;
}

#endif
