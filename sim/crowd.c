/* crowd.c - names the threads that have piled up on a server.
 * Layer: sim. See crowd.h.
 *
 * The caller of pthread_create() is often a helper or the C++ library, so only
 * a whole stack shows who starts a thread. Unwinding is slow. It is therefore
 * done for a sample of the threads, and only once a server has many. */
#include "sim/crowd.h"

#include <stdio.h>
#include <string.h>

#include "sim/backtrace.h"
#include "sim/fiber.h"
#include "sim/node_internal.h"
#include "sim/threads.h"

enum { CROWD_LEAST = 100, ORIGINS_MAX = 64 };

/* A thread's `origin` is its index here plus 1. */
static struct {
    struct sim_origin at[ORIGINS_MAX];
    uint32_t count;
} origins;

void crowd_begin(void)
{
    origins.count = 0;
}

/* A crowd may grow, or keep its size while new threads replace the old. */
static bool is_sampled(const struct thread *made)
{
    struct sim_node *node = made->node;
    if (!node || node->living < CROWD_LEAST / 2) {
        return false;
    }

    bool grows = node->living > node->most_living;
    node->most_living = grows ? node->living : node->most_living;
    return made->path % (grows ? 2 : 32) == 0;
}

void crowd_note_creation(struct thread *made)
{
    if (!is_sampled(made)) {
        return;
    }

    struct sim_stack stack;
    backtrace_take(sched.current, &stack);
    struct sim_origin origin = {.frame_count = stack.frame_count};
    memcpy(origin.frames, stack.frames,
           stack.frame_count * sizeof(stack.frames[0]));

    uint32_t i = 0;
    while (i < origins.count &&
           memcmp(&origins.at[i], &origin, sizeof(origin)) != 0) {
        i++;
    }
    if (i < ORIGINS_MAX && origin.frame_count > 0) {
        origins.at[i] = origin;
        origins.count += i == origins.count;
        made->origin = (uint8_t)(i + 1);
    }
}

/* The table is walked, since a signal may interrupt a change of a node's list.
 * NULL: this number is no living thread of a server. */
static struct thread *living(uint32_t number)
{
    struct thread *thread = threads.at[number];
    bool lives = thread->state != THREAD_FREE && thread->state != THREAD_ENDED;
    return lives && thread->node ? thread : NULL;
}

static const struct sim_node *fullest_node(void)
{
    const struct sim_node *fullest = NULL;
    for (uint32_t i = 1; i < threads.count; i++) {
        const struct thread *thread = living(i);
        if (thread && (!fullest || thread->node->living > fullest->living)) {
            fullest = thread->node;
        }
    }
    return fullest;
}

struct crowd {
    const char *name; /* "server8/pull_shard" */
    uint32_t count;
    uint32_t by_origin[1 + ORIGINS_MAX];
};

/* The threads of a node that have its most common name. */
static const struct crowd *largest_crowd(const struct sim_node *node)
{
    enum { NAMES_MAX = 32 };
    static struct crowd crowds[NAMES_MAX];
    struct crowd *largest = crowds;
    memset(crowds, 0, sizeof(crowds));

    for (uint32_t i = 1; i < threads.count; i++) {
        struct thread *thread = living(i);
        if (!thread || thread->node != node) {
            continue;
        }

        const char *name = threads_name(thread);
        struct crowd *crowd = crowds;
        while (crowd < crowds + NAMES_MAX && crowd->name &&
               strcmp(crowd->name, name) != 0) {
            crowd++;
        }
        if (crowd < crowds + NAMES_MAX) {
            crowd->name = name;
            crowd->count++;
            crowd->by_origin[thread->origin]++;
            largest = crowd->count > largest->count ? crowd : largest;
        }
    }
    return largest;
}

/* Handlers have no origin, because the network starts them. */
static void add_origin(struct sim_result *result, const struct crowd *crowd)
{
    uint32_t most = 1;
    for (uint32_t i = 2; i <= origins.count; i++) {
        most = crowd->by_origin[i] > crowd->by_origin[most] ? i : most;
    }
    if (crowd->by_origin[most] == 0 || result->site_count > 0) {
        return;
    }

    const struct sim_origin *origin = &origins.at[most - 1];
    struct sim_site *site = &result->sites[result->site_count++];
    *site = (struct sim_site){.does = "is started",
                              .frame_count = origin->frame_count,
                              .role = SIM_STARTED};
    snprintf(site->thread, sizeof(site->thread), "%s", crowd->name);
    memcpy(site->frames, origin->frames, sizeof(site->frames));
}

/* Where one thread has taken the time or the memory, its own place says more.
 */
static bool may_be_due_to_crowd(const struct sim_result *result,
                                enum sim_end end)
{
    if (end == SIM_LIVELOCK) {
        return strcmp(result->rule, SIM_LOOP_RULE) != 0 &&
               threads_busiest()->steps < sched.steps / CROWD_LEAST;
    }
    return end == SIM_CPU_LIMIT ||
           (end == SIM_MEMORY && threads.count >= FIBER_STACKS_MAX);
}

void crowd_explain(struct sim_result *result, enum sim_end end)
{
    if (!may_be_due_to_crowd(result, end)) {
        return;
    }

    const struct crowd *crowd = largest_crowd(fullest_node());
    if (crowd->count < CROWD_LEAST) {
        return;
    }

    size_t used = strlen(result->what);
    snprintf(result->what + used, sizeof(result->what) - used,
             "\n%u threads named %s have piled up", (unsigned)crowd->count,
             crowd->name);
    add_origin(result, crowd);
}
