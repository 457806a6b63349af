/* futex.c - futexes. As in the kernel, they order no accesses to memory.
 * Layer: sim/calls. One OS thread. See sim/futex.h. */
#include "sim/futex.h"

#include <errno.h>
#include <linux/futex.h>

#include "sim/act.h"
#include "sim/calls/time.h"
#include "sim/threads.h"

static long refuse(int error)
{
    errno = error;
    return -1;
}

static long wait_at(uint32_t *word, uint32_t value, uint32_t bits,
                    struct deadline deadline)
{
    struct thread *me = sched.current;
    act_step_at(OBJECT_CONDITION, word);
    if (*word != value) {
        return refuse(EAGAIN);
    }
    if (clock_passed(deadline)) {
        return refuse(ETIMEDOUT);
    }
    me->futex = word;
    me->futex_bits = bits;
    sched_enqueue(&sched.futex_waiting);
    bool woken = act_wait(deadline, "a future, latch, semaphore or atomic");
    return woken ? 0 : refuse(ETIMEDOUT);
}

static long wake_at(const uint32_t *word, uint32_t most, uint32_t bits)
{
    uint32_t woken = 0;
    struct thread *next = threads_at(sched.futex_waiting.first);
    for (struct thread *at; (at = next) != NULL && woken < most;) {
        next = threads_at(at->next);
        if (at->futex == word && (at->futex_bits & bits)) {
            act_wake(at);
            woken++;
        }
    }
    act_step();
    return woken;
}

long futex_call(uint32_t *word, int operation, uint32_t value,
                const struct timespec *time, uint32_t bits)
{
    struct deadline deadline = CLOCK_NEVER;
    clockid_t clock =
        operation & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
    switch (operation & FUTEX_CMD_MASK) {
    case FUTEX_WAIT: /* its time is relative */
        if (time && !timespec_valid(time)) {
            return refuse(EINVAL);
        }
        if (time && timespec_ns(time) < SIM_FOREVER - clock_now()) {
            deadline.at = clock_now() + timespec_ns(time);
        }
        return wait_at(word, value, FUTEX_BITSET_MATCH_ANY, deadline);
    case FUTEX_WAIT_BITSET:
        if (!bits || (time && clock_deadline(clock, time, &deadline) != 0)) {
            return refuse(EINVAL);
        }
        return wait_at(word, value, bits, deadline);
    case FUTEX_WAKE:
        return wake_at(word, value, FUTEX_BITSET_MATCH_ANY);
    case FUTEX_WAKE_BITSET:
        return bits ? wake_at(word, value, bits) : refuse(EINVAL);
    }
    sim_fail(SIM_MISUSE,
             "thread %s calls futex operation %d, but only waiting and waking "
             "are simulated",
             sim_thread_name(), operation & FUTEX_CMD_MASK);
}
