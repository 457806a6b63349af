/* orders.c - warnings about the order of locks and the order of saves.
 * Layer: sim; part of the race detector.
 *
 * Neither ends the run. A third mutex may guard both orders of two locks, and
 * two saves may hold the same bytes. */
#include <stdio.h>

#include "sim/advice.h"
#include "sim/race/memory.h"
#include "sim/race/report.h"

/* ---- Locks ---------------------------------------------------------------*/

/* A mutex is known by a number, since another may get its address later. */
static struct race_nesting *nesting_of(struct race_thread *me,
                                       const void *mutex)
{
    struct race_nesting *nesting = &race_sync_of(me, mutex)->nesting;
    if (nesting->number == 0) {
        nesting->number = ++me->node->mutex_count;
    }
    return nesting;
}

void race_note_new_mutex(const void *mutex)
{
    struct race_thread *me = race_me();
    if (me) {
        race_sync_of(me, mutex)->nesting = (struct race_nesting){.number = 0};
    }
}

static bool was_under(const struct race_nesting *inner,
                      const struct race_nesting *outer)
{
    bool found = false;
    for (int i = 0; i < RACE_OUTER; i++) {
        found |= inner->outer[i] == outer->number;
    }
    return found;
}

void race_note_nesting(const void *mutex, const void *pc)
{
    struct race_thread *me = race_me();
    const struct thread *thread = sched.current;
    if (!me || thread->held_count > THREAD_HELD_SHOWN) {
        return; /* the list of its mutexes is incomplete */
    }
    struct race_nesting *next = nesting_of(me, mutex);
    for (uint32_t i = 0; i < thread->held_count; i++) {
        struct race_nesting *held = nesting_of(me, thread->held[i].mutex);
        if (held != next && was_under(held, next)) {
            advice_warn("lock order",
                        "locked two mutexes that were locked in the opposite "
                        "order before",
                        pc, NULL);
        }
        if (held != next && !was_under(next, held)) {
            next->outer[next->outer_count++ % RACE_OUTER] = held->number;
        }
    }
}

/* ---- Saves ---------------------------------------------------------------*/

void race_note_save(const void *persister, const void *pc)
{
    struct race_thread *me = race_me();
    if (!me) {
        return;
    }
    struct race_save *last = &me->node->save;
    if (last->persister == persister && !race_is_before(me, last->word)) {
        struct sim_site other;
        char what[128];
        race_describe(me->node, last->word,
                      (struct race_place){last->pc, last->context}, &other);
        snprintf(what, sizeof(what),
                 "saved, and nothing orders that after a save by %s",
                 other.thread);
        advice_warn("unordered saves", what, pc, &other);
    }
    *last = (struct race_save){
        persister, pc, me->context,
        RACE_WORD(me->clock.at[me->slot], me->slot, 1, RACE_WRITE)};
}
