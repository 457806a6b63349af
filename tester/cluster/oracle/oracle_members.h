/* oracle_members.h - whose majority counts while the members change.
 * Layer: tester/cluster/oracle. The argument: tester/cluster/oracle/README.md,
 * "When the members change".
 *
 * A change is a command whose value names the new members. So the oracle reads
 * the configurations off what is submitted and applied, and trusts no report.
 * Sets of servers are bits, counted from the first server of the group. */
#ifndef TESTER_CLUSTER_ORACLE_ORACLE_MEMBERS_H
#define TESTER_CLUSTER_ORACLE_ORACLE_MEMBERS_H

#include "raftapi/members.h"

struct oracle;

enum { MEMBERS_MAX = 8 };

/* The value of a command that changes the members. Its last 24 bits come from
 * `salt`, and tell changes to the same members apart. */
uint64_t change_value(struct raft_members to, uint64_t salt);

/* Store the members that a value names. False: it is an ordinary command. */
bool change_of_value(uint64_t value, struct raft_members *to);

/* Let changes be offered; the cluster begins with these voters. Call it before
 * any server boots. Without it, all servers vote and no command is a change. */
void oracle_allow_changes(struct oracle *oracle, unsigned first_voters);

/* A server that has only been a learner may be elected, too. */
void oracle_let_learners_lead(struct oracle *oracle);

/* How much a change would alter at least, compared with the last change that
 * was applied and with each that may still be. */
struct change_size {
    int voters, servers;
    bool readmits; /* it names a server that has been removed, or may yet be */
};
struct change_size oracle_change_size(const struct oracle *oracle,
                                      struct raft_members to);

/* Is this command a change in this run? Then store its members. */
bool oracle_is_change(const struct oracle *oracle, struct bytes command,
                      struct raft_members *to);

/* A change is about to be offered; pass the result to the second function when
 * the call has returned. If it never does, the change may be at any index. */
size_t oracle_change_offered(struct oracle *oracle, struct raft_members to);
void oracle_change_answered(struct oracle *oracle, size_t offer,
                            struct raft_start start);

/* The members of the last change that was applied up to an index. */
struct raft_members oracle_members(const struct oracle *oracle, uint64_t index);

/* The voters and learners at that index whom no later change, applied or not,
 * may have removed. A leader that has applied the index serves all of them. */
unsigned oracle_sure_members(const struct oracle *oracle, uint64_t index);

/* Do these servers contain a majority of some set of voters that a correct Raft
 * may count by at this index? */
bool oracle_is_quorum(const struct oracle *oracle, unsigned servers,
                      uint64_t index);

/* May a leader have taken a change, at any time so far? */
bool oracle_members_may_change(const struct oracle *oracle);

/* Must these servers make progress by themselves, in every correct Raft? term:
 * the highest that any of them is in. The argument:
 * tester/cluster/oracle/README.md, "A bare quorum catches up". */
bool oracle_suffices(const struct oracle *oracle, unsigned servers,
                     uint64_t term);

/* Can the server have been the only voter at any time so far? */
bool oracle_may_be_alone(const struct oracle *oracle, int server);

/* How a failure names the majority that was missing at an index. */
struct quorum_text {
    char text[128];
};
struct quorum_text oracle_quorum_text(const struct oracle *oracle,
                                      uint64_t index);

/* ---- For the rest of the oracle ------------------------------------------*/

/* A server says that it leads: it must have been a voter at some time (X5). */
void members_check_leader(struct oracle *oracle, int server, uint64_t term);

/* The first server has applied this command at the highest index. */
void members_applied(struct oracle *oracle, uint64_t value);

#endif
