/* test_rounds.h - two further kinds of round for play_episode().
 * Layer: labapi; public to labs. The guide: docs/own-labs.md. test.h, which
 * this header includes, says how threads and errors work.
 *
 *     use_long_rounds(c, .late_ms = 4000, .outage_s = 600, .operations = 500);
 *     play_episode(c, .settle = read_all, .timeout_ms = 1000, .load = load);
 *
 * Neither step waits. Each holds for the later episodes of the run, until the
 * next such step, and takes the place of .only_storms and .only_lulls. */
#ifndef LABAPI_TEST_ROUNDS_H
#define LABAPI_TEST_ROUNDS_H

#include "labapi/test_more.h"

/* What the lab's text allows. Rounds draw on a logarithmic scale up to that. */
struct round_limits {
    int late_ms;        /* of a message; at most an hour. 0: none is late */
    bool crashes_again; /* a round may crash a victim any number of times */

    /* In long rounds, a server, a client or a message stays away for so long,
     * which is at most an hour, and while so much work is done. That is at most
     * 5,000 operations of .load, or calls of .act. */
    int outage_s, operations;
};

/* Victims restart, pause or are cut off just after their saves, requests and
 * replies, up to 48 times in a round, while late messages keep arriving. A
 * call_server() to a server that has restarted may begin three timeouts late.
 */
#define use_dense_rounds(c, ...)                                               \
    test_use_rounds(TEST_AT(c), false, &(struct round_limits){__VA_ARGS__})

/* Victims go down or are cut off in the middle of their work, clients of .load
 * leave with a call open, and messages are held. All return much later. The
 * outage does not count against .time_limit_s, but the operations do: allow a
 * minute for them in each round. Both end early if the solution makes them too
 * costly (docs/faults.md). These rounds take no .drift_per_1000 or .jump_ms.
 *
 * For most of a long outage, the clerks and all servers but the .spared ones
 * are paused. A plan that sets .victims may not have so many paused at once.
 * Its outages therefore last a minute at most, except in its last round, which
 * checks only safety. The threads of the test keep running, so do not let them
 * poll. */
#define use_long_rounds(c, ...)                                                \
    test_use_rounds(TEST_AT(c), true, &(struct round_limits){__VA_ARGS__})

/* ---- What these macros expand to. Use only the macros. -------------------*/

void test_use_rounds(struct cluster *c, bool are_long,
                     const struct round_limits *limits);

#endif
