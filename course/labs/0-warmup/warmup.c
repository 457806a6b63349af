/* warmup.c - a replicated log whose leader never changes. README.md has the
 * tasks.
 *
 * Server 0 numbers the commands and forwards them to the others. Each server
 * hands them to its service, in order. It has the interface of a Raft, but no
 * server ever crashes. */
#include <pthread.h>
#include <stdlib.h>

#include "raftapi/raftapi.h"

enum { LEADER = 0, TERM = 1 };

/* Your code here (0C): the request lacks a field. */
RECORD(forward_args, U64(index));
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
    rf->log = (struct bytes *)lab_xrealloc(rf->log, (rf->last_index + 1) *
                                                        sizeof(*rf->log));
    rf->log[rf->last_index++] = command;
}

/* ---- 0A: taking a command ------------------------------------------------*/

struct raft_start raft_start(struct raft *rf, struct bytes command)
{
    struct raft_start start = {.is_leader = false, .term = TERM};
    (void)rf, (void)command; /* Your code here (0A). */
    return start;
}

/* ---- 0B: handing commands to the service ---------------------------------*/

/* This function has a bug. */
static void *apply_commands(void *argument)
{
    struct raft *rf = (struct raft *)argument;
    uint64_t applied = 0;
    pthread_mutex_lock(&rf->mu);
    while (!rf->dead) {
        pthread_cond_wait(&rf->changed, &rf->mu);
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
    struct sender *sender = (struct sender *)argument;
    (void)sender; /* Your code here (0C, 0D). */
    return NULL;
}

/* At a follower, on a new thread for each request. */
void on_Forward(struct raft *rf, const struct forward_args *args,
                struct forward_reply *reply)
{
    (void)rf, (void)args, (void)reply; /* Your code here (0C, 0D). */
}

/* ---- Beginning and end: nothing to change --------------------------------*/

struct raft *raft_make(const struct raft_config *config)
{
    struct raft *rf = LAB_NEW(struct raft);
    rf->config = *config;
    rf->senders = (struct sender *)lab_xcalloc((size_t)config->count,
                                               sizeof(*rf->senders));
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
    LAB_DELETE(rf);
}
