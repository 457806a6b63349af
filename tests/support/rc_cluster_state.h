/* rc_cluster_state.h - randomized clusters: state of the cluster and of its
 * checks.
 * Layer: tests. */
#ifndef TESTS_SUPPORT_RC_CLUSTER_STATE_H
#define TESTS_SUPPORT_RC_CLUSTER_STATE_H

#include "base/assert.h"
#include "raftcore/memory_storage.h"
#include "raftcore/rawnode.h"
#include "tests/support/rc_cluster.h"

enum { MEMBERS_MAX = 7, READS_MAX = 64 };

struct member {
    uint64_t id;
    bool async, handed_out;
    struct rc_rawnode *node;
    struct rc_memory_storage *ms;
    struct rc_ready ready;
    struct rc_messages append_work, apply_work, own;

    /* Its application: how far, and a hash of all that it has applied. */
    uint64_t applied, chain;
    struct rc_conf_state conf_state; /* there; the core may be ahead of it */

    /* As they were: they never go back, but the commit index at a crash. */
    uint64_t term, commit;
    bool was_leader;
    uint64_t counted_from, counted_to; /* for which the account was checked */
};

/* The entry committed at an index, as the first node committed it; and the hash
 * of all entries up to it, once it was applied. */
struct fact {
    uint64_t term, chain;
    bool is_applied;
};

struct read {
    uint64_t number; /* 0: free */
    uint64_t asker;
    uint64_t top; /* what was committed when it was asked */
};

struct cluster {
    uint64_t key, draws;
    struct member members[MEMBERS_MAX];
    uint64_t count;
    struct rc_messages in_flight;
    uint64_t side; /* bit i: on which side of the cut i is */
    uint64_t loss; /* percent */
    bool small, check_quorum, pre_vote, step_down, epochs;
    bool priorities, groups;
    bool leases;     /* then the nodes tick in turn, */
    uint64_t ticker; /* and this one is next */
    bool quiet;      /* no messages are lost, no node crashes */
    uint64_t proposals, reads_asked;

    struct fact *committed; /* by index */
    uint64_t top, top_term; /* committed; when that was first seen */
    uint64_t committed_room;
    uint64_t *leaders; /* by term; 0: none yet */
    uint64_t leaders_room;
    struct read reads[READS_MAX];

    struct cluster_result result;
};

/* ---- Events: rc_cluster.c ------------------------------------------------*/

uint64_t cluster_below(struct cluster *cluster, uint64_t bound);
bool cluster_chance(struct cluster *cluster, uint64_t percent);

/* One Ready, one piece of work for each thread, one message to itself. */
void cluster_work(struct cluster *cluster, struct member *member);
void cluster_propose(struct cluster *cluster, struct member *member);
void cluster_compact(struct cluster *cluster, struct member *member);
void cluster_restart(struct cluster *cluster, struct member *member);
void cluster_arrive(struct cluster *cluster, const struct rc_message *m);
struct rc_message cluster_take_out(struct rc_messages *messages, uint64_t i);

/* ---- With leases: rc_cluster_lease.c -------------------------------------*/

/* Tick the nodes in turn: their clocks have one rate, but different phases. */
void cluster_tick_next(struct cluster *cluster);

/* Cut the leader off, and try to elect another as quickly as possible. */
void cluster_depose(struct cluster *cluster, struct member *leader);

/* ---- At the end: rc_cluster_quiet.c --------------------------------------*/

void cluster_elect(struct cluster *cluster);
void cluster_come_to_rest(struct cluster *cluster);

/* ---- Checks: rc_cluster_check.c ------------------------------------------*/

void cluster_broken(struct cluster *cluster, const char *what);

/* After each step, of each node. */
void cluster_check(struct cluster *cluster, struct member *member);

/* Check all nodes. With leases, a new commit makes every leader serve a read.
 */
void cluster_check_all(struct cluster *cluster);

/* Each Ready, and each message in it, is within its limits. */
void cluster_check_sizes(struct cluster *cluster, const struct member *member,
                         const struct rc_ready *ready);

void cluster_applied(struct cluster *cluster, struct member *member,
                     const struct rc_entry *entry);
void cluster_restored(struct cluster *cluster, struct member *member,
                      const struct rc_snapshot *snapshot);

/* The data of a snapshot is the hash of the entries that it replaces. */
struct rc_payload *cluster_snapshot_data(const struct member *member);
uint64_t cluster_chain_of(const struct rc_snapshot *snapshot);

/* Reads: requested, served, forgotten in a crash. */
void cluster_ask(struct cluster *cluster, struct member *member,
                 uint64_t twice);
void cluster_read(struct cluster *cluster, const struct rc_read_state *state);
void cluster_forget_reads(struct cluster *cluster, const struct member *member);

#endif
