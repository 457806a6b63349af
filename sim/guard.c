/* guard.c - the guards of local static variables in C++.
 * Layer: sim. Itanium C++ ABI, "One-time Construction API". The linker options
 * of a C++ plug-in rename its calls to these. A thread that waits for an
 * initializer is then an ordinary waiting thread, and the race detector sees
 * the order. */
#include <pthread.h>

#include "sim/act.h"
#include "sim/race/race.h"
#include "sim/real/mode.h"

/* Compiled code reads the first byte. The other seven belong to the runtime. */
struct guard {
    uint8_t done, running;
};

int __wrap___cxa_guard_acquire(struct guard *guard);
void __wrap___cxa_guard_release(struct guard *guard);
void __wrap___cxa_guard_abort(struct guard *guard);

/* For real threads. */
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;

int __wrap___cxa_guard_acquire(struct guard *guard)
{
    if (real_on()) {
        pthread_mutex_lock(&mutex);
        while (guard->running) {
            pthread_cond_wait(&changed, &mutex);
        }
        bool is_mine = !guard->done;
        guard->running = is_mine;
        pthread_mutex_unlock(&mutex);
        return is_mine;
    }
    while (guard->running) {
        sched_enqueue(&sched.once_waiting);
        act_wait(CLOCK_NEVER, "the initializer of a static variable");
    }
    race_acquire(guard);
    guard->running = !guard->done;
    return guard->running;
}

static void leave(struct guard *guard, bool done)
{
    if (real_on()) {
        pthread_mutex_lock(&mutex);
        guard->running = false;
        __atomic_store_n(&guard->done, done, __ATOMIC_RELEASE);
        pthread_cond_broadcast(&changed);
        pthread_mutex_unlock(&mutex);
        return;
    }
    *guard = (struct guard){.done = done};
    race_release(guard);
    act_wake_all(&sched.once_waiting);
}

void __wrap___cxa_guard_release(struct guard *guard)
{
    leave(guard, true);
}

void __wrap___cxa_guard_abort(struct guard *guard)
{
    leave(guard, false);
}
