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

/* How the options on which progress depends are drawn. */
enum options {
    OPTIONS_RECOMMENDED, /* as config.h recommends */
    OPTIONS_UNIFORM,     /* the same on all nodes, with commit_in_votes */
    OPTIONS_ANY,         /* each node has its own */
    OPTIONS_COUNT
};

enum duty { DUTY_NONE, DUTY_PERSIST, DUTY_SEND, DUTY_APPLY, DUTY_ADVANCE };

struct member {
    uint64_t id;
    struct rc_config config;
    bool advances_early;    /* its state machine works off apply_work later */
    bool pauses;            /* other events come between its duties */
    enum duty duty;         /* the next one for its Ready */
    uint64_t synced_commit; /* a crash may lose a higher commit index */
    struct rc_rawnode *node;
    struct rc_memory_storage *ms;
    struct rc_ready ready;
    struct rc_messages append_work, apply_work, own;

    /* Its application: how far, and a hash of all that it has applied. */
    uint64_t applied, chain;
    struct rc_conf_state conf_state; /* there; the core may be ahead of it */
    struct rc_snapshot *durable;     /* as it was last saved; or NULL */

    /* Where it will be once it has applied all that it was given. */
    uint64_t given;
    struct rc_conf_state given_members;

    /* As they were: they never go back, but the commit index at a crash. */
    uint64_t term, commit;
    bool was_leader;
    uint64_t counted_from, counted_to; /* for which the account was checked */
};

/* The entry committed at an index, as the first node committed it; and the hash
 * of all entries up to it, once it was applied. */
struct fact {
    uint64_t term, chain;
    uint64_t members; /* a bit for each id in each role */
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
    enum options options;
    struct rc_config shared; /* what all nodes begin their draws with */
    uint64_t founders; /* so many are bootstrapped; 0: they have a snapshot */
    uint64_t groups;
    bool priorities;
    bool rejects;    /* the application rejects some possible changes */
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

void cluster_propose(struct cluster *cluster, struct member *member);
void cluster_compact(struct cluster *cluster, struct member *member);
void cluster_arrive(struct cluster *cluster, const struct rc_message *m);

/* ---- Options: rc_cluster_options.c ---------------------------------------*/

void cluster_draw_shared(struct cluster *cluster);
struct rc_config cluster_draw_config(struct cluster *cluster);

/* Restart all nodes with the options that config.h recommends. */
void cluster_follow_recommendation(struct cluster *cluster);

/* ---- Starts: rc_cluster_start.c ------------------------------------------*/

void cluster_start(struct cluster *cluster, struct member *member);
void cluster_stop(struct member *member);
void cluster_restart(struct cluster *cluster, struct member *member);
void cluster_save_machine(struct member *member);

/* ---- Duties: rc_cluster_duties.c -----------------------------------------*/

/* One Ready, one piece of work for each thread, one message to itself. */
void cluster_work(struct cluster *cluster, struct member *member);

/* A node may crash or pause before each duty. */
void cluster_handle_ready(struct cluster *cluster, struct member *member);
void cluster_run_thread(struct cluster *cluster, struct member *member,
                        struct rc_messages *queue);
void cluster_hear_self(struct member *member);

/* Make the commit index durable, after raising it to index if it is lower. */
void cluster_sync_commit(struct member *member, uint64_t index);
struct rc_hard_state cluster_written(const struct member *member);

/* Does every application reject this change, even if it is possible? */
bool cluster_rejects(const struct cluster *cluster,
                     const struct rc_entry *entry,
                     const struct rc_conf_change *cc);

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
