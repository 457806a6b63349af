/* renumber.h - gives the servers and clerks of steps other numbers.
 * Layer: tester/cluster/scenario. Thread-safe. Sets of servers are bits. */
#ifndef TESTER_CLUSTER_SCENARIO_RENUMBER_H
#define TESTER_CLUSTER_SCENARIO_RENUMBER_H

#include "tester/cluster/scenario/scenario.h"

/* The members of a set that are kept, numbered from 0 among all that are. */
uint32_t servers_renumbered(uint32_t servers, uint32_t kept);

/* Renumber all servers of a step. False: it needs one that is not kept. */
bool step_renumber(struct scenario_step *step, uint32_t kept);

/* Number the clerks in the order of their first mention, as a run does. The
 * steps are like a test, but do not run its code. */
void clerks_renumber(struct scenario_step *steps, size_t count);

#endif
