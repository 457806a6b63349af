/* stalled_body.h - the body of a test under policy stall-long.
 * Layer: tester/cluster/harness. Call it on fibers of the tester.
 *
 * A body expects that leaders stay and commands are applied in time. Long
 * stalls lawfully break that, so a failed check of such a rule only abandons
 * the body, while all other rules hold as usual. Then the stalls end, the
 * cluster is healed, and it must make progress. A run whose body was abandoned
 * never passes: it ends as not applicable, and the runner can repeat it with
 * short stalls (run/process/runner.h). */
#ifndef TESTER_CLUSTER_HARNESS_STALLED_BODY_H
#define TESTER_CLUSTER_HARNESS_STALLED_BODY_H

#include "tester/cluster/harness/test.h"

/* Say which rules long stalls can break. The table of rules lies in a higher
 * layer, so main() passes this in. Without it, no rule is excused. */
void stalled_body_init(bool (*excusable)(const char *rule));

/* Do all that, in place of the body. */
void stalled_body_run(struct cluster *c);

/* A thread of the test begins a step. Never returns if the thread belongs to a
 * body that was given up. */
void stalled_body_step(const struct cluster *c);

/* A check of this rule is about to fail. If stalls can be the reason, give the
 * body up, and never return. */
void stalled_body_excuse(const struct cluster *c, const char *rule,
                         const char *sentence);

#endif
