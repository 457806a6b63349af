/* renumber.h - moves steps to a cluster that has only some of their servers.
 * Layer: tester/cluster/scenario. Thread-safe. Sets of servers are bits. */
#ifndef TESTER_CLUSTER_SCENARIO_RENUMBER_H
#define TESTER_CLUSTER_SCENARIO_RENUMBER_H

#include "tester/cluster/scenario/scenario.h"

/* The members of a set that are kept, numbered from 0 among all that are. */
uint32_t servers_renumbered(uint32_t servers, uint32_t kept);

/* Renumber all servers of a step. False: it needs one that is not kept. */
bool step_renumber(struct scenario_step *step, uint32_t kept);

#endif
