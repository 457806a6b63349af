/* raft.c - the skeleton of the Raft lab, filled in one part at a time.
 * Stages: 2A 2B 2C 2D
 * Static functions that take a struct raft expect the lock to be held.
 * lint: file-length students hand in one file, and this holds four stages. */
#include <pthread.h>
#include <stdlib.h>
#include <time.h>

#include "raftapi/raftapi.h"

enum { TICK_MS = 10, HEARTBEAT_MS = 100, NOBODY = -1 };
enum { TIMEOUT_MIN_MS = 400, TIMEOUT_SPREAD_MS = 400 };

#if STAGE >= 2
RECORD(entry, U64(term) BYTES(command));
RECORD(vote_args, U64(term) INT(candidate_id) U64(last_index) U64(last_term));
RECORD(append_args, U64(term) INT(leader_id) U64(prev_index) U64(prev_term)
                        LIST(entry, entries) U64(leader_commit));
RECORD(append_reply, U64(term) BOOL(success) U64(retry_at));
/* log[0] is a placeholder at index base, of which only the term matters. */
RECORD(saved, U64(current_term) INT(voted_for) U64(base) LIST(entry, log));
#else
RECORD(vote_args, U64(term) INT(candidate_id));
RECORD(append_args, U64(term) INT(leader_id));
RECORD(append_reply, U64(term) BOOL(success));
RECORD(saved, U64(current_term) INT(voted_for));
#endif
RECORD(vote_reply, U64(term) BOOL(vote_granted));

RPC(RequestVote, vote_args, vote_reply);
RPC(AppendEntries, append_args, append_reply);
#if STAGE >= 4
RECORD(install_args, U64(term) U64(last_index) U64(last_term) BYTES(data));
RECORD(install_reply, U64(term));
RPC(InstallSnapshot, install_args, install_reply);
RPCS(&rpc_RequestVote, &rpc_AppendEntries, &rpc_InstallSnapshot);
#else
RPCS(&rpc_RequestVote, &rpc_AppendEntries);
#endif

struct raft {
    struct raft_config config; /* me, count, peers, persister, apply */
    pthread_mutex_t mu;        /* guards what follows */
    pthread_cond_t changed; /* broadcast when a waiter may be able to go on */
    struct saved saved;
    enum lab_role role; /* LAB_FOLLOWER, LAB_CANDIDATE, LAB_LEADER */
    uint64_t election_at_ms;
    bool dead;   /* raft_kill() was called */
    int threads; /* that raft_kill() waits for */
    int votes;
    uint64_t send_at_ms;
#if STAGE >= 2
    uint64_t commit_index, last_applied;
    uint64_t *next_index, *match_index;
#endif
#ifdef SAVE_TAIL
    struct saved on_disk; /* only its numbers are valid */
#endif
};

#if STAGE >= 2
static uint64_t last_index(struct raft *rf)
{
    return rf->saved.base + rf->saved.log_count - 1;
}

static struct entry *at(struct raft *rf, uint64_t index)
{
    LAB_ASSERT(index >= rf->saved.base && index <= last_index(rf));
    return &rf->saved.log[index - rf->saved.base];
}

static void append(struct saved *to, uint64_t term, struct bytes command)
{
    to->log = lab_xrealloc(to->log, (to->log_count + 1) * sizeof(*to->log));
    to->log[to->log_count++] = (struct entry){term, bytes_copy(command)};
}

static void truncate_from(struct raft *rf, uint64_t index)
{
    while (last_index(rf) >= index) {
        bytes_free(&rf->saved.log[--rf->saved.log_count].command);
#ifdef SAVE_TAIL
        rf->on_disk.log_count = 0;
#endif
    }
}
#endif

static void report(struct raft *rf)
{
#ifdef NO_LAB_STATE
    (void)rf;
#elif STAGE >= 2
    lab_state(rf, rf->saved.current_term, rf->role, rf->commit_index,
              last_index(rf));
#else
    lab_state(rf, rf->saved.current_term, rf->role, 0, 0);
#endif
}

#ifdef SAVE_TAIL
/* Packed records can be concatenated, and their lists then add up. This saves
 * most of the CPU time of service tests, whose logs grow long. */
static bool save_tail(struct raft *rf)
{
    struct saved *now = &rf->saved, was = rf->on_disk;
    rf->on_disk = *now;
    if (was.log_count == 0 || was.base != now->base ||
        was.current_term != now->current_term ||
        was.voted_for != now->voted_for) {
        return false;
    }
    struct saved tail = {.log = now->log + was.log_count,
                         .log_count = now->log_count - was.log_count};
    struct persister *ps = rf->config.persister;
    struct bytes end = PACK(saved, &tail);
    persister_save_end(ps, persister_state_bytes(ps), end);
    bytes_free(&end);
    return true;
}
#endif

/* Call after each change to rf->saved. */
static void persist(struct raft *rf)
{
#if STAGE >= 3
#ifdef SAVE_TAIL
    if (save_tail(rf)) {
        report(rf);
        return;
    }
#endif
    struct bytes state = PACK(saved, &rf->saved);
    persister_save_state(rf->config.persister, state);
    bytes_free(&state);
#endif
    report(rf);
}

/* Never CLOCK_REALTIME: the wall clock may jump. */
static uint64_t now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

/* Wait without the lock until rf->changed is broadcast, or until now_ms() has
 * reached the deadline. Then check again what you were waiting for. */
static void wait_until(struct raft *rf, uint64_t deadline_ms)
{
    struct timespec deadline = {(time_t)(deadline_ms / 1000),
                                (long)(deadline_ms % 1000) * 1000000};
    pthread_cond_timedwait(&rf->changed, &rf->mu, &deadline);
}

/* Without this attribute, deadlines would be times of the wall clock. */
static void init_monotonic(pthread_cond_t *cond)
{
    pthread_condattr_t attributes;
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_init(cond, &attributes);
    pthread_condattr_destroy(&attributes);
}

/* Run body(argument) on a new thread, which must end with thread_end(). */
static void thread_start(struct raft *rf, void *(*body)(void *), void *argument)
{
    pthread_t thread;
    int err = pthread_create(&thread, NULL, body, argument);
    LAB_ASSERT(err == 0);
    pthread_detach(thread);
    rf->threads++;
}

/* The last thing that a thread does. Unlocks. */
static void thread_end(struct raft *rf)
{
    rf->threads--;
    pthread_cond_broadcast(&rf->changed);
    pthread_mutex_unlock(&rf->mu);
}

static void reset_election_timer(struct raft *rf)
{
    rf->election_at_ms =
        now_ms() + TIMEOUT_MIN_MS + (uint64_t)(rand() % TIMEOUT_SPREAD_MS);
}

static void see_term(struct raft *rf, uint64_t term)
{
    if (term > rf->saved.current_term) {
        if (rf->role == LAB_LEADER) {
            reset_election_timer(rf);
        }
        rf->saved.current_term = term;
        rf->saved.voted_for = NOBODY;
        rf->role = LAB_FOLLOWER;
        persist(rf);
    }
}

static bool still(struct raft *rf, enum lab_role role, uint64_t term)
{
    return !rf->dead && rf->role == role && rf->saved.current_term == term;
}

static void count_vote(struct raft *rf)
{
    if (++rf->votes <= rf->config.count / 2) {
        return;
    }
    rf->role = LAB_LEADER;
#if STAGE >= 2
    for (int i = 0; i < rf->config.count; i++) {
        rf->next_index[i] = last_index(rf) + 1;
        rf->match_index[i] = 0;
    }
#endif
    rf->send_at_ms = 0;
    report(rf);
}

void on_RequestVote(struct raft *rf, const struct vote_args *args,
                    struct vote_reply *reply)
{
    pthread_mutex_lock(&rf->mu);
    see_term(rf, args->term);
    bool grant = args->term == rf->saved.current_term &&
                 (rf->saved.voted_for == NOBODY ||
                  rf->saved.voted_for == args->candidate_id);
#if STAGE >= 2
    uint64_t last_term = at(rf, last_index(rf))->term;
    if (args->last_term < last_term ||
        (args->last_term == last_term && args->last_index < last_index(rf))) {
        grant = false;
    }
#endif
    if (grant) {
        rf->saved.voted_for = args->candidate_id;
        persist(rf);
        reset_election_timer(rf);
    }
    reply->vote_granted = grant;
    reply->term = rf->saved.current_term;
    pthread_mutex_unlock(&rf->mu);
}

/* One call, and all that its thread may read without the lock. */
struct vote_call {
    struct raft *rf;
    int peer;
    struct vote_args args;
};

static void *ask_for_vote(void *argument)
{
    struct vote_call *call = argument;
    struct raft *rf = call->rf;
    struct vote_reply reply = {.vote_granted = false};
    bool ok =
        call_RequestVote(rf->config.peers[call->peer], &call->args, &reply);
    pthread_mutex_lock(&rf->mu);
    /* Seconds may have passed: the question may be of an earlier election. */
    if (ok) {
        see_term(rf, reply.term);
        if (reply.vote_granted && still(rf, LAB_CANDIDATE, call->args.term)) {
            count_vote(rf);
        }
    }
    free(call);
    thread_end(rf);
    return NULL;
}

/* A thread for each peer: one that does not answer holds up no other. */
static void stand_for_election(struct raft *rf)
{
    rf->saved.current_term++;
    rf->saved.voted_for = rf->config.me;
    rf->role = LAB_CANDIDATE;
    persist(rf);
    reset_election_timer(rf);
    rf->votes = 0;
    count_vote(rf);
    struct vote_args args = {.term = rf->saved.current_term,
                             .candidate_id = rf->config.me};
#if STAGE >= 2
    args.last_index = last_index(rf);
    args.last_term = at(rf, args.last_index)->term;
#endif
    for (int i = 0; i < rf->config.count; i++) {
        if (i != rf->config.me) {
            struct vote_call *call = lab_xmalloc(sizeof(*call));
            *call = (struct vote_call){rf, i, args};
            thread_start(rf, ask_for_vote, call);
        }
    }
}

/* Returns false if the sender has been deposed. */
static bool hear_leader(struct raft *rf, uint64_t term)
{
    see_term(rf, term);
    if (term < rf->saved.current_term) {
        return false;
    }
    rf->role = LAB_FOLLOWER;
    reset_election_timer(rf);
    report(rf);
    return true;
}

#if STAGE >= 2
static void commit(struct raft *rf, uint64_t index)
{
    if (index > rf->commit_index) {
        rf->commit_index = index;
        report(rf);
        pthread_cond_broadcast(&rf->changed);
    }
}

static void acknowledge(struct raft *rf, int peer, uint64_t index)
{
    if (index <= rf->match_index[peer]) {
        return;
    }
    rf->match_index[peer] = index;
    rf->next_index[peer] = index + 1;
    for (uint64_t n = index; n > rf->commit_index; n--) {
        int copies = 0;
        for (int i = 0; i < rf->config.count; i++) {
            copies += rf->match_index[i] >= n;
        }
        if (copies > rf->config.count / 2 &&
            at(rf, n)->term == rf->saved.current_term) {
            commit(rf, n);
        }
    }
}

static uint64_t first_of_term(struct raft *rf, uint64_t index)
{
    while (index > rf->commit_index + 1 &&
           at(rf, index - 1)->term == at(rf, index)->term) {
        index--;
    }
    return index;
}

static void take_entries(struct raft *rf, const struct append_args *args,
                         struct append_reply *reply)
{
    uint64_t index = args->prev_index;
    if (index > last_index(rf)) {
        reply->retry_at = last_index(rf) + 1;
        return;
    }
    if (index > rf->saved.base && at(rf, index)->term != args->prev_term) {
        reply->retry_at = first_of_term(rf, index);
        return;
    }
    bool grew = false;
    for (size_t i = 0; i < args->entries_count; i++) {
        const struct entry *entry = &args->entries[i];
        index++;
        if (index > last_index(rf) ||
            (index > rf->saved.base && at(rf, index)->term != entry->term)) {
            truncate_from(rf, index);
            append(&rf->saved, entry->term, entry->command);
            grew = true;
        }
    }
    if (grew) {
        persist(rf);
    }
    commit(rf, args->leader_commit < index ? args->leader_commit : index);
    reply->success = true;
}
#endif

void on_AppendEntries(struct raft *rf, const struct append_args *args,
                      struct append_reply *reply)
{
    pthread_mutex_lock(&rf->mu);
    if (hear_leader(rf, args->term)) {
#if STAGE >= 2
        take_entries(rf, args, reply);
#else
        reply->success = true;
#endif
    }
    reply->term = rf->saved.current_term;
    pthread_mutex_unlock(&rf->mu);
}

/* Releases the lock during the call. Returns true to send again at once. */
static bool send_entries(struct raft *rf, int peer)
{
    struct append_args args = {.term = rf->saved.current_term,
                               .leader_id = rf->config.me};
#if STAGE >= 2
    args.prev_index = rf->next_index[peer] - 1;
    args.prev_term = at(rf, args.prev_index)->term;
    args.leader_commit = rf->commit_index;
    args.entries_count = last_index(rf) - args.prev_index;
    args.entries = lab_xcalloc(args.entries_count, sizeof(*args.entries));
    for (size_t i = 0; i < args.entries_count; i++) {
        const struct entry *entry = at(rf, args.prev_index + 1 + i);
        args.entries[i] =
            (struct entry){entry->term, bytes_copy(entry->command)};
    }
#endif
    struct append_reply reply = {0};
    pthread_mutex_unlock(&rf->mu);
    bool ok = call_AppendEntries(rf->config.peers[peer], &args, &reply);
    pthread_mutex_lock(&rf->mu);
    if (ok) {
        see_term(rf, reply.term);
    }
    bool again = false;
#if STAGE >= 2
    if (ok && still(rf, LAB_LEADER, args.term)) {
        if (reply.success) {
            acknowledge(rf, peer, args.prev_index + args.entries_count);
        } else if (rf->next_index[peer] == args.prev_index + 1 &&
                   args.prev_index > rf->match_index[peer]) {
            rf->next_index[peer] = reply.retry_at;
            again = true;
        }
    }
#endif
    FREE(append_args, &args);
    return again;
}

#if STAGE >= 4
/* Keeps the entries after index if the log agrees with the snapshot. */
static void compact(struct raft *rf, uint64_t index, uint64_t term,
                    struct bytes snapshot)
{
    struct saved kept = {.current_term = rf->saved.current_term,
                         .voted_for = rf->saved.voted_for,
                         .base = index};
    append(&kept, term, (struct bytes){0});
    if (index <= last_index(rf) && at(rf, index)->term == term) {
        for (uint64_t i = index + 1; i <= last_index(rf); i++) {
            append(&kept, at(rf, i)->term, at(rf, i)->command);
        }
    }
    FREE(saved, &rf->saved);
    rf->saved = kept;
    struct bytes state = PACK(saved, &rf->saved);
    persister_save(rf->config.persister, state, snapshot);
    bytes_free(&state);
}

void on_InstallSnapshot(struct raft *rf, const struct install_args *args,
                        struct install_reply *reply)
{
    pthread_mutex_lock(&rf->mu);
    if (hear_leader(rf, args->term) && args->last_index > rf->commit_index) {
        compact(rf, args->last_index, args->last_term, args->data);
        commit(rf, args->last_index);
    }
    reply->term = rf->saved.current_term;
    pthread_mutex_unlock(&rf->mu);
}

/* Releases the lock during the call. */
static void send_snapshot(struct raft *rf, int peer)
{
    struct install_args args = {rf->saved.current_term, rf->saved.base,
                                rf->saved.log[0].term,
                                persister_snapshot(rf->config.persister)};
    struct install_reply reply = {0};
    pthread_mutex_unlock(&rf->mu);
    bool ok = call_InstallSnapshot(rf->config.peers[peer], &args, &reply);
    pthread_mutex_lock(&rf->mu);
    if (ok) {
        see_term(rf, reply.term);
        if (still(rf, LAB_LEADER, args.term)) {
            acknowledge(rf, peer, args.last_index);
        }
    }
    FREE(install_args, &args);
}
#endif

struct update {
    struct raft *rf;
    int peer;
    uint64_t term;
};

static void *update_peer(void *argument)
{
    struct update *update = argument;
    struct raft *rf = update->rf;
    pthread_mutex_lock(&rf->mu);
    bool again = true;
    while (again && still(rf, LAB_LEADER, update->term)) {
#if STAGE >= 4
        if (rf->next_index[update->peer] <= rf->saved.base) {
            send_snapshot(rf, update->peer);
            break;
        }
#endif
        again = send_entries(rf, update->peer);
    }
    free(update);
    thread_end(rf);
    return NULL;
}

static void update_peers(struct raft *rf)
{
    rf->send_at_ms = now_ms() + HEARTBEAT_MS;
    for (int i = 0; i < rf->config.count; i++) {
        if (i != rf->config.me) {
            struct update *update = lab_xmalloc(sizeof(*update));
            *update = (struct update){rf, i, rf->saved.current_term};
            thread_start(rf, update_peer, update);
        }
    }
}

static void *ticker(void *argument)
{
    struct raft *rf = argument;
    pthread_mutex_lock(&rf->mu);
    while (!rf->dead) {
        if (rf->role == LAB_LEADER) {
            if (now_ms() >= rf->send_at_ms) {
                update_peers(rf);
            }
        } else if (now_ms() >= rf->election_at_ms) {
            stand_for_election(rf);
        }
        wait_until(rf, now_ms() + TICK_MS);
    }
    thread_end(rf);
    return NULL;
}

#if STAGE >= 2
static struct apply_msg next_message(struct raft *rf)
{
#if STAGE >= 4
    if (rf->last_applied < rf->saved.base) {
        return (struct apply_msg){true, rf->saved.base, rf->saved.log[0].term,
                                  persister_snapshot(rf->config.persister)};
    }
#endif
    const struct entry *entry = at(rf, rf->last_applied + 1);
    return (struct apply_msg){false, rf->last_applied + 1, entry->term,
                              bytes_copy(entry->command)};
}

static void *applier(void *argument)
{
    struct raft *rf = argument;
    pthread_mutex_lock(&rf->mu);
    bool open = true;
    while (open && !rf->dead) {
        if (rf->last_applied == rf->commit_index) {
            pthread_cond_wait(&rf->changed, &rf->mu);
            continue;
        }
        struct apply_msg msg = next_message(rf);
        rf->last_applied = msg.index;
        pthread_mutex_unlock(&rf->mu);
        open = apply_put(rf->config.apply, msg);
        bytes_free(&msg.bytes);
        pthread_mutex_lock(&rf->mu);
    }
    thread_end(rf);
    return NULL;
}
#endif

struct raft *raft_make(const struct raft_config *config)
{
    struct raft *rf = lab_xcalloc(1, sizeof(*rf));
    rf->config = *config;
    rf->role = LAB_FOLLOWER;
    pthread_mutex_init(&rf->mu, NULL);
    init_monotonic(&rf->changed);
    pthread_mutex_lock(&rf->mu);
    rf->saved.voted_for = NOBODY;
#if STAGE >= 2
    append(&rf->saved, 0, (struct bytes){0});
    rf->next_index = lab_xcalloc((size_t)config->count, sizeof(uint64_t));
    rf->match_index = lab_xcalloc((size_t)config->count, sizeof(uint64_t));
    thread_start(rf, applier, rf);
#endif
#if STAGE >= 3
    struct bytes state = persister_state(config->persister);
    if (state.size > 0) {
        FREE(saved, &rf->saved);
        bool ok = UNPACK(saved, state, &rf->saved) == LAB_OK;
        LAB_ASSERT(ok);
        rf->commit_index = rf->last_applied = rf->saved.base;
    }
    bytes_free(&state);
#endif
    reset_election_timer(rf);
    report(rf);
    thread_start(rf, ticker, rf);
    pthread_mutex_unlock(&rf->mu);
    return rf;
}

struct raft_start raft_start(struct raft *rf, struct bytes command)
{
    struct raft_start result = {.is_leader = false};
#if STAGE >= 2
    pthread_mutex_lock(&rf->mu);
    if (rf->role == LAB_LEADER) {
        append(&rf->saved, rf->saved.current_term, command);
        persist(rf);
        acknowledge(rf, rf->config.me, last_index(rf));
        rf->send_at_ms = 0; /* the next tick sends all new entries together */
        result =
            (struct raft_start){true, last_index(rf), rf->saved.current_term};
    }
    pthread_mutex_unlock(&rf->mu);
#else
    (void)rf, (void)command;
#endif
    return result;
}

struct raft_state raft_get_state(struct raft *rf)
{
    pthread_mutex_lock(&rf->mu);
    struct raft_state state = {.is_leader = rf->role == LAB_LEADER,
                               .term = rf->saved.current_term};
    pthread_mutex_unlock(&rf->mu);
    return state;
}

void raft_snapshot(struct raft *rf, uint64_t index, struct bytes snapshot)
{
#if STAGE >= 4
    pthread_mutex_lock(&rf->mu);
    if (index > rf->saved.base) {
        compact(rf, index, at(rf, index)->term, snapshot);
    }
    pthread_mutex_unlock(&rf->mu);
#else
    (void)rf, (void)index, (void)snapshot;
#endif
}

void raft_kill(struct raft *rf)
{
    pthread_mutex_lock(&rf->mu);
    rf->dead = true;
    pthread_cond_broadcast(&rf->changed);
    while (rf->threads > 0) {
        pthread_cond_wait(&rf->changed, &rf->mu);
    }
    pthread_mutex_unlock(&rf->mu);
    pthread_cond_destroy(&rf->changed);
    pthread_mutex_destroy(&rf->mu);
    FREE(saved, &rf->saved);
#if STAGE >= 2
    free(rf->next_index);
    free(rf->match_index);
#endif
    free(rf);
}
