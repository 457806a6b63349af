/* polling.h - makes threads that poll cheap to simulate.
 * Layer: sim, internal. One OS thread. See docs/determinism.md, "Polling".
 *
 * These functions do nothing for the tester's threads. They act through act.h,
 * so a judge replays their effect without calling them. `caller` is the return
 * address in the code under test. */
#ifndef SIM_POLLING_H
#define SIM_POLLING_H

#include "sim/clock.h"
#include "sim/sched.h"

/* Forget the loops of the previous run. */
void polling_begin(void);

/* No loop is examined before this many rounds without a wait. */
#define POLLING_ROUNDS 16

/* Used by polling_round(). */
void polling_examine(const void *caller);

/* The current thread has done what may end a round of a polling loop: it has
 * unlocked, yielded or failed to take a lock. May block. */
static inline void polling_round(const void *caller)
{
    struct thread *me = sched.current;
    /* A trial ends before its last skip, or other threads would begin theirs.
     */
    uint32_t spare = me->polling.trials > 0 ? POLLING_ROUNDS : 0;
    if (me->held_count == 0 && me->polling.skips <= spare &&
        ++me->polling.rounds >= POLLING_ROUNDS && me->node) {
        polling_examine(caller);
    }
}

/* The current thread has read a clock, or is about to wait for a time of one.
 */
static inline void polling_sees_time(void)
{
    struct polling *polling = &sched.current->polling;
    polling->sees_time |= polling->sleeps > 0;
}

/* The current thread wants to sleep for this long. Returns true if the sleep
 * belongs to a polling loop and has been dealt with. May block. */
bool polling_sleep(sim_ns duration, const void *caller);

/* The same before a wait on a condition variable, whose deadline lies ahead.
 * Returns true if the wait should time out at once. Otherwise wait with
 * act_wait_briefly() until *deadline, which may have been put off, and call
 * polling_woken() if the wait ends before that. Neither function blocks. */
bool polling_timed_wait(struct deadline *deadline, const void *caller);
void polling_woken(struct deadline deadline);

#endif
