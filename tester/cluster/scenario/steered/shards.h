/* shards.h - plays a scenario that has groups.
 * Layer: tester/cluster/scenario/steered. docs/labs.md. Call it on a fiber of
 * the tester.
 *
 * Clocks run and servers are connected. A call of a clerk that has no answer
 * within its step goes on behind the next ones. */
#ifndef TESTER_CLUSTER_SCENARIO_STEERED_SHARDS_H
#define TESTER_CLUSTER_SCENARIO_STEERED_SHARDS_H

#include "tester/cluster/harness/test.h"
#include "tester/cluster/scenario/format/scenario.h"

/* The controller, then groups 1, 2, ...; never freed. */
const struct lab_groups *shards_groups(const struct scenario *scenario);

/* The scenario is borrowed to the end of the run. */
void play_shards(struct cluster *c, const struct scenario *scenario);

#endif
