/* act.h - all that the code under test can do to the scheduler.
 * Layer: sim, internal. One OS thread.
 *
 * calls/ and race/ use these in place of the functions of sched.h, so that each
 * passes the door (door.h). Mutexes, condition variables and the like are built
 * of them, and need not exist in a replay. */
#ifndef SIM_ACT_H
#define SIM_ACT_H

#include "sim/clock.h"
#include "sim/door.h"
#include "sim/gap.h"
#include "sim/sched.h"

/* For the definitions below: record an act at which other threads may run. */
bool act_note_turn(enum door_act act);

static inline bool act_turn(enum door_act act)
{
    return door_mode == DOOR_RECORDS && act_note_turn(act);
}

/* Is the next step left out, because the thread may be polling? */
static inline bool act_skips(void)
{
    struct polling *polling = &sched.current->polling;
    if (__builtin_expect(polling->skips == 0, true)) {
        return false;
    }
    polling->skips--;
    sched.skipped++;

    /* A later step of the framework would race on this object, and no judge
     * would have heard of it. */
    sched.current->pending.object = NULL;
    return true;
}

static inline void act_step(void)
{
    if (!act_skips()) {
        act_turn(DOOR_STEP);
        sched_step();
    }
}

/* The same, before the thread uses a lock or a condition variable. */
static inline void act_step_at(enum object_kind kind, const void *object)
{
    if (kind == OBJECT_LOCK) {
        gap_pass();
    }
    sched.current->pending = (struct pending){object, kind, false};
    act_step();
}

void act_step_aside(void);
void act_point(void);

/* The thread is about to sleep for so long: stall_over_sleep(). */
void act_sleep(sim_ns duration);

/* clock_wait(), in the queue that the thread has entered, if any. */
bool act_wait(struct deadline deadline, const char *what);

/* The same for a wait that a polling loop may contain, such as for a lock. */
bool act_wait_briefly(struct deadline deadline, const char *what);

/* Stop running for this much virtual time, whatever the server's clock does. */
void act_pause(sim_ns duration);

/* Wait until a thread ends, or for the deadline. */
void act_join(struct thread *thread, struct deadline deadline);

/* End act_wait() of a thread, or of all in a queue. */
void act_wake(struct thread *thread);
void act_wake_all(struct sim_queue *queue);

/* Create a joinable thread of the same server. */
struct thread *act_create(void *(*start)(void *), void *argument);

/* Free the record of a joinable thread: now if it has ended, else then. */
void act_detach(struct thread *thread);

/* End the current thread before its function returns. */
_Noreturn void act_exit(void *result);

/* In a replay: do one of these acts, if the current thread can. */
void act_play(enum door_act act);

#endif
