/* sample.c - the policies that look at what each thread touches next.
 * Layer: sim. One OS thread.
 *
 * Policy pos (Yuan, Yang and Gu, "Partial order aware concurrency sampling",
 * CAV 2018): the next step of each thread has a random priority, and the best
 * one is taken. Steps that race with it draw again: what held them back so far
 * does not count against them in the next race.
 *
 * Policy surw (Zhao, Wolff, Mathur and Roychoudhury, "Selectively uniform
 * concurrency testing", ASPLOS 2025) is pos with one restriction. The steps at
 * one kind of object are interesting. Who takes the next of them is drawn in
 * advance, in proportion to how many each thread has left by the counts of a
 * trial run; the others stop before theirs. With exact counts all orders of
 * these steps are equally likely. A thread that waits loses its turn, so the
 * policy holds up nothing but threads that could have run in either order.
 *
 * Under overload, both choose among the CANDIDATES threads that have been ready
 * longest, so that a step stays cheap where thousands are ready. */
#include "sim/sample.h"

#include "base/assert.h"
#include "base/random.h"
#include "sim/profile.h"
#include "sim/ready.h"
#include "sim/threads.h"

enum { CANDIDATES = 32 };

static struct sample {
    struct random_stream random;
    bool counts; /* this is a trial run */
    enum object_kind interesting;
    uint64_t turn; /* id of the thread of the next interesting step; 0: none */
} sample;

static uint64_t draw(void)
{
    return random_at(sample.random.key, sample.random.count++);
}

/* Step through the candidates: *seen begins at 0. NULL: there are no more. */
static struct thread *next_candidate(const struct thread *thread, int *seen)
{
    bool is_last = ++*seen == CANDIDATES && ready_is_overloaded();
    return is_last ? NULL : threads_at(thread->next);
}

void sample_begin(struct sim_profile *profile)
{
    sample = (struct sample){
        .random = {random_key_text(sched.key, "sample"), 0},
        .counts = profile && sched.policy == SIM_POS,
    };
    profile_begin(profile);
    if (sched.policy == SIM_SURW) {
        LAB_ASSERT(profile != NULL);
        sample.interesting = profile_draw_kind(draw());
    }
}

/* ---- Whose turn it is: surw ----------------------------------------------*/

static bool is_interesting(const struct thread *thread)
{
    return sched.policy == SIM_SURW && thread->pending.object &&
           thread->pending.kind == sample.interesting;
}

/* A thread may take more steps than it took in the trial run. */
static uint64_t weight_of(const struct thread *thread)
{
    return thread->left > 0 ? thread->left : is_interesting(thread);
}

static void draw_turn(const struct sim_queue *ready)
{
    const struct thread *holder =
        sample.turn ? threads_find(sample.turn) : NULL;
    if (holder && holder->state == THREAD_READY) {
        return;
    }
    uint64_t sum = 0;
    int seen = 0;
    sample.turn = 0;
    for (struct thread *t = threads_at(ready->first); t;
         t = next_candidate(t, &seen)) {
        uint64_t weight = weight_of(t);
        sum += weight;
        if (weight > 0 && random_below(draw(), sum) < weight) {
            sample.turn = t->id;
        }
    }
}

/* Until now the parent stood for its child: the child takes its share of the
 * steps, and of the chance to be next. */
static void inherit(struct thread *child, struct thread *parent)
{
    uint32_t share = child->left < parent->left ? child->left : parent->left;
    if (share > 0 && sample.turn == parent->id &&
        random_below(draw(), parent->left) < share) {
        sample.turn = child->id;
    }
    parent->left -= share;
}

void sample_yields(const struct thread *thread)
{
    if (sample.turn == thread->id) {
        sample.turn = 0;
    }
}

/* ---- Both policies -------------------------------------------------------*/

void sample_created(struct thread *thread)
{
    /* What is no pthread, such as a handler, is started from outside. */
    struct thread *parent = thread->start ? sched.current : NULL;
    thread->pending.object = NULL;
    thread->priority = draw();
    if (sample.counts) {
        profile_add(thread, parent);
    } else if (sched.policy == SIM_SURW) {
        thread->left = profile_steps(thread, sample.interesting);
        if (parent) {
            inherit(thread, parent);
        }
    }
}

struct thread *sample_choose(const struct sim_queue *ready)
{
    struct thread *best = NULL;
    int seen = 0;
    if (sched.policy == SIM_SURW) {
        draw_turn(ready);
    }
    for (struct thread *t = threads_at(ready->first); t;
         t = next_candidate(t, &seen)) {
        if ((!is_interesting(t) || t->id == sample.turn) &&
            (!best || t->priority < best->priority)) {
            best = t;
        }
    }
    /* If all are interesting, a ready thread has the turn. */
    best = best ? best : threads_find(sample.turn);
    LAB_ASSERT(best != NULL);
    return best;
}

void sample_taken(struct thread *thread, const struct sim_queue *others)
{
    struct pending *step = &thread->pending;
    thread->priority = draw();
    if (!step->object) {
        return;
    }
    if (sample.counts) {
        profile_count(thread, step->kind);
    } else if (is_interesting(thread)) {
        thread->left -= thread->left > 0;
        sample.turn = 0;
    }
    int seen = 0;
    for (struct thread *t = threads_at(others->first); t;
         t = next_candidate(t, &seen)) {
        if (t->pending.object == step->object &&
            !(t->pending.reads && step->reads)) {
            t->priority = draw();
        }
    }
    step->object = NULL;
}
