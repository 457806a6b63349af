/* advice.h - notes on threads that wait with a mutex held.
 * Layer: sim, internal. */
#ifndef SIM_ADVICE_H
#define SIM_ADVICE_H

#include "sim/sched.h"

/* Notes go into this result from now on. */
void advice_begin(struct sim_result *result);

/* The current thread, of a server, holds a mutex and does this, by which it
 * breaks a rule (static text). Noted once for each rule and place where the
 * mutex was taken. */
void advice_note(const char *rule, const char *what);

/* The current thread, of a server, has done this at pc, a return address. It is
 * noted once for each rule (static text) and place. `earlier` may be NULL, or
 * is another deed that `what` mentions. The second function tells whether the
 * first would do nothing. */
void advice_warn(const char *rule, const char *what, const void *pc,
                 const struct sim_site *earlier);
bool advice_has_warned(const char *rule, const void *pc);

/* The current thread is about to wait for a mutex, which this thread holds. */
void advice_mutex_awaited(const void *mutex, uint64_t owner);

/* Used by advice_note_wait(). */
__attribute__((cold)) void advice_do_note_wait(const char *what);

/* The current thread is about to wait for `what`. If it is a server's and holds
 * a mutex, which others may then wait for as long, this is noted. */
static inline void advice_note_wait(const char *what)
{
    if (sched.current->held_count > 0 && sched.current->node) {
        advice_do_note_wait(what);
    }
}

#endif
