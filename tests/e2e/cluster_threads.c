/* cluster_threads.c - a service that tries the threads of a cluster's host.
 * Layer: tests. A get returns whether any thread was used again. With
 * -DVARIABLE, -DKEY or -DTSS, the threads have that kind of local data. */
#include <pthread.h>
#include <semaphore.h>
#include <sys/syscall.h>
#include <threads.h>
#include <unistd.h>

#include "kvraft/kvraft.h"

enum { THREADS = 100 };

static sem_t ran;
static long ids[THREADS];

static void *note_id(void *id)
{
#ifdef VARIABLE
    static _Thread_local int runs;
    runs++;
    LAB_ASSERT(runs == 1);
#endif
    pthread_detach(pthread_self());
    *(long *)id = syscall(SYS_gettid);
    sem_post(&ran);
    return NULL;
}

static void *end_with(void *result)
{
    if (((long *)result - ids) % 2 == 0) {
        pthread_exit(result);
    }
    return result;
}

/* The test links this with a service whose clerk_get() has another name. */
struct bytes clerk_get(struct clerk *ck, struct bytes key)
{
    bool reused = false;
    pthread_t thread;
    (void)ck, (void)key;
#if defined KEY
    pthread_key_create(&(pthread_key_t){0}, NULL);
#elif defined TSS
    tss_create(&(tss_t){0}, NULL);
#endif
    sem_init(&ran, 0, 0);
    for (int i = 0; i < THREADS; i++) {
        pthread_create(&thread, NULL, note_id, &ids[i]);
        sem_wait(&ran);
        for (int earlier = 0; earlier < i; earlier++) {
            reused |= ids[earlier] == ids[i];
        }
        if (i % 5 == 0) {
            void *result = NULL;
            pthread_create(&thread, NULL, end_with, &ids[i]);
            pthread_join(thread, &result);
            LAB_ASSERT(result == &ids[i]);
        }
    }
    return bytes_copy(bytes_of_text(reused ? "reused" : "fresh"));
}
