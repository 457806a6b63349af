/* victims.h - finds the servers that the aliases of a timed step stand for.
 * Layer: tester/cluster/scenario/timed, internal. Call it on the first thread
 * of a simulated test; a process has one run.
 *
 * "leader" leads the highest term when its step begins. "old-leader" is the
 * server that "leader" last stood for at an earlier time. A follower's alias
 * keeps its server until a step finds that this server leads. */
#ifndef TESTER_CLUSTER_SCENARIO_TIMED_VICTIMS_H
#define TESTER_CLUSTER_SCENARIO_TIMED_VICTIMS_H

#include "tester/cluster/harness/test_thread.h"
#include "tester/cluster/scenario/format/scenario.h"

/* Can a call on a server wait for seconds, as a pause or a slow part holds it
 * up? Then no thread of the test may call more than one server. */
bool calls_may_wait(const struct scenario *scenario);

/* Before the first step. The scenario is borrowed for the call. */
void victims_begin(struct cluster *c, const struct scenario *scenario);

/* The threads that victims_begin() may have started make no further call. */
void victims_stop(void);

/* Replace the aliases of a step by numbers. A "link" becomes "links", and a
 * demand for "an end to the lag" gets the leader as its server. False: it needs
 * a leader, and there is none. */
bool victims_find(struct cluster *c, struct scenario_step *step);

#endif
