/* fullraft.h - the reference Raft with membership changes, transfers and reads.
 * Layer: fullraft; includes only what a student's Raft includes.
 *
 *     log.c         entries, their numbers, saving
 *     members.c     configurations and quorums; raft_change() (thesis §4)
 *     election.c    terms, pre-votes, votes, check-quorum (thesis §6.2, §9.6)
 *     replicate.c   what a leader sends, and when it commits (paper §5.3)
 *     follow.c      what a follower does with that (paper §5.3, §7)
 *     transfer.c    raft_transfer() (thesis §3.10)
 *     read.c        raft_read() (thesis §6.4)
 *     server.c      threads, and the functions of raftapi.h
 *
 * raft/ is the Raft of the paper; this one is kept apart so that both stay
 * short.
 *
 * One mutex guards all of struct raft but config. Every function declared here
 * needs it held, and none waits. A thread is started for each call. */
#ifndef FULLRAFT_FULLRAFT_H
#define FULLRAFT_FULLRAFT_H

#include <pthread.h>

#include "raftapi/members.h"

enum {
    TICK_MS = 10,
    HEARTBEAT_MS = 100,
    ELECTION_MIN_MS = 300,
    ELECTION_MAX_MS = 600,
    QUORUM_MS = 1000, /* a leader that hears no quorum steps down after this */
    TRANSFER_MS = 1000, /* and it gives a transfer up after this */
    NOBODY = -1,
};

/* An entry has an index, which Raft uses, and a number, which the service sees:
 * the count of commands up to and including it. They differ because a leader's
 * first entry, and one that ends a joint configuration, hold no command.
 *
 * If voters is not 0, the entry also holds a configuration. That is a joint one
 * if old_voters is not 0. */
RECORD(entry, U64(term) U64(number) BOOL(is_command) BYTES(command) U64(voters)
                  U64(old_voters) U64(learners));

/* Figure 2, persistent state. log[0] stands for the snapshot: it has index
 * base_index, and the term, number and configuration at that index. */
RECORD(saved,
       U64(current_term) INT(voted_for) U64(base_index) LIST(entry, log));

RECORD(vote_args, U64(term) INT(candidate_id) U64(last_log_index)
                      U64(last_log_term) BOOL(is_pre_vote) BOOL(is_transfer));
RECORD(vote_reply, U64(term) BOOL(vote_granted));
RECORD(append_args,
       U64(term) INT(leader_id) U64(prev_log_index) U64(prev_log_term)
           LIST(entry, entries) U64(leader_commit));
/* After a refusal, retry_index is where the leader should try next. */
RECORD(append_reply, U64(term) BOOL(success) U64(retry_index));
/* base has one element: the sender's log[0]. */
RECORD(snapshot_args, U64(term) INT(leader_id) U64(last_included_index)
                          LIST(entry, base) BYTES(data));
RECORD(timeout_args, U64(term));
RECORD(term_reply, U64(term));

RPC(RequestVote, vote_args, vote_reply);
RPC(AppendEntries, append_args, append_reply);
RPC(InstallSnapshot, snapshot_args, term_reply);
RPC(TimeoutNow, timeout_args, term_reply);

/* What a leader knows about another server. */
struct peer {
    uint64_t next_index, match_index;
    uint64_t heard_at_ms; /* its last reply in this term */
    uint64_t read_round;  /* the latest one that it has confirmed */
};

/* A round of votes or pre-votes. */
struct ballot {
    uint64_t number; /* replies to earlier ballots do not count */
    uint64_t granted;
};

struct raft {
    struct raft_config config;
    pthread_mutex_t mu;
    pthread_cond_t changed; /* anything that a thread waits for */
    int threads;            /* that raft_kill() waits for */
    bool dead;

    struct saved saved;
    uint64_t members_index; /* of the last configuration in the log */
    enum lab_role role;
    uint64_t commit_index, last_applied;

    struct ballot ballot;
    uint64_t election_at_ms;
    uint64_t loyal_until_ms; /* it has heard its leader, and grants no vote */

    /* Leaders only. */
    uint64_t heartbeat_at_ms;
    int transfer_to; /* or NOBODY */
    uint64_t transfer_until_ms;
    uint64_t read_round; /* each read begins a new one */
    struct peer peers[];
};

/* Sets of servers are bits. */
static inline uint64_t bit(int server)
{
    return UINT64_C(1) << server;
}

/* ---- log.c ---------------------------------------------------------------*/

uint64_t last_index(const struct raft *rf);

/* The entry at an index from base_index on. Valid until the log changes. */
const struct entry *entry_at(const struct raft *rf, uint64_t index);

/* These three change the log in memory only, and keep members_index up to date.
 * The first copies the entry. The last makes a copy of `base`, without a
 * command, the new log[0], and keeps what follows it if the log contains that
 * entry. */
void log_append(struct raft *rf, const struct entry *entry);
void log_cut_after(struct raft *rf, uint64_t index);
void log_rebase(struct raft *rf, uint64_t index, struct entry base);

/* Save the state; with a snapshot unless that is NULL. Then report it. */
void save(struct raft *rf, const struct bytes *snapshot);
void restore(struct raft *rf);
void report(struct raft *rf);

/* ---- members.c -----------------------------------------------------------*/

/* The index of the last configuration up to an index. */
uint64_t members_index_at(const struct raft *rf, uint64_t index);

/* Does a set contain a majority of the voters, and of the old voters, if any?
 */
bool is_quorum(const struct raft *rf, uint64_t servers);

uint64_t all_voters(const struct raft *rf);  /* old and new */
uint64_t all_members(const struct raft *rf); /* and learners */
bool may_stand(const struct raft *rf);

/* A leader's commit index has risen: finish a change if that was its turn. */
void members_committed(struct raft *rf);

/* ---- election.c ----------------------------------------------------------*/

void reset_election_timer(struct raft *rf);
void step_down(struct raft *rf);

/* Become a follower of a term if it is higher than the current one. */
void see_term(struct raft *rf, uint64_t term);

/* Stand in a new term, without asking for pre-votes first. */
void stand_for_election(struct raft *rf, bool is_transfer);

/* Start an election, or step down, if it is time to. */
void election_tick(struct raft *rf);

/* ---- replicate.c ---------------------------------------------------------*/

bool still_leads(const struct raft *rf, uint64_t term);
bool has_committed_in_term(const struct raft *rf);
void become_leader(struct raft *rf);

/* Append an entry in the leader's term, save it and send it. Sets its term and
 * number, and borrows its command. */
struct raft_start propose(struct raft *rf, struct entry entry);
void send_to_all(struct raft *rf);

/* ---- transfer.c ----------------------------------------------------------*/

/* Tell the target to stand once it has the whole log. */
void transfer_if_ready(struct raft *rf);

/* Give the transfer up if it is time to. */
void transfer_tick(struct raft *rf);

/* ---- server.c ------------------------------------------------------------*/

uint64_t now_ms(void);

/* Start a detached thread, whose last action is thread_end(), which unlocks. */
void thread_start(struct raft *rf, void *(*body)(void *), void *argument);
void thread_end(struct raft *rf);

#endif
