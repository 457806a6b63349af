/* left_locked.c - a handler returns without unlocking, and the next one waits.
 * Layer: tests. */
#include <time.h>

#define MISBEHAVE_SERVING(rf)                                                  \
    pthread_mutex_lock(&(rf)->mu); /* here */                                  \
    if (args->index == 0) {                                                    \
        return;                                                                \
    }                                                                          \
    pthread_mutex_unlock(&(rf)->mu)

#include "tests/plugins/bad/fixed.h"

static void *call_twice(void *argument)
{
    struct raft *rf = argument;
    struct forward_args args = {.index = 0};
    struct forward_reply reply = {.taken = false};
    nanosleep(&(struct timespec){.tv_nsec = 100000000}, NULL);
    for (int i = 0; i < 2; i++) {
        (void)call_Forward(rf->peers[0], &args, &reply);
    }
    return NULL;
}

static void misbehave(struct raft *rf)
{
    pthread_t thread;
    if (rf->me == 1) {
        pthread_create(&thread, NULL, call_twice, rf);
        pthread_detach(thread);
    }
}
