/* steady.h - the steady load of a timed scenario, and the demand that ends it.
 * Layer: tester/cluster/scenario/timed, internal. Call it on the first thread
 * of a simulated test; a process has one run. */
#ifndef TESTER_CLUSTER_SCENARIO_TIMED_STEADY_H
#define TESTER_CLUSTER_SCENARIO_TIMED_STEADY_H

#include "tester/cluster/harness/clients/workload.h"
#include "tester/cluster/scenario/format/scenario.h"

/* Start a "load" on threads of its own, at most once. Every server that claims
 * to lead gets a new command after each pause, from a thread for that server if
 * calls may wait. A key/value service gets calls of clerks instead, whose
 * pauses have that length on average. */
void steady_begin(struct cluster *c, const struct scenario_step *step,
                  bool may_wait);

/* Begin no further command or call. Those that are open are not awaited. */
void steady_stop(void);

/* Stop the load if there is one, and call demand_recovery(). */
void steady_demand(struct cluster *c);

/* The clerks of the load, which live as long as the run; NULL: it has none. */
const struct kv_workload *steady_workload(void);

#endif
