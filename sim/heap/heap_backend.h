/* heap_backend.h - the allocator behind calls/malloc.c: that of heap_blocks.c
 * for servers, arena.c for the framework; or the address sanitizer's malloc
 * with a record of each block's heap.
 * Layer: sim/heap, internal. heap NULL is the framework's. NULL on failure. */
#ifndef SIM_HEAP_HEAP_BACKEND_H
#define SIM_HEAP_HEAP_BACKEND_H

#include <stdbool.h>
#include <stddef.h>
#include <string.h>

#include "sim/sanitizer.h"

#ifdef SIM_ADDRESS_SANITIZER

/* heap_asan.c */
void *backend_malloc(void *heap, size_t size);
void *backend_calloc(void *heap, size_t count, size_t size);
void *backend_realloc(void *heap, void *old, size_t size);
void *backend_aligned(void *heap, size_t alignment, size_t size);
void backend_free(void *block);
size_t backend_usable(void *block);

static inline void *backend_malloc_fast(void *heap, size_t size)
{
    (void)heap, (void)size;
    return NULL;
}
static inline bool backend_free_fast(void *block)
{
    (void)block;
    return false;
}

#else

#include "sim/heap/arena.h"
#include "sim/heap/fence.h"
#include "sim/heap/heap_fast.h"

/* For usual sizes on a server's thread. NULL, false: try the ones below. */
static inline __attribute__((always_inline)) void *
backend_malloc_fast(void *heap, size_t size)
{
    return heap ? heap_allocate_fast(heap, size) : NULL;
}
static inline __attribute__((always_inline)) bool backend_free_fast(void *block)
{
    return heap_free_fast(block);
}

static inline void *backend_malloc(void *heap, size_t size)
{
    return heap ? heap_allocate(heap, size) : arena_allocate(size);
}
static inline void *backend_calloc(void *heap, size_t count, size_t size)
{
    size_t bytes;
    if (__builtin_mul_overflow(count, size, &bytes)) {
        return NULL;
    }
    if (!heap) {
        return arena_allocate_zeroed(bytes);
    }
    void *block = heap_allocate(heap, bytes);
    return block ? memset(block, 0, bytes) : NULL;
}
static inline void *backend_realloc(void *heap, void *old, size_t size)
{
    return heap || heap_owns(old) || fence_owns(old)
               ? heap_resize(heap, old, size)
               : arena_resize(old, size);
}
static inline void *backend_aligned(void *heap, size_t alignment, size_t size)
{
    return heap ? heap_allocate_aligned(heap, alignment, size)
                : arena_allocate_aligned(alignment, size);
}
static inline void backend_free(void *block)
{
    if (heap_owns(block)) {
        heap_free(block);
    } else if (fence_owns(block)) {
        fence_free(block);
    } else if (heap_current && block) {
        heap_free_foreign(block);
    } else {
        arena_free(block);
    }
}
static inline size_t backend_usable(void *block)
{
    return heap_owns(block)    ? heap_usable(block)
           : fence_owns(block) ? fence_usable(block)
                               : arena_usable(block);
}

#endif

#endif
