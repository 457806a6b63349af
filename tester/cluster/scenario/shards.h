/* shards.h - plays a scenario that has groups.
 * Layer: tester/cluster/scenario. docs/shards.md. Call it on a fiber of the
 * tester.
 *
 * Clocks run and servers are connected. A call of a clerk that has no answer
 * within its step goes on behind the next ones. */
#ifndef TESTER_CLUSTER_SCENARIO_SHARDS_H
#define TESTER_CLUSTER_SCENARIO_SHARDS_H

#include "tester/cluster/harness/test.h"
#include "tester/cluster/scenario/scenario.h"

/* The controller, then groups 1, 2, ...; never freed. */
const struct lab_groups *shards_groups(const struct scenario *scenario);

void shards_step(struct cluster *c, const struct scenario_step *step);

/* Heal everything, wait for all calls, read all keys, and check the history. */
void shards_end(struct cluster *c);

#endif
