/* test_all_rounds.h - lets play_episode() draw every fault that a text allows.
 * Layer: labapi; public to labs. The guide: docs/own-labs.md. test.h, which
 * this header includes, says how threads and errors work.
 *
 *     use_all_rounds(c, .late_ms = 4000, .crashes_again = true);
 *     play_episode(c, .settle = read_all, .timeout_ms = 500, .crashes = 3); */
#ifndef LABAPI_TEST_ALL_ROUNDS_H
#define LABAPI_TEST_ALL_ROUNDS_H

#include "labapi/test_rounds.h"

/* State what the lab's text allows, as a struct round_limits. Each later round
 * then draws its kind: a usual round, a storm or a dense round; a lull, if the
 * plan has .crashes; or a long round, if .outage_s or .operations is set and no
 * clock is wrong. This takes the place of .only_storms, .only_lulls and the
 * steps of test_rounds.h. It does not wait.
 *
 * Victims also meet two faults that no correct server can tell from bad luck
 * with its scheduler. Their saves take up to .timeout_ms, and a crash in the
 * first half of a save loses it. One of their threads stalls for up to four
 * timeouts, at a point where it holds no lock. Neither counts against a
 * deadline of test_answers.h, and both end before .settle.
 *
 * Later versions add faults to these rounds, within the plan and the limits. */
#define use_all_rounds(c, ...)                                                 \
    test_use_all_rounds(TEST_AT(c), &(struct round_limits){__VA_ARGS__})

/* In half of the later rounds, give all messages of one method on one link the
 * same fate, so that no retry gets through. A hunt does so without being asked.
 * It has no effect on .only_lulls and use_long_rounds(), and does not wait. */
#define use_rounds_by_kind(c) test_use_rounds_by_kind(TEST_AT(c))

/* A server that never fails still has a scheduler. In half of the later rounds
 * of any kind, stall one thread of the .spared servers after another, each for
 * up to so many milliseconds (0 to 100,000) and where it holds no lock. Choose
 * a time that cannot make another server seem to have failed, unless your
 * protocol tolerates that. It does not wait. */
#define lab_stall_spared(c, most_ms) test_stall_spared(TEST_AT(c), most_ms)

/* ---- What these macros expand to. Use only the macros. -------------------*/

void test_use_all_rounds(struct cluster *c, const struct round_limits *limits);
void test_use_rounds_by_kind(struct cluster *c);
void test_stall_spared(struct cluster *c, int most_ms);

#endif
