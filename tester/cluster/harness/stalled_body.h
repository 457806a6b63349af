/* stalled_body.h - the body of a test under policy stall-long.
 * Layer: tester/cluster/harness. Call it on fibers of the tester.
 *
 * A body expects that leaders stay and commands are applied in time. Long
 * stalls lawfully break that. So the body only supplies faults and commands, as
 * far as it gets, while the oracle judges safety. Then the stalls end, the
 * cluster is healed, and it must make progress. */
#ifndef TESTER_CLUSTER_HARNESS_STALLED_BODY_H
#define TESTER_CLUSTER_HARNESS_STALLED_BODY_H

#include "tester/cluster/harness/test.h"

/* Do all that, in place of the body. */
void stalled_body_run(struct cluster *c);

/* A thread of the test begins a step. Never returns if the thread belongs to a
 * body that was given up. */
void stalled_body_step(const struct cluster *c);

/* A check of this rule is about to fail. If stalls can be the reason, give the
 * body up, and never return. */
void stalled_body_excuse(const struct cluster *c, const char *rule);

#endif
