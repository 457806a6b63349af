/* deadlock.h - cycles of threads that wait for each other.
 * Layer: sim, internal. One OS thread. */
#ifndef SIM_DEADLOCK_H
#define SIM_DEADLOCK_H

#include "sim/threads.h"

/* Used by deadlock_note_wait(). */
void deadlock_look(void);

/* The current thread begins to wait: end the run if this closes a cycle that
 * nothing in it can open, or if it leads to one. Mostly the awaited thread can
 * run, and there is nothing to check. */
static inline void deadlock_note_wait(const struct awaited *awaits)
{
    const struct thread *next =
        awaits->thread ? threads_find(*awaits->thread) : NULL;
    if (next &&
        (next->state == THREAD_WAITING || next->state == THREAD_ENDED)) {
        deadlock_look();
    }
}

/* The current thread ends although it holds a lock, which nobody can unlock any
 * more: end the run if another thread waits for it, and note it otherwise. */
void deadlock_left_locked(void);

/* Every thread waits, and there is no timer: end the run. */
_Noreturn void deadlock_of_all(void);

#endif
