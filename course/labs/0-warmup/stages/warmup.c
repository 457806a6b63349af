/* warmup.c - the skeleton of this lab, filled in one stage at a time.
 * Stages: 0A 0B 0C 0D */
#include <pthread.h>
#include <stdlib.h>

#include "raftapi/raftapi.h"

enum { LEADER = 0, TERM = 1 };

RECORD(forward_args, U64(index) BYTES(command));
RECORD(forward_reply, BOOL(stored));

/* Defines call_Forward(), and declares on_Forward(). */
RPC(Forward, forward_args, forward_reply);
RPCS(&rpc_Forward);

/* The leader has a thread for each of the other servers. */
struct sender {
    struct raft *rf;
    struct labrpc_end *follower;
    pthread_t thread;
};

struct raft {
    struct raft_config config;
    pthread_t applier;
    struct sender *senders;
    int sender_count;

    pthread_mutex_t mu;     /* guards what follows */
    pthread_cond_t changed; /* last_index has grown, or dead is set */
    struct bytes *log;      /* log[0] has index 1; commands never change */
    uint64_t last_index;
    bool dead; /* raft_kill() waits for the threads to end */
};

/* Put a command at the end of the log, which then owns it. Hold the lock. */
void log_append(struct raft *rf, struct bytes command)
{
    rf->log = lab_xrealloc(rf->log, (rf->last_index + 1) * sizeof(*rf->log));
    rf->log[rf->last_index++] = command;
}

/* ---- 0A: taking a command ------------------------------------------------*/

struct raft_start raft_start(struct raft *rf, struct bytes command)
{
    struct raft_start start = {.is_leader = false, .term = TERM};
    if (rf->config.me == LEADER) {
        pthread_mutex_lock(&rf->mu);
        log_append(rf, bytes_copy(command));
        start.is_leader = true;
        start.index = rf->last_index;
        pthread_cond_broadcast(&rf->changed);
        pthread_mutex_unlock(&rf->mu);
    }
    return start;
}

/* ---- 0B: handing commands to the service ---------------------------------*/

static void *apply_commands(void *argument)
{
    struct raft *rf = argument;
    uint64_t applied = 0;
    pthread_mutex_lock(&rf->mu);
    while (!rf->dead) {
#if STAGE >= 2
        while (!rf->dead && applied == rf->last_index) {
            pthread_cond_wait(&rf->changed, &rf->mu);
        }
#else
        pthread_cond_wait(&rf->changed, &rf->mu);
#endif
        for (uint64_t end = rf->last_index; applied < end; applied++) {
            struct apply_msg msg = {
                .index = applied + 1, .term = TERM, .bytes = rf->log[applied]};
            pthread_mutex_unlock(&rf->mu); /* the service may take long */
            (void)apply_put(rf->config.apply, msg);
            pthread_mutex_lock(&rf->mu);
        }
    }
    pthread_mutex_unlock(&rf->mu);
    return NULL;
}

/* ---- 0C, 0D: forwarding --------------------------------------------------*/

/* At the leader: bring each command of the log to one follower. */
static void *forward_commands(void *argument)
{
    struct sender *sender = argument;
#if STAGE >= 3
    struct raft *rf = sender->rf;
    uint64_t sent = 0;
    pthread_mutex_lock(&rf->mu);
    while (!rf->dead) {
        if (sent == rf->last_index) {
            pthread_cond_wait(&rf->changed, &rf->mu);
            continue;
        }
        struct forward_args args = {sent + 1, rf->log[sent]};
        struct forward_reply reply = {0};
        pthread_mutex_unlock(&rf->mu);
#if STAGE >= 4
        if (call_Forward(sender->follower, &args, &reply) && reply.stored) {
            sent++;
        }
#else
        (void)call_Forward(sender->follower, &args, &reply);
        sent++;
#endif
        pthread_mutex_lock(&rf->mu);
    }
    pthread_mutex_unlock(&rf->mu);
#else
    (void)sender;
#endif
    return NULL;
}

/* At a follower, on a new thread for each request. */
void on_Forward(struct raft *rf, const struct forward_args *args,
                struct forward_reply *reply)
{
#if STAGE >= 3
    pthread_mutex_lock(&rf->mu);
#if STAGE >= 4
    if (args->index == rf->last_index + 1) {
        log_append(rf, bytes_copy(args->command));
    }
#else
    log_append(rf, bytes_copy(args->command));
#endif
    reply->stored = args->index <= rf->last_index;
    pthread_cond_broadcast(&rf->changed);
    pthread_mutex_unlock(&rf->mu);
#else
    (void)rf, (void)args, (void)reply;
#endif
}

/* ---- Beginning and end: nothing to change --------------------------------*/

struct raft *raft_make(const struct raft_config *config)
{
    struct raft *rf = lab_xcalloc(1, sizeof(*rf));
    rf->config = *config;
    rf->senders = lab_xcalloc((size_t)config->count, sizeof(*rf->senders));
    rf->sender_count = config->me == LEADER ? config->count - 1 : 0;
    pthread_mutex_init(&rf->mu, NULL);
    pthread_cond_init(&rf->changed, NULL);
    for (int i = 0; i < rf->sender_count; i++) {
        struct sender *sender = &rf->senders[i];
        *sender = (struct sender){.rf = rf, .follower = config->peers[i + 1]};
        pthread_create(&sender->thread, NULL, forward_commands, sender);
    }
    pthread_create(&rf->applier, NULL, apply_commands, rf);
    return rf;
}

struct raft_state raft_get_state(struct raft *rf)
{
    return (struct raft_state){rf->config.me == LEADER, TERM};
}

void raft_snapshot(struct raft *rf, uint64_t index, struct bytes snapshot)
{
    (void)rf, (void)index, (void)snapshot; /* not in this lab */
}

void raft_kill(struct raft *rf)
{
    pthread_mutex_lock(&rf->mu);
    rf->dead = true;
    pthread_cond_broadcast(&rf->changed);
    pthread_mutex_unlock(&rf->mu);
    pthread_join(rf->applier, NULL);
    for (int i = 0; i < rf->sender_count; i++) {
        pthread_join(rf->senders[i].thread, NULL);
    }
    for (uint64_t i = 0; i < rf->last_index; i++) {
        bytes_free(&rf->log[i]);
    }
    pthread_cond_destroy(&rf->changed);
    pthread_mutex_destroy(&rf->mu);
    free(rf->log);
    free(rf->senders);
    free(rf);
}
