/* callers.h - whole stacks in place of return addresses, to explain C++.
 * Layer: sim, internal. One OS thread.
 *
 * In C++ the caller of malloc(), pthread_mutex_lock() or pthread_create() is
 * library code, so its address tells a student nothing. A run with
 * sim_options.callers unwinds the stack there, and keeps a mark for all of it.
 * That makes the run many times slower, and changes nothing else. */
#ifndef SIM_CALLERS_H
#define SIM_CALLERS_H

#include "sim/sim.h"

struct thread;

extern unsigned callers_wanted; /* as in sim_options */

/* Begin a run, whose result gets the origins of its threads. */
void callers_begin(unsigned wanted, struct sim_result *result);

/* A mark for the current thread's stack, or else the return address. */
uintptr_t callers_mark(uintptr_t return_address);

/* Replace the latest return address in this block of a heap by a mark. */
void callers_mark_block(void *content);

/* Name a new thread after the place that has created it, unless its function
 * has a name that a reader would know. */
void callers_name_thread(struct thread *thread);

/* Store the frames of a mark or of a return address, the innermost first.
 * Returns how many, from 1 to `most`. Async-signal-safe. */
uint32_t callers_frames(uintptr_t mark, struct sim_place *frames,
                        uint32_t most);

#endif
