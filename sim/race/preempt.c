/* preempt.c - scheduling points between accesses.
 * Layer: sim; part of the race detector. */
#include "sim/race/preempt.h"

#include "base/assert.h"
#include "base/random.h"
#include "sim/act.h"

/* Separates these draws from the scheduler's own. */
#define PREEMPT_KEY UINT64_C(0x7d1f5e0c62a984b3)

void race_plan_preemption(struct race_thread *me)
{
    uint64_t draw =
        random_at(me->thread->path ^ PREEMPT_KEY, me->preemptions++);
    /* Uniform in 1 .. 2 * 64, so 64.5 on average, and never 0: the countdown
     * is decremented before it is compared. */
    me->countdown = 1 + (uint32_t)random_below(draw, 2 * RACE_EVERY_ACCESS);
}

void race_preempt(struct race_thread *me)
{
    LAB_ASSERT(me->countdown == 0);
    race_plan_preemption(me);
    if (!sched.inside && !race_only_memory) {
        act_step();
        me->thread->steps_waited++; /* a long computation is no busy wait */
    }
}

/* Time passes at the same accesses as without the option: at a microsecond for
 * each one, a Raft that copies its log would miss its heartbeats. */
void race_offer_switch(struct race_thread *me, const void *address, bool reads)
{
    if (sched.inside) {
        return;
    }
    me->thread->pending = (struct pending){address, OBJECT_MEMORY, reads};
    if (--me->countdown == 0) {
        race_preempt(me);
    } else {
        act_point();
    }
}
