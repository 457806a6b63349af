/* stall.h - threads and servers that stall while time passes for others.
 * Layer: sim, internal. One OS thread. Public face: node.h. */
#ifndef SIM_STALL_H
#define SIM_STALL_H

#include "sim/sched.h"

/* The bits of sched.stalls. Long stalls take the place of short ones. */
enum { STALLS_SHORT = 1, STALLS_LONG = 2 };

/* The current thread passes a scheduling point on behalf of a server: it may
 * stall here, or the whole server may. stall_pass() asks whether the run
 * has stalls. */
void stall_draw(struct sim_node *node);

/* Called where a thread starts, wakes up and takes a step. Without stalls it
 * costs a comparison. */
static inline void stall_pass(const struct thread *me)
{
    if (sched.stalls && me->node) {
        stall_draw(me->node);
    }
}

/* The current thread is about to sleep for so long: its whole server may lie
 * still meanwhile, which makes the sleep a mere yield. */
void stall_over_sleep(sim_ns duration);

#endif
