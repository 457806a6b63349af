/* variation.h - draws a variation of a timed scenario, which is its story.
 * Layer: tester/cluster/scenario/timed. The guide: docs/scenarios.md.
 * Thread-safe; nothing blocks.
 *
 * A report seldom has every event, or the exact times. A variation has up to
 * four edits, which shift or stretch times, aim a fault at another role, end
 * the load early, vary the snapshots, or add a change of leader or a restart.
 * It lacks the story's "expect" steps, which held only for the story as told.
 */
#ifndef TESTER_CLUSTER_SCENARIO_TIMED_VARIATION_H
#define TESTER_CLUSTER_SCENARIO_TIMED_VARIATION_H

#include "tester/cluster/scenario/format/scenario.h"

struct variation {
    struct scenario scenario; /* as read from a file; it has the seed */
    char *difference;         /* a clause for each edit, in one line */
    int edits;
};

/* The same story and seed give the same variation. The story is borrowed for
 * the call, and the caller releases the result. False: no edit has fitted, and
 * there is nothing to release. */
[[nodiscard]] bool variation_draw(const struct scenario *story, uint64_t seed,
                                  struct variation *variation);
void variation_release(struct variation *variation);

#endif
