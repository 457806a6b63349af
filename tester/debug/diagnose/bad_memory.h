/* bad_memory.h - looks for an access to freed memory or outside a block, and
 * for a use of uninitialized memory, by repeating a run with sim/heap/fence.h.
 * Layer: tester/debug/diagnose. Not on a fiber, and not thread-safe. */
#ifndef TESTER_DEBUG_DIAGNOSE_BAD_MEMORY_H
#define TESTER_DEBUG_DIAGNOSE_BAD_MEMORY_H

#include "base/text.h"
#include "sim/heap/fence.h"
#include "tester/run/process/runner.h"

struct bad_memory {
    bool has_access;       /* to a freed block, or outside of one, */
    sim_ns at;             /* at this time */
    char rule[64];         /* which breaks this one of rules.h */
    bool is_erratic;       /* the run depends on addresses or on fresh memory */
    struct code_site site; /* of the access */

    /* How to repeat an access that a fence has caught, and how that run ends.
     */
    enum sim_fence side;
    uint8_t fill;
    uint64_t hash, steps;
};

/* Add a line about the first finding, which may or may not have caused the
 * failure. It adds nothing if the fences are used up first, or if the run
 * cannot be repeated with them. Waits for two processes in the cage, and for
 * two more if those differ. */
struct bad_memory bad_memory_find(struct text *text, struct runner_job job);

/* Write a line about the first memory error that the race detector sees in a
 * job with instrumented plug-ins, unless the first run has ended with just that
 * one. Otherwise it leaves the text alone. Waits for one process in the cage.
 */
struct bad_memory bad_memory_watch(struct text *text, struct runner_job job,
                                   uint64_t first_hash, const char *first_rule);

#endif
