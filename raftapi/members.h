/* members.h - membership changes, leadership transfer and reads.
 * Layer: raftapi; public to labs. The contract: docs/raft-contract.md, X1 to
 * X14.
 *
 * Each raft_*() function here is optional: a Raft that defines none of them is
 * still a complete solution of the Raft lab. Like those of raftapi.h, they may
 * all run at the same time, each in a thread of its own, and the tester never
 * calls them together with raft_kill(). */
#ifndef RAFTAPI_MEMBERS_H
#define RAFTAPI_MEMBERS_H

#include "raftapi/raftapi.h"

#ifdef __cplusplus
extern "C" {
#endif

/* Two disjoint sets. Bit i stands for server i of config->peers, and at most
 * eight servers take part. Learners get the log, but are never counted. */
struct raft_members {
    uint64_t voters, learners;
};

/* ---- You call this -------------------------------------------------------*/

/* Return the voters with which the cluster begins: the members of a server
 * whose persister is empty. There are no learners at first. In the Raft lab and
 * below a service, all servers vote. Any thread of a server; never waits. */
uint64_t lab_first_voters(void);

/* ---- You may write these -------------------------------------------------*/

/* Like raft_start(), but the entry also changes the members to `to`, which has
 * at least one voter and may equal the present members. The command is
 * borrowed, and is applied like any other. An entry that ends a joint
 * configuration has no index and is not applied. Must return at once.
 *
 * A leader may refuse, by returning is_leader false, while another change is
 * open, before it has committed an entry in its term, and during a transfer.
 * Without joint consensus it also refuses to change more than one voter. */
struct raft_start raft_change(struct raft *rf, struct raft_members to,
                              struct bytes command);

/* If this server leads, begin to hand the leadership over to the voter `to`;
 * otherwise do nothing. Must return at once. Meanwhile the leader may refuse
 * commands, but it gives the transfer up within 2 s. */
void raft_transfer(struct raft *rf, int to);

/* Find an index that is at least as high as every index that any server had
 * applied when the call began, without writing to the log. A service may answer
 * a read from its state once it has applied *index. May wait for the network.
 * False: this server cannot tell, for example because it does not lead, and
 * *index has no meaning. */
bool raft_read(struct raft *rf, uint64_t *index);

#ifdef __cplusplus
}
#endif

#endif
