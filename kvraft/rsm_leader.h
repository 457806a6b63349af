/* rsm_leader.h - for a service whose leader submits commands of its own.
 * Layer: kvraft. Beyond what rsm.h asks of students. Any thread. */
#ifndef KVRAFT_RSM_LEADER_H
#define KVRAFT_RSM_LEADER_H

#include "kvraft/rsm.h"

struct raft_state rsm_raft_state(struct rsm *rsm);

/* Let every rsm_submit() return false, now and later, so that the service can
 * join its threads before rsm_kill(). */
void rsm_refuse(struct rsm *rsm);

#endif
