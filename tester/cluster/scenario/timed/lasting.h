/* lasting.h - the faults of a timed scenario that end by themselves, and may
 * overlap.
 * Layer: tester/cluster/scenario/timed, internal. Call it on the first thread
 * of a simulated test; a process has one run.
 *
 * A link is open unless some fault cuts it. A server restarts when the last of
 * its outages ends, and likewise resumes, but a crash ends its pauses. Of
 * several losses, delays or speeds of one part, the newest is in effect. */
#ifndef TESTER_CLUSTER_SCENARIO_TIMED_LASTING_H
#define TESTER_CLUSTER_SCENARIO_TIMED_LASTING_H

#include "tester/cluster/harness/test_thread.h"
#include "tester/cluster/scenario/format/scenario.h"

/* Begin a "partition", "links", "outage", "stall", "slow", "disturb" or "delay"
 * without aliases. Those on messages need control of the flows. */
void lasting_begin(struct cluster *c, const struct scenario_step *step);

/* End faults early, by a "heal", "calm", "resume", or "links" that open. */
void lasting_end(struct cluster *c, const struct scenario_step *step);

/* Crash a server, or restart it without waiting for its slow disk. */
void lasting_crash(struct cluster *c, int server);
void lasting_restart(struct cluster *c, int server);

/* Sleep until this time of the run, and end each fault that is due by then. */
void lasting_sleep_until(struct cluster *c, sim_ns until);

/* When the last fault with a "for_ms" ends; the present if none is left. */
sim_ns lasting_last_end(void);

/* Does a fault in force, of the same kind and server, last at least as long? */
bool lasting_covers(const struct scenario_step *step);

#endif
