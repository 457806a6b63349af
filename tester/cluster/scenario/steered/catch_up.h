/* catch_up.h - demands progress of a bare quorum, while other faults stay.
 * Layer: tester/cluster/scenario/steered. tester/cluster/oracle/README.md, "A
 * bare quorum catches up", has the argument. Call it on a fiber of the tester,
 * after play_begin(). */
#ifndef TESTER_CLUSTER_SCENARIO_STEERED_CATCH_UP_H
#define TESTER_CLUSTER_SCENARIO_STEERED_CATCH_UP_H

#include "tester/cluster/harness/test.h"
#include "tester/cluster/scenario/format/scenario.h"

/* Play a "catch_up": repair its servers, cut them off from the others, and wait
 * for the progress that every correct Raft then makes. Fails the test if that
 * takes minutes. False: they are no quorum, so nothing was demanded. Clocks and
 * flows are left running. */
bool catch_up(struct cluster *c, const struct scenario_step *step);

/* How long each of its waits may take, given what the servers have saved. */
enum { CATCH_UP_MOST_MS = 1500000 };
uint64_t catch_up_limit_ms(const struct cluster *c);

#endif
