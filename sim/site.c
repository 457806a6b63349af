/* site.c - places in the code under test, for a run's observers.
 * Layer: sim. See site.h. */
#include "sim/site.h"

#include <string.h>

#include "sim/backtrace.h"
#include "sim/fiber.h"
#include "sim/image/symbols.h"
#include "sim/threads.h"

void sim_site_here(struct sim_site *site)
{
    struct sim_stack stack = {.frame_count = 0};
    if (sched.current && sim_server() >= 0) {
        backtrace_take(sched.current, &stack);
    }
    *site = (struct sim_site){.frame_count = stack.frame_count};
    memcpy(site->frames, stack.frames, sizeof(site->frames));
}

void sim_site_of(struct sim_site *site, const void *function)
{
    *site = (struct sim_site){.frame_count = 1,
                              .frames = {symbols_place((uintptr_t)function)}};
}

const char *sim_argument_owner(void)
{
    const struct thread *me = sched.current;
    for (uint32_t i = 1; me && me->start && i < threads.count; i++) {
        struct thread *other = threads.at[i];
        if (other != me && other->state != THREAD_FREE &&
            other->state != THREAD_ENDED && other->stack &&
            (uintptr_t)me->argument - (uintptr_t)other->stack <
                FIBER_STACK_BYTES) {
            return threads_name(other);
        }
    }
    return NULL;
}
