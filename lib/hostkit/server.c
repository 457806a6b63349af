/* server.c - events, threads, and the five functions of raftapi.h.
 * Layer: hostkit. */
#include <stdlib.h>
#include <time.h>

#include "hostkit/inner.h"

struct host *kit_host;

uint64_t host_now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

/* ---- Events --------------------------------------------------------------*/

/* Only kit_settle() releases commits, because it also reports them. */
static void flush(struct host *host, bool with_commits)
{
    if (!host->changing && !host->killed) {
        kit_begin_write(host);
        kit_release_outputs(host, with_commits);
    }
}

void host_flush(void)
{
    struct host *host = kit_host;
    pthread_mutex_lock(&host->mu);
    flush(host, false);
    pthread_mutex_unlock(&host->mu);
}

void kit_enter(struct raft *rf)
{
    pthread_mutex_lock(&rf->turn);
}

uint64_t kit_settle(struct raft *rf)
{
    struct host *host = &rf->host;
    do {
        rf->is = library_flush();
    } while (kit_run(host, &host->deferred, 0, 0));
    pthread_mutex_lock(&host->mu);
    if (rf->is.commit > host->reported) {
        host->reported = rf->is.commit;
        kit_queue_commit(host, host->reported);
    }
    flush(host, true);
    if (host->commit >= host->state.base_index) { /* else it is installing */
        rf->commit_number = kit_number(host, host->commit);
    }
    uint64_t last = kit_number(host, UINT64_MAX);
    enum lab_role other = rf->is.is_candidate ? LAB_CANDIDATE : LAB_FOLLOWER;
    lab_state(rf, rf->is.term, rf->is.is_leader ? LAB_LEADER : other,
              rf->commit_number, last);
    if (host->reads) {
        pthread_cond_broadcast(&host->changed);
    }
    pthread_mutex_unlock(&host->mu);
    return last;
}

void kit_leave(struct raft *rf)
{
    kit_settle(rf);
    pthread_mutex_unlock(&rf->turn);
}

/* The library may believe that its writes are done, and free what it keeps for
 * them, because what it sends now is dropped or waits for the barrier. */
void kit_close_library(struct host *host)
{
    for (bool closed = false; !closed;) {
        kit_run(host, &host->writes, UINT64_MAX, 0);
        kit_run(host, &host->deferred, 0, 0);
        kit_expire_calls(host, UINT64_MAX);
        pthread_mutex_lock(&host->mu);
        closed = host->closed =
            !host->writes && !host->deferred && !host->calls;
        pthread_mutex_unlock(&host->mu);
    }
    library_free();
}

/* ---- Threads -------------------------------------------------------------*/

void kit_start_thread(struct host *host, void *(*body)(void *), void *argument)
{
    pthread_t thread;
    int error = pthread_create(&thread, NULL, body, argument);
    LAB_ASSERT(error == 0);
    pthread_detach(thread);
    host->threads++;
}

void *kit_end_thread(struct host *host)
{
    if (--host->threads == 0) {
        pthread_cond_broadcast(&host->changed);
    }
    pthread_mutex_unlock(&host->mu);
    return NULL;
}

static void *ticker(void *raft)
{
    struct raft *rf = raft;
    for (;;) {
        nanosleep(&(struct timespec){0, HOST_TICK_MS * 1000000L}, NULL);
        pthread_mutex_lock(&rf->host.mu);
        if (rf->host.killed) {
            return kit_end_thread(&rf->host);
        }
        bool has_calls = rf->host.calls != NULL;
        pthread_mutex_unlock(&rf->host.mu);
        kit_enter(rf);
        if (has_calls) {
            kit_expire_calls(&rf->host, host_now_ms());
        }
        library_tick();
        kit_leave(rf);
    }
}

/* Without the lock, because the service may call raft_snapshot() first. */
static void hand_over(struct host *host, bool is_snapshot, uint64_t term,
                      struct bytes bytes)
{
    struct apply_msg msg = {is_snapshot, kit_number(host, host->applied), term,
                            bytes_copy(bytes)};
    pthread_mutex_unlock(&host->mu);
    (void)apply_put(host->config.apply, msg);
    bytes_free(&msg.bytes);
    pthread_mutex_lock(&host->mu);
}

static void apply_next(struct host *host)
{
    const struct kit_entry *entry = kit_at(host, ++host->applied);
    if (entry->is_command) {
        hand_over(host, false, entry->term, entry->data);
    } else if (entry->rider.size > 0) {
        struct kit_change change = {0};
        enum lab_err error = UNPACK(kit_change, entry->rider, &change);
        LAB_ASSERT(error == LAB_OK);
        hand_over(host, false, entry->term, change.command);
        FREE(kit_change, &change);
    }
}

static void *applier(void *argument)
{
    struct host *host = argument;
    const struct kit_state *s = &host->state;
    pthread_mutex_lock(&host->mu);
    while (!host->killed) {
        if (host->applied >= host->commit || host->commit < s->base_index ||
            host->applied >= index_map_last(&host->map)) {
            pthread_cond_wait(&host->changed, &host->mu);
        } else if (host->applied < s->base_index) {
            host->applied = s->base_index;
            hand_over(host, true, s->base_term, s->service);
        } else {
            apply_next(host);
        }
    }
    return kit_end_thread(host);
}

/* ---- The five functions --------------------------------------------------*/

struct raft *raft_make(const struct raft_config *config)
{
    struct raft *rf = lab_xcalloc(1, sizeof(*rf));
    struct host *host = &rf->host;
    LAB_ASSERT(!kit_host && config->count <= HOST_MAX_MEMBERS);
    kit_host = host;
    host->config = *config;
    host->outbox_end = &host->outbox;
    pthread_mutex_init(&rf->turn, NULL);
    pthread_mutex_init(&host->mu, NULL);
    pthread_cond_init(&host->changed, NULL);
    kit_load(host);
    /* The service loads its snapshot by itself. */
    host->reported = host->commit = host->applied = host->state.base_index;
    kit_enter(rf);
    library_new(host->state.id);
    pthread_mutex_lock(&host->mu);
    kit_start_thread(host, ticker, rf);
    kit_start_thread(host, kit_disk_thread, rf);
    kit_start_thread(host, applier, host);
    pthread_mutex_unlock(&host->mu);
    kit_leave(rf);
    return rf;
}

struct raft_start raft_start(struct raft *rf, struct bytes command)
{
    kit_enter(rf);
    bool taken = rf->is.is_leader && library_propose(command);
    uint64_t number = kit_settle(rf);
    struct raft_start start = {taken, number, rf->is.term};
    pthread_mutex_unlock(&rf->turn);
    return start;
}

struct raft_state raft_get_state(struct raft *rf)
{
    pthread_mutex_lock(&rf->turn);
    struct raft_state state = {rf->is.is_leader, rf->is.term};
    pthread_mutex_unlock(&rf->turn);
    return state;
}

void raft_snapshot(struct raft *rf, uint64_t number, struct bytes snapshot)
{
    struct host *host = &rf->host;
    uint64_t wanted = 0;
    kit_enter(rf);
    pthread_mutex_lock(&host->mu);
    if (number > host->state.base_number) { /* else a newer one has come */
        bytes_free(&host->offer);
        host->offer = bytes_copy(snapshot);
        host->offer_index = index_map_index(&host->map, number);
        wanted = host->offer_index > host->state.index ? host->offer_index : 0;
        kit_take_late_offer(host);
    }
    pthread_mutex_unlock(&host->mu);
    if (wanted) {
        library_compact(wanted);
    }
    kit_leave(rf);
}

void raft_kill(struct raft *rf)
{
    struct host *host = &rf->host;
    pthread_mutex_lock(&host->mu);
    host->killed = true;
    pthread_cond_broadcast(&host->changed);
    while (host->threads > 0) {
        pthread_cond_wait(&host->changed, &host->mu);
    }
    pthread_mutex_unlock(&host->mu);
    kit_close_library(host);
    kit_release_outputs(host, true);
    for (size_t i = 0; i < host->rider_count; i++) {
        FREE(kit_entry, &host->riders[i]);
    }
    free(host->riders);
    free(host->ends);
    FREE(kit_state, &host->state);
    bytes_free(&host->offer);
    bytes_free(&host->content);
    index_map_release(&host->map);
    pthread_cond_destroy(&host->changed);
    pthread_mutex_destroy(&host->mu);
    pthread_mutex_destroy(&rf->turn);
    kit_host = NULL;
    free(rf);
}
