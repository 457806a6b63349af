/* host.c - puts a Raft library below the five functions of the labs.
 * Layer: examples. Knows no library: see library.h, and docs/hosting.md. */
#include <pthread.h>
#include <stdlib.h>
#include <time.h>

#include "examples/host/library.h"
#include "raftapi/index_map.h"
#include "raftapi/raftapi.h"

/* A call brings all messages for a peer; its reply, all for the caller. */
RECORD(message, BYTES(bytes));
RECORD(batch, INT(from) LIST(message, messages));
RECORD(snapshot, U64(index) U64(term) U64(number) BYTES(state));
RPC(Deliver, batch, batch);
RPCS(&rpc_Deliver);

struct host {
    struct raft_config config;
    struct host_saved saved;
    struct bytes snapshot; /* of the service, up to saved.base_index */
    bool unsaved;          /* log or snapshot has changed */
    struct index_map map;
    struct batch *queues; /* for each peer */
};

struct raft {
    pthread_mutex_t mu;     /* guards all, the library, too */
    pthread_cond_t changed; /* state.commit, killed, threads */
    struct host host;
    struct library *library;
    struct library_state state;
    uint64_t applied;
    bool killed;
    int threads;
};

/* ---- What the library asks for -------------------------------------------*/

void host_send(struct host *host, int to, struct bytes message)
{
    struct batch *queue = &host->queues[to];
    size_t count = ++queue->messages_count;
    queue->messages =
        lab_xrealloc(queue->messages, count * sizeof(struct message));
    queue->messages[count - 1].bytes = bytes_copy(message);
}

void host_append(struct host *host, uint64_t index, struct host_entry entry)
{
    struct host_saved *s = &host->saved;
    index_map_put(&host->map, index, entry.is_command);
    while (s->log_count >= host->map.count) {
        bytes_free(&s->log[--s->log_count].data);
    }
    entry.data = bytes_copy(entry.data);
    s->log = lab_xrealloc(s->log, host->map.count * sizeof(entry));
    s->log[s->log_count++] = entry;
    host->unsaved = true;
}

/* The map has a new base: drop the same entries as it did. */
static void rebase(struct host *host, uint64_t term, struct bytes state)
{
    struct host_saved *s = &host->saved;
    size_t gone = s->log_count - host->map.count;
    for (size_t i = 0; i < s->log_count; i++) {
        if (i < gone) {
            bytes_free(&s->log[i].data);
        } else {
            s->log[i - gone] = s->log[i];
        }
    }
    s->log_count -= gone;
    s->base_index = host->map.base_index;
    s->base_number = host->map.base_number;
    s->base_term = term;
    bytes_free(&host->snapshot);
    host->snapshot = bytes_copy(state);
    host->unsaved = true;
}

struct bytes host_snapshot(struct host *host)
{
    const struct host_saved *s = &host->saved;
    struct snapshot out = {s->base_index, s->base_term, s->base_number,
                           host->snapshot};
    return PACK(snapshot, &out);
}

void host_install(struct host *host, struct bytes snapshot)
{
    struct snapshot in = {0};
    enum lab_err error = UNPACK(snapshot, snapshot, &in);
    LAB_ASSERT(error == LAB_OK);
    index_map_reset(&host->map, in.index, in.number);
    rebase(host, in.term, in.state);
    FREE(snapshot, &in);
}

static uint64_t last_number(const struct host *host)
{
    return index_map_number(&host->map, index_map_last(&host->map));
}

/* Ends each event, before the lock is released: so no message leaves its queue,
 * and no entry is applied, before what it relies on is saved (R3). */
static void settle(struct raft *rf)
{
    struct host *host = &rf->host;
    struct library_state is = rf->state = library_flush(rf->library);
    if (host->unsaved || is.term != host->saved.term ||
        is.vote != host->saved.vote) {
        host->saved.term = is.term;
        host->saved.vote = is.vote;
        struct bytes packed = PACK(host_saved, &host->saved);
        persister_save(host->config.persister, packed, host->snapshot);
        bytes_free(&packed);
        host->unsaved = false;
    }
    enum lab_role other = is.is_candidate ? LAB_CANDIDATE : LAB_FOLLOWER;
    lab_state(rf, is.term, is.is_leader ? LAB_LEADER : other,
              index_map_number(&host->map, is.commit), last_number(host));
    if (is.commit > rf->applied) {
        pthread_cond_broadcast(&rf->changed);
    }
}

/* ---- Threads -------------------------------------------------------------*/

static void start_thread(struct raft *rf, void *(*body)(void *), void *argument)
{
    pthread_t thread;
    int error = pthread_create(&thread, NULL, body, argument);
    LAB_ASSERT(error == 0);
    pthread_detach(thread);
    rf->threads++;
}

static void *end_thread(struct raft *rf)
{
    rf->threads--;
    pthread_cond_broadcast(&rf->changed);
    pthread_mutex_unlock(&rf->mu);
    return NULL;
}

static struct batch take_queue(struct host *host, int peer)
{
    struct batch taken = host->queues[peer];
    host->queues[peer] = (struct batch){0};
    taken.from = host->config.me;
    return taken;
}

static void receive(struct raft *rf, const struct batch *batch)
{
    for (size_t i = 0; i < batch->messages_count; i++) {
        library_receive(rf->library, batch->messages[i].bytes);
    }
    settle(rf);
}

void on_Deliver(struct raft *rf, const struct batch *args, struct batch *reply)
{
    pthread_mutex_lock(&rf->mu);
    receive(rf, args);
    *reply = take_queue(&rf->host, args->from);
    pthread_mutex_unlock(&rf->mu);
}

struct call {
    struct raft *rf;
    struct labrpc_end *peer;
    struct batch args;
};

/* A thread for each call: one that is lost takes seconds to return (R5). */
static void *caller(void *argument)
{
    struct call call = *(struct call *)argument;
    struct batch reply = {0};
    free(argument);
    bool replied = call_Deliver(call.peer, &call.args, &reply);
    pthread_mutex_lock(&call.rf->mu);
    if (replied) {
        receive(call.rf, &reply);
    }
    FREE(batch, &call.args);
    FREE(batch, &reply);
    return end_thread(call.rf);
}

/* What was queued during a tick travels together (B2). */
static void *ticker(void *argument)
{
    struct raft *rf = argument;
    struct host *host = &rf->host;
    pthread_mutex_lock(&rf->mu);
    while (!rf->killed) {
        library_tick(rf->library);
        settle(rf);
        for (int i = 0; i < host->config.count; i++) {
            if (host->queues[i].messages_count > 0) {
                struct call *call = lab_xmalloc(sizeof(*call));
                *call = (struct call){rf, host->config.peers[i],
                                      take_queue(host, i)};
                start_thread(rf, caller, call);
            }
        }
        pthread_mutex_unlock(&rf->mu);
        nanosleep(&(struct timespec){.tv_nsec = HOST_TICK_MS * 1000000L}, NULL);
        pthread_mutex_lock(&rf->mu);
    }
    return end_thread(rf);
}

/* Without the lock: the service may call raft_snapshot() first (R11). */
static void hand_over(struct raft *rf, bool is_snapshot, uint64_t term,
                      struct bytes bytes)
{
    uint64_t number = index_map_number(&rf->host.map, rf->applied);
    struct apply_msg msg = {is_snapshot, number, term, bytes_copy(bytes)};
    pthread_mutex_unlock(&rf->mu);
    (void)apply_put(rf->host.config.apply, msg);
    bytes_free(&msg.bytes);
    pthread_mutex_lock(&rf->mu);
}

/* One thread for commands and snapshots, or they could pass each other. */
static void *applier(void *argument)
{
    struct raft *rf = argument;
    const struct host_saved *s = &rf->host.saved;
    pthread_mutex_lock(&rf->mu);
    while (!rf->killed) {
        if (rf->applied < s->base_index) {
            rf->applied = s->base_index;
            hand_over(rf, true, s->base_term, rf->host.snapshot);
        } else if (rf->applied < rf->state.commit) {
            struct host_entry entry = s->log[rf->applied++ - s->base_index];
            if (entry.is_command) {
                hand_over(rf, false, entry.term, entry.data);
            }
        } else {
            pthread_cond_wait(&rf->changed, &rf->mu);
        }
    }
    return end_thread(rf);
}

/* ---- The five functions --------------------------------------------------*/

static void load(struct host *host)
{
    struct host_saved *s = &host->saved;
    struct bytes packed = persister_state(host->config.persister);
    enum lab_err error = packed.size ? UNPACK(host_saved, packed, s) : LAB_OK;
    LAB_ASSERT(error == LAB_OK);
    bytes_free(&packed);
    host->snapshot = persister_snapshot(host->config.persister);
    index_map_reset(&host->map, s->base_index, s->base_number);
    for (size_t i = 0; i < s->log_count; i++) {
        index_map_put(&host->map, s->base_index + 1 + i, s->log[i].is_command);
    }
}

struct raft *raft_make(const struct raft_config *config)
{
    struct raft *rf = lab_xcalloc(1, sizeof(*rf));
    struct host *host = &rf->host;
    host->config = *config;
    host->queues = lab_xcalloc((size_t)config->count, sizeof(struct batch));
    load(host);
    rf->applied = host->saved.base_index; /* the service loads the snapshot */
    pthread_mutex_init(&rf->mu, NULL);
    pthread_cond_init(&rf->changed, NULL);
    pthread_mutex_lock(&rf->mu);
    rf->library = library_new(host, config->me, config->count, &host->saved);
    settle(rf);
    start_thread(rf, ticker, rf);
    start_thread(rf, applier, rf);
    pthread_mutex_unlock(&rf->mu);
    return rf;
}

struct raft_start raft_start(struct raft *rf, struct bytes command)
{
    pthread_mutex_lock(&rf->mu);
    bool taken = rf->state.is_leader && library_propose(rf->library, command);
    settle(rf);
    struct raft_start start = {taken, last_number(&rf->host), rf->state.term};
    pthread_mutex_unlock(&rf->mu);
    return start;
}

struct raft_state raft_get_state(struct raft *rf)
{
    pthread_mutex_lock(&rf->mu);
    struct raft_state state = {rf->state.is_leader, rf->state.term};
    pthread_mutex_unlock(&rf->mu);
    return state;
}

void raft_snapshot(struct raft *rf, uint64_t number, struct bytes snapshot)
{
    struct host *host = &rf->host;
    pthread_mutex_lock(&rf->mu);
    if (number > host->map.base_number) { /* else a newer one has come */
        uint64_t index = index_map_index(&host->map, number);
        uint64_t term = host->saved.log[index - host->map.base_index - 1].term;
        index_map_compact(&host->map, index);
        rebase(host, term, snapshot);
        library_compact(rf->library, index);
        settle(rf);
    }
    pthread_mutex_unlock(&rf->mu);
}

void raft_kill(struct raft *rf)
{
    pthread_mutex_lock(&rf->mu);
    rf->killed = true;
    pthread_cond_broadcast(&rf->changed);
    while (rf->threads > 0) {
        pthread_cond_wait(&rf->changed, &rf->mu);
    }
    pthread_mutex_unlock(&rf->mu);
    library_free(rf->library);
    for (int i = 0; i < rf->host.config.count; i++) {
        FREE(batch, &rf->host.queues[i]);
    }
    free(rf->host.queues);
    FREE(host_saved, &rf->host.saved);
    bytes_free(&rf->host.snapshot);
    index_map_release(&rf->host.map);
    pthread_cond_destroy(&rf->changed);
    pthread_mutex_destroy(&rf->mu);
    free(rf);
}
