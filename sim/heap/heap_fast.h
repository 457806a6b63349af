/* heap_fast.h - allocates and frees the blocks of servers' heaps, inline: a
 * Raft does so for each message. Layer: sim/heap, internal to heap_*.[ch]. See
 * heap_blocks.h. */
#ifndef SIM_HEAP_HEAP_FAST_H
#define SIM_HEAP_HEAP_FAST_H

#include <string.h>

#include "sim/heap/heap_spans.h"
#include "sim/image/libc_range.h"

enum {
    HEAP_STEP = 32,    /* content begins and ends at a multiple of this, */
    HEAP_FINE = 1024,  /* up to which each has a class; then each doubling: what
                          a large block does not use is never touched */
    HEAP_FILLED = 512, /* this many bytes of a freed block are overwritten */
    HEAP_FRAME = 65536, /* most bytes in a frame of the program */
};

extern const char *heap_lent; /* sim_lend() */

/* Find the return address in the code under test: behind all functions of the
 * program, which keep frame pointers. 0: a thread of the framework asks. */
static inline __attribute__((always_inline)) uintptr_t heap_caller(void)
{
    uintptr_t base = libc_range.program_base;
    uintptr_t size = libc_range.program_size;
    const uintptr_t *frame = __builtin_frame_address(0);
    while (frame[1] - base < size) {
        const uintptr_t *next = (const uintptr_t *)frame[0];
        /* The last frame has none. A library that is linked into a program may
         * keep anything in that register. */
        if ((uintptr_t)next - (uintptr_t)frame > HEAP_FRAME) {
            return 0;
        }
        frame = next;
    }
    return frame[1];
}

/* ---- Content, guard, pattern ---------------------------------------------*/

typedef uint64_t heap_pair __attribute__((vector_size(16), may_alias));

/* The end of what is overwritten in a freed block: all, in steps, but for large
 * ones. */
static inline const char *heap_filled_end(const struct heap_block *block)
{
    uint32_t size = block->size;
    return block->content + (size < HEAP_FILLED ? size : HEAP_FILLED);
}

static inline void heap_set_pattern(struct heap_block *block)
{
    uint64_t pattern = heap_pattern(block);
    heap_pair value = {pattern, pattern};
    const char *end = heap_filled_end(block);
    for (char *at = block->content; at < end; at += HEAP_STEP) {
        ((heap_pair *)at)[0] = value;
        ((heap_pair *)at)[1] = value;
    }
}

static inline bool heap_has_pattern(const struct heap_block *block)
{
    uint64_t pattern = heap_pattern(block);
    /* All are equal if no bit is in some only: two instructions for each. */
    heap_pair any = {pattern, pattern}, all = any;
    const char *end = heap_filled_end(block);
    for (const char *at = block->content; at < end; at += HEAP_STEP) {
        const heap_pair *both = (const heap_pair *)at;
        any = any | both[0] | both[1];
        all = all & both[0] & both[1];
    }
    any ^= all;
    return (any[0] | any[1]) == 0;
}

static inline void heap_set_guard(struct heap_block *block)
{
    memcpy(block->content + block->size, &heap_region.guard, HEAP_GUARD);
}

static inline bool heap_has_guard(const struct heap_block *block)
{
    uint64_t guard;
    memcpy(&guard, block->content + block->size, HEAP_GUARD);
    return guard == heap_region.guard;
}

/* Once for each slot: it stays while blocks come and go. */
static inline void heap_set_front(struct heap_block *block)
{
    heap_pair *front = (heap_pair *)(void *)(block->content - HEAP_FRONT);
    front[0] = front[1] = (heap_pair){heap_region.guard, heap_region.guard};
}

static inline bool heap_has_front(const struct heap_block *block)
{
    const heap_pair *front = (const void *)(block->content - HEAP_FRONT);
    heap_pair guard = {heap_region.guard, heap_region.guard};
    heap_pair wrong = (front[0] ^ guard) | (front[1] ^ guard);
    return (wrong[0] | wrong[1]) == 0;
}

/* ---- Allocate and free ---------------------------------------------------*/

static inline __attribute__((always_inline)) void *
heap_hand_out(struct heap_block *block, size_t size)
{
    block->padding = 0;
    block->allocated = heap_lent ? HEAP_LENT : heap_caller();
    block->size = (uint32_t)size;
    block->state = BLOCK_LIVING;
    heap_set_guard(block);
    return block->content;
}

/* Use the block of the class that was freed longest ago. NULL: there is none,
 * or somebody has written to it. */
static inline __attribute__((always_inline)) void *
heap_reuse(struct heap_class *class, size_t size)
{
    struct heap_block *block = class->first;
    if (class->ready <= 0 || !heap_has_pattern(block)) {
        return NULL;
    }
    class->first = block->next;
    class->ready--;
    /* The next one has waited so long that no cache holds it. */
    __builtin_prefetch(class->first->content);
    __builtin_prefetch(class->first->next);
    return heap_hand_out(block, size);
}

/* NULL: try heap_allocate(). */
static inline __attribute__((always_inline)) void *
heap_allocate_fast(struct heap *heap, size_t size)
{
    if (size > HEAP_FINE - HEAP_FRONT - HEAP_GUARD) {
        return NULL;
    }
    size_t number =
        (size + HEAP_FRONT + HEAP_GUARD + HEAP_STEP - 1) / HEAP_STEP;
    return heap_reuse(&heap->classes[number], size);
}

/* The living block that was handed out as this address; NULL: none. */
static inline struct heap_block *heap_block_of(const void *address)
{
    struct heap_block *block = heap_block_at(address);
    return block && block->state == BLOCK_LIVING &&
                   block->content + block->padding == address
               ? block
               : NULL;
}

/* False: nothing is done, and heap_free() knows why. */
static inline __attribute__((always_inline)) bool heap_free_fast(void *content)
{
    struct heap_block *block = heap_block_of(content);
    if (!block || !heap_has_guard(block) || !heap_has_front(block)) {
        return false;
    }
    struct heap_class *class = heap_span_of(content)->class;
    block->state = heap_lent ? BLOCK_TAKEN_BACK : BLOCK_FREED;
    block->freed = heap_lent ? (uintptr_t)heap_lent : heap_caller();
    heap_set_pattern(block);
    *class->end = block;
    class->end = &block->next;
    class->ready++;
    return true;
}

#endif
