/* lasting.h - partitions and outages of a timed scenario, which end by
 * themselves and may overlap.
 * Layer: tester/cluster/scenario, internal. Call it on the first thread of a
 * simulated test; a process has one run.
 *
 * Two servers are connected unless some partition separates them, and a server
 * restarts when the last of its outages ends. */
#ifndef TESTER_CLUSTER_SCENARIO_LASTING_H
#define TESTER_CLUSTER_SCENARIO_LASTING_H

#include "tester/cluster/harness/test_thread.h"
#include "tester/cluster/scenario/scenario.h"

/* Begin a "partition", which needs control of the flows, or an "outage". False:
 * it names the leader, nobody leads, and nothing was done. */
bool lasting_begin(struct cluster *c, const struct scenario_step *step);

/* End all partitions. */
void lasting_heal(struct cluster *c);

/* Sleep until this time of the run, and end each fault that is due by then. */
void lasting_sleep_until(struct cluster *c, sim_ns until);

/* When the last fault with a "for_ms" ends; the present if none is left. */
sim_ns lasting_last_end(void);

#endif
