/* like_shards.h - the steps of a scenario that has "first_groups".
 * Layer: tester/cluster/scenario/like. The guide: docs/scenario-reference.md,
 * "Moving shards".
 *
 * They mean the same in both sharded labs. Each change follows whatever
 * configuration is current, so any subset of the steps is a fair scenario.
 * Groups are named by their index in the test. */
#ifndef TESTER_CLUSTER_SCENARIO_LIKE_LIKE_SHARDS_H
#define TESTER_CLUSTER_SCENARIO_LIKE_LIKE_SHARDS_H

#include "base/text.h"
#include "tester/cluster/calls/calls.h"
#include "tester/cluster/harness/test.h"
#include "tester/cluster/scenario/format/scenario.h"

/* ---- like_shards_bind.c --------------------------------------------------*/

bool like_is_sharded(const struct lab_test *test);

/* Of the clients that change the configuration. */
enum role like_controller_role(const struct lab_test *test);

/* A bit for each group of the test that can hold shards. */
uint32_t like_holders(const struct lab_test *test);

/* Read the owners of a LIKE_REASSIGN, and return how many the step has. */
int like_owners(const struct scenario_step *step, int owners[LIKE_SHARDS_MAX]);

/* Check a step, or with NULL the scenario's first_groups. False: `wrong` says
 * why the test cannot play it. */
bool like_shards_suit(const struct scenario *scenario,
                      const struct lab_test *test,
                      const struct scenario_step *step, struct text *wrong);

/* ---- like_shards.c: on fibers of the tester ------------------------------*/

/* Start all servers, let client 0 make the first configuration, and make the
 * other clients in order, so that a failure calls them by the same numbers. */
void like_shards_begin(struct cluster *c, const struct scenario *scenario,
                       struct call_state *made);

/* Play a load step or a change step to its end. */
void like_shards_call(struct cluster *c, const struct scenario_step *step);

/* From now on, those steps begin no further call. */
void like_shards_halt(void);

/* Play LIKE_DEMAND_KEYS or LIKE_DEMAND_MOVE, after like_shards_halt(). */
void like_shards_demand(struct cluster *c, const struct scenario_step *step);

/* ---- like_changes.c, for like_shards.c -----------------------------------*/

void like_first_config(struct cluster *c, struct client *controller,
                       uint32_t groups);

/* Make one change of a change step, and return the members before it. `groups`
 * replaces those of a LIKE_REGROUP. has_rivals: it need not take effect. */
uint32_t like_change(struct cluster *c, struct client *controller,
                     const struct scenario_step *step, uint32_t groups,
                     bool has_rivals);

#endif
