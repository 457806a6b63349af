/* heap_blocks.c - allocates and frees the blocks of servers' heaps.
 * Layer: sim/heap. See heap_blocks.h. */
#include "sim/heap/heap_blocks.h"

#include <string.h>
#include <sys/mman.h>

#include "base/assert.h"
#include "sim/heap/heap_backend.h"
#include "sim/heap/heap_report.h"

#ifndef SIM_ADDRESS_SANITIZER

/* A block counts bytes in 32 bits, and no run gets as much. */
#define SIZE_MOST (UINT32_C(1) << 30)

enum { FINE_CLASSES = HEAP_FINE / HEAP_STEP };

const char *heap_lent;

void sim_lend(const char *sentence)
{
    heap_lent = sentence;
}

/* ---- Allocate ------------------------------------------------------------*/

/* The class of blocks of this size with both guards. */
static inline unsigned class_of(size_t total)
{
    if (total <= HEAP_FINE) {
        return (unsigned)((total + HEAP_STEP - 1) / HEAP_STEP);
    }
    return FINE_CLASSES + 54 - (unsigned)__builtin_clzll(total - 1);
}

static size_t stride_of(unsigned number)
{
    LAB_ASSERT(number > 0 && number < HEAP_CLASSES);
    return number <= FINE_CLASSES
               ? (size_t)number * HEAP_STEP
               : (size_t)HEAP_FINE << (number - FINE_CLASSES);
}

/* Allocate in memory that no block was in. */
static void *allocate_fresh(struct heap *heap, unsigned number, size_t size)
{
    struct heap_class *class = &heap->classes[number];
    if (class->fresh_count == 0 &&
        !heap_span_add(heap, number, stride_of(number))) {
        return NULL;
    }
    struct heap_span *span = class->span;
    struct heap_block *block = &span->blocks[span->count];
    LAB_ASSERT(size + HEAP_FRONT + HEAP_GUARD <= class->stride);
    block->content =
        span->start + (size_t)span->count * span->stride + HEAP_FRONT;
    block->freed = 0;
    heap_set_front(block);
    class->fresh_count--;
    span->count++;
    return heap_hand_out(block, size);
}

static inline void *allocate_in_span(struct heap *heap, size_t size)
{
    if (size > SIZE_MOST) {
        return NULL;
    }
    unsigned number = class_of(size + HEAP_FRONT + HEAP_GUARD);
    struct heap_class *class = &heap->classes[number];
    if (class->ready <= 0) {
        return allocate_fresh(heap, number, size);
    }
    void *content = heap_reuse(class, size);
    if (!content) {
        heap_report_damage(class->first);
    }
    return content;
}

void *heap_allocate(struct heap *heap, size_t size)
{
    void *fenced = fence_region.bytes ? fence_allocate(size) : NULL;
    return fenced ? fenced : allocate_in_span(heap, size);
}

void *heap_allocate_aligned(struct heap *heap, size_t alignment, size_t size)
{
    if (alignment <= 16) {
        return allocate_in_span(heap, size);
    }
    LAB_ASSERT((alignment & (alignment - 1)) == 0);
    if (size > SIZE_MOST || alignment > SIZE_MOST) {
        return NULL;
    }
    char *content = allocate_in_span(heap, size + alignment);
    if (!content) {
        return NULL;
    }
    struct heap_block *block = heap_block_at(content);
    block->padding = -(uintptr_t)content & (alignment - 1);
    block->size = (uint32_t)(block->padding + size);
    heap_set_guard(block);
    return content + block->padding;
}

/* ---- Free ----------------------------------------------------------------*/

/* The block that is given back as this address. Ends the run if there is none,
 * or if one of its guards is damaged. */
static inline struct heap_block *returned(void *content, const char *does)
{
    struct heap_block *block = heap_block_of(content);
    if (!block || !heap_has_front(block)) {
        heap_check_all(); /* an overrun may be the cause */
    }
    if (!block) {
        heap_report_no_block(content, does);
    }
    if (!heap_has_guard(block)) {
        heap_report_damage(block);
    }
    return block;
}

void heap_free(void *content)
{
    LAB_ASSERT(heap_owns(content));
    returned(content, "frees");
    bool freed = heap_free_fast(content);
    LAB_ASSERT(freed);
}

void heap_free_foreign(void *block)
{
    LAB_ASSERT(!heap_owns(block));
    if (!arena_owns(block)) {
        heap_report_no_block(block, "frees");
    }
    arena_free(block);
}

size_t heap_usable(void *content)
{
    struct heap_block *block = heap_block_of(content);
    return block ? block->size - block->padding : 0;
}

/* ---- Resize --------------------------------------------------------------*/

/* Where a block has room it stays, unless most of it would be slack. */
static bool stays(struct heap *heap, const struct heap_block *block,
                  size_t size)
{
    const struct heap_span *span = heap_span_of(block->content);
    size_t room = span->stride - HEAP_FRONT - HEAP_GUARD;
    return span->heap == heap && block->padding == 0 && size <= room &&
           size >= room / 2;
}

/* An array that has outgrown a large block will not need one of that size soon:
 * give its pages back to the system, but for those with the pattern. */
static void shrink_freed(char *content, size_t size)
{
    /* The largest page size, so that freed memory reads alike on all machines.
     */
    enum { PAGE = 65536, LARGE = 3 * PAGE };
    if (size >= LARGE) {
        uintptr_t from = ((uintptr_t)content + HEAP_FILLED + PAGE - 1) / PAGE;
        uintptr_t to = ((uintptr_t)content + size) / PAGE;
        madvise((void *)(from * PAGE), (to - from) * PAGE, MADV_DONTNEED);
    }
}

void *heap_resize(struct heap *heap, void *old, size_t size)
{
    size_t former = 0;
    if (old && heap_owns(old)) {
        struct heap_block *block = returned(old, "resizes");
        if (stays(heap, block, size)) {
            block->size = (uint32_t)size;
            block->allocated = heap_caller();
            heap_set_guard(block);
            return old;
        }
        former = heap_usable(old);
    } else if (old) {
        if (!arena_owns(old) && !fence_owns(old)) {
            heap_report_no_block(old, "resizes");
        }
        former = backend_usable(old);
    }
    void *new = backend_malloc(heap, size);
    if (new &&old) {
        memcpy(new, old, former < size ? former : size);
        bool owned = heap_owns(old);
        backend_free(old);
        if (owned) {
            shrink_freed(old, former);
        }
    }
    return new;
}

#endif
