/* like_effects.h - judges a run of a scenario in which steps had no effect.
 * Layer: tester/cluster/scenario/like, for like.c. Call it on the scenario's
 * thread.
 *
 * A repair changes which messages are sent, and must still pass the scenario of
 * its bug. So such a step only earns a warning, unless it looks like a mistake
 * in the file, or the run has met no fault at all. */
#ifndef TESTER_CLUSTER_SCENARIO_LIKE_LIKE_EFFECTS_H
#define TESTER_CLUSTER_SCENARIO_LIKE_LIKE_EFFECTS_H

#include "tester/cluster/harness/test.h"
#include "tester/cluster/scenario/format/scenario.h"

/* End the run as not applicable, and blame this step of its scenario. */
[[noreturn]] void like_not_played(struct cluster *c,
                                  const struct scenario_step *step,
                                  const char *why);

/* Note that a step has had no effect. The reason must outlive the run. */
void like_no_effect(struct cluster *c, const struct scenario_step *step,
                    const char *why);

/* After the last check of a run: warn of those steps and of the rules that have
 * met no message, or end the run as not applicable. */
void like_check_effects(struct cluster *c);

#endif
