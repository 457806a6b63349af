/* act.c - all that the code under test can do to the scheduler.
 * Layer: sim. One OS thread. See act.h. */
#include "sim/act.h"

#include "base/random.h"
#include "sim/probe.h"
#include "sim/sample.h"
#include "sim/stall.h"
#include "sim/threads.h"

/* ---- Doing and recording -------------------------------------------------*/

static __attribute__((noinline)) void note_pending(void)
{
    const struct pending *pending = &sched.current->pending;
    if (pending->object && door_act(DOOR_PENDING)) {
        door_number((uintptr_t)pending->object);
        door_number(2 * pending->kind + pending->reads);
    }
}

bool act_note_turn(enum door_act act)
{
    if (sample_on()) {
        note_pending();
    }
    return door_act(act);
}

static struct deadline pass_deadline(struct deadline deadline)
{
    deadline.at = door_number(deadline.at + 1) - 1; /* never: a single byte */
    deadline.wall = door_number(deadline.wall);
    return deadline;
}

void act_step_aside(void)
{
    if (!act_skips()) {
        act_turn(DOOR_STEP_ASIDE);
        sched_step_aside();
    }
}

void act_point(void)
{
    if (sched.current->polling.skips == 0) {
        act_turn(DOOR_POINT);
        sched_point();
    } else {
        sched.current->pending.object = NULL; /* as in act_skips() */
    }
}

void act_sleep(sim_ns duration)
{
    if (sched.stalls && act_turn(DOOR_SLEEP)) {
        door_number(duration);
    }
    stall_over_sleep(duration);
}

bool act_wait(struct deadline deadline, const char *what)
{
    if (act_turn(DOOR_WAIT)) {
        pass_deadline(deadline);
    }
    sched.current->unlocked = false;
    return clock_wait(deadline, what);
}

bool act_wait_briefly(struct deadline deadline, const char *what)
{
    struct polling polling = sched.current->polling;
    bool woken = act_wait(deadline, what);
    sched.current->polling = polling;
    return woken;
}

void act_pause(sim_ns duration)
{
    if (act_turn(DOOR_PAUSE)) {
        door_number(duration);
    }
    sched_wait(sched.now + duration, "what it polls for");
}

void act_join(struct thread *thread, struct deadline deadline)
{
    if (act_turn(DOOR_JOIN)) {
        door_number(thread->number);
        pass_deadline(deadline);
    }
    sched_enqueue(&thread->joiners);
    clock_wait(deadline, "another thread to end");
}

void act_wake(struct thread *thread)
{
    if (door_act(DOOR_WAKE)) {
        door_number(thread->number);
    }
    sched_wake(thread);
}

void act_wake_all(struct sim_queue *queue)
{
    while (queue->first) {
        act_wake(threads_at(queue->first));
    }
}

struct thread *act_create(void *(*start)(void *), void *argument)
{
    struct thread *me = sched.current;
    door_act(DOOR_CREATE);
    me->polling = (struct polling){0};
    /* Its random decisions depend on who created it and which child it is: not
     * on the threads of others, and not on its number. */
    uint64_t path = random_key(me->path, me->children++);
    struct thread *thread =
        sched_create(me->node, NULL, path, start, NULL, argument);
    thread->unlocked = true;
    probe_tell_spawn(thread->id);
    return thread;
}

void act_detach(struct thread *thread)
{
    if (door_act(DOOR_DETACH)) {
        door_number(thread->number);
    }
    thread->detached = true;
    if (thread->state == THREAD_ENDED) { /* else finish_switch() frees it */
        threads_forget(thread);
    }
}

void act_exit(void *result)
{
    door_act(DOOR_EXIT);
    sched_exit(result);
}

/* ---- Replaying -----------------------------------------------------------*/

/* Stands for all queues of the code under test. A puppet can wake only who is
 * in it: not one that waits for the network, for the disk or in a stall. That
 * may be a thread of another server, as all spin locks share a queue. */
static struct sim_queue puppets;

static void require(bool possible)
{
    if (!possible) {
        door_refuse("does to a thread what no server can do");
    }
}

static struct thread *named_thread(void)
{
    uint64_t number = door_number(0);
    require(number > 0 && number < threads.count);
    return threads_at((uint32_t)number);
}

static struct thread *joinable_thread(void)
{
    struct thread *thread = named_thread();
    require(thread->state != THREAD_FREE && !thread->detached && thread->node &&
            thread->node == sched.current->node);
    return thread;
}

static sim_ns pause_length(void)
{
    sim_ns duration = door_number(0);
    require(duration > 0 && duration <= SIM_SECOND);
    return duration;
}

/* Its acts follow in sched_exit(), with those of its destructors. */
static void *puppet(void *unused)
{
    return unused;
}

/* The complement of an address is none of this process. */
static void play_pending(struct pending *pending)
{
    pending->object = (const void *)~(uintptr_t)door_number(0);
    uint64_t use = door_number(0);
    pending->kind = (enum object_kind)(use / 2 % SIM_OBJECT_KINDS);
    pending->reads = use % 2;
}

void act_play(enum door_act act)
{
    struct thread *me = sched.current, *other;
    switch (act) {
    case DOOR_PENDING:
        play_pending(&me->pending);
        break;
    case DOOR_STEP:
        act_step();
        break;
    case DOOR_STEP_ASIDE:
        act_step_aside();
        break;
    case DOOR_POINT:
        require(sched.every_access);
        act_point();
        break;
    case DOOR_SLEEP:
        act_sleep(door_number(0));
        break;
    case DOOR_WAIT:
        sched_enqueue(&puppets);
        act_wait(pass_deadline(CLOCK_NEVER), "a lock, a signal or its time");
        break;
    case DOOR_PAUSE:
        act_pause(pause_length());
        break;
    case DOOR_JOIN:
        other = joinable_thread();
        require(other != me && other->state != THREAD_ENDED);
        act_join(other, pass_deadline(CLOCK_NEVER));
        break;
    case DOOR_WAKE:
        other = named_thread();
        require(other->queue == &puppets);
        act_wake(other);
        break;
    case DOOR_CREATE:
        require(me->node != NULL);
        act_create(puppet, NULL);
        break;
    case DOOR_DETACH:
        act_detach(joinable_thread());
        break;
    case DOOR_GAP:
        require(me->node && me->node->hold.nth > 0);
        gap_reached();
        break;
    default:
        LAB_ASSERT(act == DOOR_EXIT);
        require(me->node && !me->task);
        act_exit(NULL);
    }
}
