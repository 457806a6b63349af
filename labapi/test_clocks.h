/* test_clocks.h - lets the clocks of servers drift and jump, and reads them.
 * Layer: labapi; public to labs. The guide: docs/own-labs.md. test.h, which
 * this header includes, says how threads and errors work.
 *
 * A server has a monotonic clock, for clock_ms(), CLOCK_MONOTONIC and sleeps,
 * and a time of day, for CLOCK_REALTIME, time() and gettimeofday(). Drift
 * affects both, and a jump only the time of day. Both outlast crashes and
 * pauses. now_ms() is the true time. No step here waits. */
#ifndef LABAPI_TEST_CLOCKS_H
#define LABAPI_TEST_CLOCKS_H

#include "labapi/test_more.h"

/* From now on, the server's clocks gain so many ms in 1000, or lose them if the
 * number is negative. 0 is the true speed, -1000 stops them, and 1000 is the
 * most. They keep what they have gained or lost before. */
#define set_clock_drift(c, server, per_1000)                                   \
    test_set_drift(TEST_AT(c), server, per_1000)

/* Move its time of day forward, or back if ms is negative, by up to 11 days. A
 * wait until a time of day, as in pthread_cond_timedwait(), follows. */
#define jump_time_of_day(c, server, ms) test_jump(TEST_AT(c), server, ms)

/* What the server would read now, in ms, also while it is down or paused.
 * Compare a time that a server reports only with that server's own clock:
 *     bool still_holds = server_clock_ms(c, i) < until_ms[i]; */
#define server_clock_ms(c, server) test_clock_ms(TEST_AT(c), server, false)
#define server_time_of_day_ms(c, server) test_clock_ms(TEST_AT(c), server, true)

/* ---- What these macros expand to. Use only the macros. -------------------*/

void test_set_drift(struct cluster *c, int server, int per_1000);
void test_jump(struct cluster *c, int server, int64_t ms);
uint64_t test_clock_ms(struct cluster *c, int server, bool of_day);

#endif
