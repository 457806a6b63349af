/* gap.h - holds a thread between an unlock and its next lock, call or save.
 * Layer: sim, internal. One OS thread. Public face: node.h. */
#ifndef SIM_GAP_H
#define SIM_GAP_H

#include "sim/node_internal.h"

/* A run begins: no thread has been held. */
void gap_begin(void);

/* Count a gap of the current thread, and wait there if the test asked for this
 * one. A replay calls this for each DOOR_GAP. */
__attribute__((cold)) void gap_reached(void);

/* The current thread is about to lock something, call another server, save,
 * read the saved snapshot, or deliver a message to the service. Outside of
 * sim_enter(). */
static inline void gap_pass(void)
{
    const struct thread *me = sched.current;
    if (me->node && me->node->hold.nth > 0 && me->unlocked &&
        me->held_count == 0) {
        gap_reached();
    }
}

/* The run has failed: add the place of the last hold to its result. */
void gap_explain(struct sim_result *result);

#endif
