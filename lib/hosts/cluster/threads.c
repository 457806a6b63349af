/* threads.c - a pthread_create() that uses detached threads again.
 * Layer: hosts/cluster. Most solutions start a thread for each call, which
 * takes nine system calls, while waking one takes two.
 *
 * To libc, these threads stay joinable until they end. Only one that is
 * detached when its function returns waits for another, so pthread_join() needs
 * no help. POSIX allows its ID to be used again from then on. */
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <threads.h>
#include <uthash.h>
#include <utlist.h>

#include "base/owned.h"
#include "hosts/cluster/sockets.h"

enum { IDLE_MAX = 256 };

struct thread {
    pthread_t id;
    UT_hash_handle hh;
    struct thread *next; /* among the idle */
    sem_t wanted;
    void *(*body)(void *), *argument;
    bool is_detached;
};

static pthread_mutex_t mu = PTHREAD_MUTEX_INITIALIZER;
static struct thread *threads, *idle;
static int idle_count;
static atomic_bool has_local_data;

#define LIBC(name) ((typeof(&(name)))dlsym(RTLD_NEXT, #name))
static typeof(pthread_create) *libc_create;
static typeof(pthread_detach) *libc_detach;

[[gnu::constructor]] static void find_libc(void)
{
    libc_create = LIBC(pthread_create);
    libc_detach = LIBC(pthread_detach);
    LAB_ASSERT(libc_create && libc_detach);
}

/* ---- Thread-local data must begin afresh, and be destroyed ---------------*/

void threads_stop_reuse(void)
{
    has_local_data = true;
}

int pthread_key_create(pthread_key_t *key, void (*destructor)(void *))
{
    threads_stop_reuse();
    return LIBC(pthread_key_create)(key, destructor);
}

int tss_create(tss_t *key, tss_dtor_t destructor)
{
    threads_stop_reuse();
    return LIBC(tss_create)(key, destructor);
}

/* ---- Threads -------------------------------------------------------------*/

/* False: this thread is to end. */
static bool becomes_idle(struct thread *self)
{
    pthread_mutex_lock(&mu);
    bool stays = self->is_detached && !has_local_data && idle_count < IDLE_MAX;
    if (stays) {
        LL_PREPEND(idle, self);
        idle_count++;
    }
    pthread_mutex_unlock(&mu);
    return stays;
}

static void forget(void *argument)
{
    OWNED struct thread *self = argument;
    pthread_mutex_lock(&mu);
    HASH_DELETE(hh, threads, self);
    pthread_mutex_unlock(&mu);
    if (self->is_detached) {
        libc_detach(self->id);
    }
    sem_destroy(&self->wanted);
}

static void *run(void *argument)
{
    struct thread *self = argument;
    void *result;
    pthread_cleanup_push(forget, self); /* for pthread_exit() */
    do {
        thread_await(&self->wanted);
        result = self->body(self->argument);
    } while (becomes_idle(self));
    pthread_cleanup_pop(true);
    return result;
}

int pthread_create(pthread_t *id, const pthread_attr_t *attributes,
                   void *(*body)(void *), void *argument)
{
    if (attributes || has_local_data) {
        return libc_create(id, attributes, body, argument);
    }
    pthread_mutex_lock(&mu);
    struct thread *thread = idle;
    if (thread) {
        idle = thread->next;
        idle_count--;
    } else {
        pthread_mutex_unlock(&mu);
        thread = lab_xcalloc(1, sizeof(*thread));
        sem_init(&thread->wanted, 0, 0);
        int error = libc_create(&thread->id, NULL, run, thread);
        if (error != 0) {
            free(thread);
            return error;
        }
        pthread_mutex_lock(&mu);
        HASH_ADD(hh, threads, id, sizeof(thread->id), thread);
    }
    thread->body = body;
    thread->argument = argument;
    thread->is_detached = false;
    *id = thread->id;
    pthread_mutex_unlock(&mu);
    sem_post(&thread->wanted);
    return 0;
}

int pthread_detach(pthread_t id)
{
    struct thread *thread;
    pthread_mutex_lock(&mu);
    HASH_FIND(hh, threads, &id, sizeof(id), thread);
    int error = !thread ? libc_detach(id) : thread->is_detached ? EINVAL : 0;
    if (thread) {
        thread->is_detached = true;
    }
    pthread_mutex_unlock(&mu);
    return error;
}
