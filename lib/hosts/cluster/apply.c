/* apply.c - the unbuffered channel between a Raft and its service.
 * Layer: hosts/cluster. It is never closed, because servers end by a signal.
 * As in Go, whoever comes second moves the message and goes on, so a run of
 * entries takes one context switch each instead of two. */
#include <pthread.h>
#include <utlist.h>

#include "hosts/cluster/sockets.h"

struct waiter {
    struct waiter *next;
    struct apply_msg *msg;
    sem_t met;
};

struct apply_channel {
    pthread_mutex_t mu;
    struct waiter *putters, *taker; /* at least one of them is NULL */
};

struct apply_channel *apply_open(void)
{
    struct apply_channel *ch = lab_xcalloc(1, sizeof(*ch));
    pthread_mutex_init(&ch->mu, NULL);
    return ch;
}

static void meet(struct apply_channel *ch, struct apply_msg *msg, bool puts)
{
    struct waiter **ours = puts ? &ch->putters : &ch->taker;
    struct waiter **theirs = puts ? &ch->taker : &ch->putters;
    pthread_mutex_lock(&ch->mu);
    if (!puts && ch->taker) {
        give_up("apply_take: another thread is in it already");
    }
    struct waiter *other = *theirs;
    if (other) {
        *theirs = other->next;
        pthread_mutex_unlock(&ch->mu);
        *(puts ? other->msg : msg) = *(puts ? msg : other->msg);
        sem_post(&other->met);
        return;
    }
    struct waiter self = {.msg = msg};
    sem_init(&self.met, 0, 0);
    LL_APPEND(*ours, &self);
    pthread_mutex_unlock(&ch->mu);
    thread_await(&self.met);
    sem_destroy(&self.met);
}

bool apply_put(struct apply_channel *ch, struct apply_msg msg)
{
    msg.bytes = bytes_copy(msg.bytes);
    meet(ch, &msg, true);
    return true;
}

bool apply_take(struct apply_channel *ch, struct apply_msg *msg)
{
    meet(ch, msg, false);
    return true;
}
