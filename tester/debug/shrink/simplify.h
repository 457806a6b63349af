/* simplify.h - makes a failing plan as small and plain as it can be.
 * Layer: tester/debug/shrink. */
#ifndef TESTER_DEBUG_SHRINK_SIMPLIFY_H
#define TESTER_DEBUG_SHRINK_SIMPLIFY_H

#include "tester/debug/shrink/plan.h"

/* The plan has failed in the prober's last run. Leave out steps, servers and
 * members of sets, and call commands a, b, c. It is 1-minimal then, unless the
 * prober is spent. False: it fails only as a lenient plan. */
bool simplify(struct shrink_plan *plan, struct prober *prober);

/* Only leave out steps. */
void simplify_steps(struct shrink_plan *plan, struct prober *prober);

/* Let a correct Raft refuse any step, so that it plays the plan to its end. A
 * step that this Raft refuses, too, gets a note that says so. */
void allow_refusals(struct shrink_plan *plan, struct prober *prober);

#endif
