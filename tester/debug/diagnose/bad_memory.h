/* bad_memory.h - looks for an access to freed memory or outside a block, and
 * for a use of uninitialized memory, by repeating a run with sim/heap/fence.h.
 * Layer: tester/debug/diagnose. Not on a fiber, and not thread-safe. */
#ifndef TESTER_DEBUG_DIAGNOSE_BAD_MEMORY_H
#define TESTER_DEBUG_DIAGNOSE_BAD_MEMORY_H

#include "tester/run/process/runner.h"

struct bad_memory {
    bool is_access; /* otherwise only the clause is set */
    sim_ns at;
    int server;
    char clause[1024]; /* when, by whom and where, and of which block */
    struct code_site place;
};

/* Waits for up to two processes in the cage. An access after the virtual time
 * `until` is ignored. False: nothing was found before the fences were used up,
 * or the run cannot be repeated with them. */
bool bad_memory_find(struct bad_memory *found, struct runner_job job,
                     sim_ns until);

#endif
