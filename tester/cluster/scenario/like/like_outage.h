/* like_outage.h - the step "outage": a fault that finds its servers by their
 * roles in their groups, and ends by itself.
 * Layer: tester/cluster/scenario/like, internal. Call it on fibers of the
 * tester.
 *
 * Each seed elects other leaders, so a fault of a numbered server would strike
 * the right one only at some seeds. */
#ifndef TESTER_CLUSTER_SCENARIO_LIKE_LIKE_OUTAGE_H
#define TESTER_CLUSTER_SCENARIO_LIKE_LIKE_OUTAGE_H

#include "tester/cluster/harness/test.h"
#include "tester/cluster/scenario/format/scenario.h"

/* Begin it, and return at once. */
void like_outage(struct cluster *c, const struct scenario_step *step);

/* A demand ends all faults itself, so no outage may act from now on. */
void like_outages_forget(void);

/* Take a minority of each group away, with its leader, for good. Return them.
 */
unsigned like_lose_minorities(struct cluster *c, enum minority where);

#endif
