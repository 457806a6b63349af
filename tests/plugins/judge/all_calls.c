/* all_calls.c - lets each server of a right Raft make all simulated calls.
 * Layer: tests; linked with a Raft and tests/plugins/calls/ by
 * tests/e2e/judge.sh. It adds what those leave out: calls in a constructor, a
 * destructor on a thread of raftlab's, a thread that ends with a mutex. */
#include <pthread.h>
#include <unistd.h>

#include "raftapi/raftapi.h"

int run_calls(char *text, size_t room);

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

static __attribute__((constructor)) void before(void)
{
    pthread_mutex_lock(&mutex);
    pthread_mutex_unlock(&mutex);
    usleep(10);
}

static void destroy(void *unused)
{
    (void)unused;
    sched_yield();
}

static void *call_all(void *unused)
{
    char text[1];
    run_calls(text, sizeof(text));
    pthread_mutex_lock(&mutex);
    return unused;
}

/* raft_make() reads its state: ld --wrap. */
__typeof__(persister_state) __real_persister_state, __wrap_persister_state;
struct bytes __wrap_persister_state(struct persister *ps)
{
    pthread_t thread;
    pthread_key_t key;
    pthread_key_create(&key, destroy);
    pthread_setspecific(key, ps);
    pthread_create(&thread, NULL, call_all, NULL);
    pthread_detach(thread);
    return __real_persister_state(ps);
}
