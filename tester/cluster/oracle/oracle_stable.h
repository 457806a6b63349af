/* oracle_stable.h - a leader that is heard stays.
 * Layer: tester/cluster/oracle; includes raftapi. Part of oracle.h. The
 * argument: docs/oracles.md. */
#ifndef TESTER_CLUSTER_ORACLE_ORACLE_STABLE_H
#define TESTER_CLUSTER_ORACLE_ORACLE_STABLE_H

#include "raftapi/service.h"

struct oracle;

/* Has each server run, and heard each other, since this time and for so long
 * that it has heard its leader? Without such a function the rule is silent. The
 * context is that of oracle_new(). */
void oracle_expect_stability(struct oracle *oracle,
                             bool (*undisturbed)(const void *context,
                                                 sim_ns since));

/* ---- For the oracle ------------------------------------------------------*/

/* A host sends a message; one from the sender reaches a host. */
void stable_sends(struct oracle *oracle, int host);
void stable_receives(struct oracle *oracle, int host, int sender);

/* A server reports; what it reported before is still known. */
void stable_check(struct oracle *oracle, const struct lab_state_report *report);

#endif
