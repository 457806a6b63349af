/* ready.h - which of the runnable threads runs next.
 * Layer: sim, internal. One OS thread. */
#ifndef SIM_READY_H
#define SIM_READY_H

#include "sim/sched.h"

/* Begin a run, whose seed and policy sched has. */
void ready_begin(void);

/* Make a thread ready: it runs in its turn by the policy of the run. If its
 * server is paused, it is paused, too. */
void ready_add(struct thread *thread);

/* Remove a ready thread; the caller sets its state. */
void ready_remove(struct thread *thread);

/* Remove and return the thread that runs next; NULL if none is ready. */
struct thread *ready_take(void);

/* Whose turn is it after a step of the running thread? Its own: nothing has
 * changed. Another's: that is removed, and the running one is ready in its
 * place. NULL: the caller must find out, by ready_add() and ready_take(). */
struct thread *ready_turn(struct thread *running);

/* Is a thread of this server ready? */
bool ready_has_thread_of(const struct sim_node *node);

/* Let others run before this thread (policies pct and surw). */
void ready_lower(struct thread *thread);

/* Remove all, between runs. */
void ready_clear(void);

/* Are hundreds of threads ready? The policies then give up detail for speed. */
bool ready_is_overloaded(void);

#endif
