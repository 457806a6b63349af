/* stall.c - threads and servers that stall while time passes for others.
 * Layer: sim. One OS thread.
 *
 * A thread that can run does run at the same instant of virtual time. So a
 * mistake between two steps of a thread stays hidden if it needs a message to
 * arrive in between. On a real machine the thread loses its processor there, or
 * waits for a page.
 *
 * A stall begins at a step that a hash of seed, thread and number of the step
 * chooses. A short one lasts up to 10 ms, and then the server has none for 100
 * ms. Three stalls and the two rests between them take more than 200 ms,
 * whatever part of the first and the last one counts; so in any 200 ms a server
 * stalls for 20 ms at most. The network may hold up each message for longer
 * (labrpc_long_delays()): no Raft that bears it has a reason to fail.
 *
 * A long one lasts up to 2 s, longer than an election. It is a fault like a
 * partition: safety must hold, progress need not. */
#include "sim/stall.h"

#include "base/assert.h"
#include "base/random.h"
#include "sim/node_internal.h"
#include "sim/ready.h"
#include "sim/real/mode.h"

/* Separates these draws from the scheduler's own. */
#define STALL_KEY UINT64_C(0x35c9e0f47ab1d826)

struct strength {
    sim_ns most;    /* duration */
    sim_ns rest;    /* of the server afterwards: this, up to twice as much */
    uint64_t steps; /* then it stalls at one step in this many, */
    uint64_t
        starts; /* or start of a pthread: on a machine that takes longest */
};
static const struct strength short_stall = {10 * SIM_MS, 100 * SIM_MS, 16, 4};
static const struct strength long_stall = {2 * SIM_SECOND, SIM_SECOND, 128, 32};

/* One stall in this many is of the whole server. Each duration is as likely as
 * one twice as long, over this many doublings. One short sleep in this many is
 * a stall. */
enum { STALL_WHOLE = 4, STALL_DOUBLINGS = 6, STALL_SLEEPS = 2 };

static const struct sim_event_kind event_stall = {"stall",
                                                  {"node", "ns", "whole"}};
static const struct sim_event_kind event_long = {"long stalls", {"on"}};

static sim_stall_observer stall_observer;

void sim_observe_stalls(sim_stall_observer observer)
{
    stall_observer = observer;
}

static sim_ns draw_duration(uint64_t key, sim_ns most)
{
    LAB_ASSERT(most >> STALL_DOUBLINGS > 0);
    most >>= random_below(random_at(key, 1), STALL_DOUBLINGS);
    return most - random_below(random_at(key, 2), most / 2);
}

/* Steps are many and sleeps few: if both could stall from the same time on,
 * steps would get all stalls. */
static void plan_rest(struct sim_node *node, sim_ns duration,
                      const struct strength *how, uint64_t key)
{
    node->stall_rested = sched.now + duration + how->rest;
    node->stall_next =
        node->stall_rested + random_below(random_at(key, 4), how->rest);
}

/* The thread that begins a stall of the whole server also ends it. */
static void lie_still(struct sim_node *node, sim_ns duration, bool whole)
{
    sim_event(&event_stall, (uint64_t)node->index, duration, whole, 0);
    if (stall_observer) {
        stall_observer(node->index, duration, whole);
    }
    if (whole) {
        LAB_ASSERT(node->stalled_by == NULL && sched.current->node == node);
        node->stalled_by = sched.current;
        node_sort_threads(node);
    }
    node_count_running(node, duration);
    sched_enqueue(&sched.stalled);
    sched_wait(sched.now + duration, "the processor");
    if (whole) {
        node->stalled_by = NULL;
        node_sort_threads(node);
    }
}

static __attribute__((noinline)) void draw_stall(struct sim_node *node)
{
    struct thread *me = sched.current;
    const struct strength *how =
        sched.stalls & STALLS_LONG ? &long_stall : &short_stall;
    uint64_t key = random_at(me->path ^ STALL_KEY, me->steps);
    bool starts = me->start && me->steps == 0;
    if (random_below(key, starts ? how->starts : how->steps) != 0) {
        return;
    }
    sim_ns duration = draw_duration(key, how->most);
    bool whole = me->node && random_below(random_at(key, 3), STALL_WHOLE) == 0;
    plan_rest(node, duration, how, key);
    lie_still(node, duration, whole);
}

/* Mostly the server rests. That case is small enough to be inlined. */
void stall_draw(struct sim_node *node)
{
    LAB_ASSERT(!sched.inside);
    if (sched.now >= node->stall_next && !node->stalled_by) {
        draw_stall(node);
    }
}

/* In virtual time all that can run has run when a sleep ends, so a short sleep
 * "to let the other thread finish" always works. To end it early would break
 * POSIX, and every Raft that counts ticks: the others stall instead. */
void stall_over_sleep(sim_ns duration)
{
    struct thread *me = sched.current;
    struct sim_node *node = me->node;
    if (sched.stalls != STALLS_SHORT || !node || duration > short_stall.most ||
        sched.now < node->stall_rested || !ready_has_thread_of(node)) {
        return;
    }
    uint64_t key = random_at(me->path ^ STALL_KEY, me->steps);
    if (random_below(random_at(key, 5), STALL_SLEEPS) == 0) {
        plan_rest(node, duration, &short_stall, key);
        lie_still(node, duration, true);
    }
}

void sim_node_may_stall(struct sim_node *node)
{
    if (sched.stalls) {
        stall_draw(node);
    }
}

void sim_long_stalls(bool on)
{
    real_refuse("stalling servers");
    sim_event(&event_long, on, 0, 0, 0);
    if (on) {
        sched.stalls |= STALLS_LONG;
    } else {
        sched.stalls &= ~(unsigned)STALLS_LONG;
        sim_wake_all(&sched.stalled);
    }
}
