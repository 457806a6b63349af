/* storm.h - ends a run in which the servers flood each other with messages.
 * Layer: tester/cluster/harness, internal.
 *
 * Such a run can take minutes of CPU time to reach its virtual time limit. */
#ifndef TESTER_CLUSTER_HARNESS_STORM_H
#define TESTER_CLUSTER_HARNESS_STORM_H

struct lab;

/* Call it before a simulated run. A storm then ends the run as a livelock, by
 * the rule "message storm"; until then the run is unchanged. The verdict's
 * `storm_percent` says how close the run has come. */
void storm_watch(const struct lab *lab);

#endif
