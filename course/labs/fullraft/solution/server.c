/* server.c - a server's threads, and the functions of raftapi.h.
 * Layer: fullraft. */
#include <stdlib.h>
#include <time.h>

#include "course/labs/fullraft/solution/fullraft.h"

RPCS(&rpc_RequestVote, &rpc_AppendEntries, &rpc_InstallSnapshot,
     &rpc_TimeoutNow);

uint64_t now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

/* ---- Threads -------------------------------------------------------------*/

void thread_start(struct raft *rf, void *(*body)(void *), void *argument)
{
    pthread_t thread;
    int error = pthread_create(&thread, NULL, body, argument);
    LAB_ASSERT(error == 0);
    pthread_detach(thread);
    rf->threads++;
}

void thread_end(struct raft *rf)
{
    rf->threads--;
    if (rf->dead) {
        pthread_cond_broadcast(&rf->changed);
    }
    pthread_mutex_unlock(&rf->mu);
}

static void *ticker(void *argument)
{
    struct raft *rf = argument;
    pthread_mutex_lock(&rf->mu);
    while (!rf->dead) {
        election_tick(rf);
        transfer_tick(rf);
        if (rf->role == LAB_LEADER && now_ms() >= rf->heartbeat_at_ms) {
            send_to_all(rf);
        }
        pthread_mutex_unlock(&rf->mu);
        nanosleep(&(struct timespec){.tv_nsec = TICK_MS * 1000000L}, NULL);
        pthread_mutex_lock(&rf->mu);
    }
    thread_end(rf);
    return NULL;
}

/* The service may call raft_start() or raft_snapshot() before it takes this. */
static void hand_over(struct raft *rf, bool is_snapshot, struct bytes bytes)
{
    const struct entry *entry = entry_at(rf, rf->last_applied);
    struct apply_msg msg = {is_snapshot, entry->number, entry->term, bytes};
    pthread_mutex_unlock(&rf->mu);
    (void)apply_put(rf->config.apply, msg);
    bytes_free(&msg.bytes);
    pthread_mutex_lock(&rf->mu);
}

static void *applier(void *argument)
{
    struct raft *rf = argument;
    pthread_mutex_lock(&rf->mu);
    while (!rf->dead) {
        if (rf->last_applied < rf->saved.base_index) {
            rf->last_applied = rf->saved.base_index;
            hand_over(rf, true, persister_snapshot(rf->config.persister));
        } else if (rf->last_applied == rf->commit_index) {
            pthread_cond_wait(&rf->changed, &rf->mu);
        } else if (entry_at(rf, ++rf->last_applied)->is_command) {
            hand_over(rf, false,
                      bytes_copy(entry_at(rf, rf->last_applied)->command));
        }
    }
    thread_end(rf);
    return NULL;
}

/* ---- What the service calls ----------------------------------------------*/

struct raft *raft_make(const struct raft_config *config)
{
    size_t peers = (size_t)config->count * sizeof(struct peer);
    struct raft *rf = lab_xcalloc(1, sizeof(*rf) + peers);
    rf->config = *config;
    rf->role = LAB_FOLLOWER;
    rf->transfer_to = NOBODY;
    pthread_mutex_init(&rf->mu, NULL);
    pthread_cond_init(&rf->changed, NULL);
    pthread_mutex_lock(&rf->mu);
    restore(rf);
    reset_election_timer(rf);
    report(rf);
    thread_start(rf, ticker, rf);
    thread_start(rf, applier, rf);
    pthread_mutex_unlock(&rf->mu);
    return rf;
}

struct raft_start raft_start(struct raft *rf, struct bytes command)
{
    struct raft_start start = {.is_leader = false};
    pthread_mutex_lock(&rf->mu);
    if (rf->role == LAB_LEADER && rf->transfer_to == NOBODY) {
        start =
            propose(rf, (struct entry){.is_command = true, .command = command});
    }
    pthread_mutex_unlock(&rf->mu);
    return start;
}

struct raft_state raft_get_state(struct raft *rf)
{
    pthread_mutex_lock(&rf->mu);
    struct raft_state state = {.is_leader = rf->role == LAB_LEADER,
                               .term = rf->saved.current_term};
    pthread_mutex_unlock(&rf->mu);
    return state;
}

/* A snapshot holds the configuration at its own index. A later one may not be
 * committed, and could not be taken back once the snapshot held it. */
static void compact(struct raft *rf, uint64_t number, struct bytes snapshot)
{
    uint64_t index = rf->saved.base_index;
    while (entry_at(rf, index)->number < number) {
        index++;
    }
    struct entry base = *entry_at(rf, members_index_at(rf, index));
    base.term = entry_at(rf, index)->term;
    base.number = number;
    log_rebase(rf, index, base);
    save(rf, &snapshot);
}

void raft_snapshot(struct raft *rf, uint64_t index, struct bytes snapshot)
{
    pthread_mutex_lock(&rf->mu);
    if (index > rf->saved.log[0].number) { /* else a newer one has arrived */
        compact(rf, index, snapshot);
    }
    pthread_mutex_unlock(&rf->mu);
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
    free(rf);
}
