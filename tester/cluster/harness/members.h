/* members.h - steps of a test that change members, transfer and read.
 * Layer: tester/cluster/harness; includes raftapi. For tests with .voters, on
 * fibers of the tester. Sets of servers are bits (flows.h).
 *
 * A step that needs a function which the plug-in lacks ends the test: as not
 * applicable, or in a grade as failed. */
#ifndef TESTER_CLUSTER_HARNESS_MEMBERS_H
#define TESTER_CLUSTER_HARNESS_MEMBERS_H

#include "tester/cluster/harness/test_thread.h"
#include "tester/cluster/oracle/oracle_members.h"

struct lab;

/* The optional functions of raftapi/members.h. */
enum optional_call { CALL_CHANGE, CALL_TRANSFER, CALL_READ };
bool has_call(const struct cluster *c, enum optional_call call);
void require_call(struct cluster *c, enum optional_call call);

/* Does one of these traits (raftapi/traits.h) hold in this run? */
bool has_trait(const struct cluster *c, unsigned traits);

/* Why the Raft's traits rule out a change to these members now; NULL: they do
 * not. Such a change never reaches the Raft: it ends a directed test as not
 * applicable, and counts as refused in any other. */
const char *change_obstacle(const struct lab *lab, struct raft_members to);

/* ---- Single calls --------------------------------------------------------*/

/* These wait for a paused server, and do nothing on one that is down. To offer
 * a change, submit() its change_value(). */
void cluster_transfer(struct cluster *c, int server, int to);

/* Call raft_read(), which may wait, and fail the test if the index is stale.
 * Return whether it gave an index. */
bool cluster_read(struct cluster *c, int server);

/* ---- Progress ------------------------------------------------------------
 * Each of these fails the test after 60 s. Only the servers in `among` are
 * asked, so leave out those that are cut off or paused. */

/* The members of the last change that any server has applied. */
struct raft_members members_now(const struct cluster *c);

/* The server that leads the highest term; -1: none leads. Does not wait. */
int newest_leader(struct cluster *c, unsigned among);

/* Offer a new command until all running members in `among` have applied it, and
 * return the leader that took it. */
#define agree_among(c, among) cluster_agree_among(HERE(c), (among))
int cluster_agree_among(struct cluster *c, unsigned among);

/* The same with a change. After a refusal it commits a command and asks again.
 */
#define change_among(c, among, ...)                                            \
    cluster_change_among(HERE(c), (among), (struct raft_members){__VA_ARGS__})
void cluster_change_among(struct cluster *c, unsigned among,
                          struct raft_members to);

/* Commit a change to the present members. After that the change before it is in
 * effect on all of them, so that any majority of the voters has to agree. */
#define settle_members(c, among) cluster_settle(HERE(c), (among))
void cluster_settle(struct cluster *c, unsigned among);

/* Read at the leader until that succeeds, committing a command after a refusal.
 */
#define read_among(c, among) cluster_read_among(HERE(c), (among))
void cluster_read_among(struct cluster *c, unsigned among);

#endif
