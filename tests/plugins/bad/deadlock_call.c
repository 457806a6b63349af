/* deadlock_call.c - servers 0 and 1 call each other with the mutex locked that
 * their handlers need.
 * Layer: tests. */
#include <time.h>

#define MISBEHAVE_SERVING(rf)                                                  \
    pthread_mutex_lock(&(rf)->mu); /* the handler */                           \
    pthread_mutex_unlock(&(rf)->mu);                                           \
    if (args->index == 0) {                                                    \
        return;                                                                \
    }

#include "tests/plugins/bad/fixed.h"

static void *call_other(void *argument)
{
    struct raft *rf = argument;
    struct forward_args args = {.index = 0};
    struct forward_reply reply = {.taken = false};
    nanosleep(&(struct timespec){.tv_nsec = 100000000}, NULL);
    pthread_mutex_lock(&rf->mu); /* here */
    (void)call_Forward(rf->peers[1 - rf->me], &args, &reply);
    pthread_mutex_unlock(&rf->mu);
    return NULL;
}

static void misbehave(struct raft *rf)
{
    pthread_t thread;
    if (rf->me < 2) {
        pthread_create(&thread, NULL, call_other, rf);
        pthread_detach(thread);
    }
}
