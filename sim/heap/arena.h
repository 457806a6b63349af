/* arena.h - the framework's heap: everything that no server has allocated.
 * Layer: sim/heap, internal. Any thread. Builds for the sanitizers do not use
 * it.
 *
 * All blocks lie in one range of addresses, and all bookkeeping lies either in
 * that range or in global variables. A copy of both is therefore a complete
 * snapshot (pages.h), which no general allocator promises. */
#ifndef SIM_HEAP_ARENA_H
#define SIM_HEAP_ARENA_H

#include <stddef.h>

/* Blocks above this size have pages of their own. */
#define ARENA_SMALL_MOST ((size_t)128 << 10)

/* As malloc(), calloc(), aligned_alloc(), realloc(), free() and
 * malloc_usable_size(). A size of 0 yields a block, too. */
void *arena_allocate(size_t size);
void *arena_allocate_zeroed(size_t size);
void *arena_allocate_aligned(size_t alignment, size_t size);
void *arena_resize(void *old, size_t size);
void arena_free(void *block);
size_t arena_usable(const void *block);

bool arena_owns(const void *address);

/* The rest is for processes with one thread. */

/* The end of the memory that was ever handed out. Beyond it, all is zero. */
char *arena_top(void);

/* Cover the arena up to its top with page-aligned ranges, in ascending order.
 * `large`: the range is one allocated block above ARENA_SMALL_MOST. */
void arena_visit(void (*visit)(char *at, size_t size, bool large));

/* The bytes of all allocated blocks. It walks the free lists. */
size_t arena_allocated_bytes(void);

#endif
