/* large_frame.c - a thread with a huge local array, on a stack of a given size.
 * Layer: tests. */
#include "tests/plugins/bad/fixed.h"

#ifndef FRAME_MIB
#define FRAME_MIB 1
#define STACK_MIB 64
#endif

static void *fill(void *unused)
{
    volatile char room[FRAME_MIB << 20];
    for (size_t i = 0; i < sizeof(room); i += 512) {
        room[i] = 1;
    }
    return unused;
}

static void misbehave(struct raft *rf)
{
    pthread_t thread;
    pthread_attr_t attr;
    pthread_attr_init(&attr);
    pthread_attr_setstacksize(&attr, STACK_MIB << 20);
    if (pthread_create(&thread, &attr, fill, rf) == 0) {
        pthread_join(thread, NULL);
    }
    pthread_attr_destroy(&attr);
}
