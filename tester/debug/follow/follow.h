/* follow.h - explains a failure in the lines of the solution:
 * docs/variables.md.
 * Layer: tester/debug/follow. Not on a fiber, and not thread-safe.
 *
 * The run is repeated in the cage several times. Whatever goes wrong with
 * that, the only consequence is that no code is shown. */
#ifndef TESTER_DEBUG_FOLLOW_FOLLOW_H
#define TESTER_DEBUG_FOLLOW_FOLLOW_H

#include "tester/debug/follow/explanation.h"
#include "tester/debug/follow/inquiry.h"
#include "tester/debug/variables/variables.h"

struct followed_run {
    const struct recordable *solution;
    const struct variables *variables; /* taken with WANT_SOURCES */
    struct runner_job job;
    uint64_t hash;
};

/* Fill in a zeroed explanation, which may stay without items. After an
 * interruption it has what the traces so far have shown. The caller releases
 * its code. */
void follow_run(struct followed_run run, const struct inquiry *inquiry,
                struct explanation *to);

#endif
