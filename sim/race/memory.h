/* memory.h - the last accesses to each byte, and the objects in memory.
 * Layer: sim, internal to race/. */
#ifndef SIM_RACE_MEMORY_H
#define SIM_RACE_MEMORY_H

#include "sim/race/bounds.h"
#include "sim/race/state.h"

/* The current thread accesses bytes [address, address + size), from code at
 * pc. Ends the run if that is a race. Nothing for a thread that is not
 * watched. May be a scheduling point. */
void race_access(const void *address, size_t size, enum race_kind kind,
                 const void *pc);

/* As race_observe(), for a read of the kind RACE_PASSED. */
void race_observe_passed(const void *at, size_t size, const void *pc);

/* As race_access(), for a write by a function of libc. */
static inline void race_fill(void *at, size_t size, const void *pc)
{
    race_check_global(at, size);
    race_access(at, size, RACE_WRITE, pc);
}

/* Return the record of an object, creating it at first use. */
struct race_sync *race_sync_of(struct race_thread *me, const void *object);

/* Forget what is known of a list of pages, and the pages. */
void race_pages_drop(struct race_page **list);

/* Forget all. */
void race_memory_clear(void);

#endif
