/* silences.h - watches the two silences that R5 forbids, throughout a run.
 * Layer: tester/cluster/harness. tester/cluster/oracle/README.md, "Silences",
 * has the argument. Call it on fibers of the tester, in a simulated run of one
 * group.
 *
 * It only listens, so a run is the same with and without it. A breach does not
 * end the run at once, because it would hide a later breach of safety. */
#ifndef TESTER_CLUSTER_HARNESS_SILENCES_H
#define TESTER_CLUSTER_HARNESS_SILENCES_H

#include "tester/cluster/harness/test.h"

/* Begin to watch, unless that has been done. */
void watch_silences(struct cluster *c);

/* The same in a run with any faults, whose author has not asked for it. This
 * excuses each server that a step holds up, and gives no warnings. */
void watch_silences_unasked(struct cluster *c);

/* Stop watching a server, such as one whose disk is slow. */
void silences_excuse(int server);

/* Blame the Raft for the first breach so far, if there has been one; see
 * cluster_blame(). */
void silences_check(struct cluster *c);

#endif
