/* waiters.h - start a command and wait for its result. Thread-safe. */
#ifndef TESTS_STAGES_WAITERS_H
#define TESTS_STAGES_WAITERS_H

#include <pthread.h>
#include <time.h>

#include "raftapi/raftapi.h"

struct waiter {
    struct raft_start start;
    bool decided, executed;
    struct bytes result;
    struct waiter *next;
};

struct waiters {
    pthread_mutex_t mu;
    pthread_cond_t changed;
    struct waiter *first;
    bool closed;
};

static inline void waiters_init(struct waiters *all)
{
    pthread_condattr_t attributes;
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_init(&all->changed, &attributes);
    pthread_condattr_destroy(&attributes);
    pthread_mutex_init(&all->mu, NULL);
}

/* Raft does not announce a new term, so waiters look every 100 ms. */
static inline void waiters_doze(struct waiters *all)
{
    struct timespec until;
    clock_gettime(CLOCK_MONOTONIC, &until);
    until.tv_nsec += 100000000;
    until.tv_sec += until.tv_nsec / 1000000000;
    until.tv_nsec %= 1000000000;
    pthread_cond_timedwait(&all->changed, &all->mu, &until);
}

/* Returns false if the command's fate is unknown. The caller frees *result. */
static inline bool waiters_submit(struct waiters *all, struct raft *rf,
                                  struct bytes command, struct bytes *result)
{
    pthread_mutex_lock(&all->mu);
    struct waiter me = {.next = all->first};
    all->first = &me;
    if (!all->closed) {
        me.start = raft_start(rf, command);
    }
    while (me.start.is_leader && !me.decided && !all->closed) {
        waiters_doze(all);
        struct raft_state now = raft_get_state(rf);
        me.decided |= !now.is_leader || now.term != me.start.term;
    }
    struct waiter **link = &all->first;
    while (*link != &me) {
        link = &(*link)->next;
    }
    *link = me.next;
    if (all->closed) {
        pthread_cond_broadcast(&all->changed);
    }
    pthread_mutex_unlock(&all->mu);
    *result = me.result;
    return me.executed;
}

/* Call after executing a command. Frees result. */
static inline void waiters_deliver(struct waiters *all,
                                   const struct apply_msg *msg,
                                   struct bytes result)
{
    pthread_mutex_lock(&all->mu);
    for (struct waiter *w = all->first; w; w = w->next) {
        if (w->start.index == msg->index && w->start.term == msg->term) {
            w->decided = w->executed = true;
            w->result = bytes_copy(result);
            pthread_cond_broadcast(&all->changed);
        }
    }
    pthread_mutex_unlock(&all->mu);
    bytes_free(&result);
}

/* Blocks until every waiter has left. */
static inline void waiters_close(struct waiters *all)
{
    pthread_mutex_lock(&all->mu);
    all->closed = true;
    pthread_cond_broadcast(&all->changed);
    while (all->first) {
        pthread_cond_wait(&all->changed, &all->mu);
    }
    pthread_mutex_unlock(&all->mu);
}

static inline bool snapshot_is_due(struct persister *ps, int64_t limit)
{
    return limit >= 0 && persister_state_bytes(ps) >= (size_t)limit;
}

#endif
