/* takeovers.h - lets each voter lead once, at the end of a timed scenario.
 * Layer: tester/cluster/scenario/timed, internal. Call it on the first thread
 * of a simulated test; a process has one run.
 *
 * A follower may apply every entry and still have a damaged store, or a wrong
 * list of members. That shows only when the cluster relies on this server. */
#ifndef TESTER_CLUSTER_SCENARIO_TIMED_TAKEOVERS_H
#define TESTER_CLUSTER_SCENARIO_TIMED_TAKEOVERS_H

#include "tester/cluster/harness/test_thread.h"
#include "tester/cluster/scenario/format/scenario.h"

/* Call it after recovery_begin(). Each server that is certain to be a voter is
 * elected, and must then commit a command or answer a get of every key, with
 * all links open. A server that cannot be made the leader, or for which the
 * time limit leaves no room, is only noted in the verdict's gaps. */
void takeovers_check(struct cluster *c, const struct scenario *scenario);

#endif
