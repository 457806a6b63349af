/* heap_blocks.h - the blocks of a server's heap, each with what a check of it
 * needs.
 * Layer: sim/heap, internal to heap_*.c and race/. One OS thread. Not in builds
 * for the sanitizers, whose own checks serve.
 *
 *     region   all memory of servers, one range of addresses, in 64 KiB units
 *     span     some units of one heap, for blocks of one class of sizes
 *     slot     front guard, 32 bytes | content | guard, 8 bytes | slack
 *     block    the record of a slot
 *
 * The region holds no bookkeeping, and no pointer to any: blocks and spans lie
 * in the framework's heap. So whatever a server writes around its memory, or
 * reads there and frees, the lists stay whole.
 *
 * What is freed is filled with a pattern (large blocks: their beginning) and
 * waits, first in, first out, until enough others of its class have been freed,
 * too. When it is used again, the pattern shows whether somebody has written to
 * it.
 *
 * The pattern differs from block to block: a value that was read from freed
 * memory tells from which block. */
#ifndef SIM_HEAP_HEAP_BLOCKS_H
#define SIM_HEAP_HEAP_BLOCKS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "sim/heap/heap.h"

#define HEAP_UNIT_SHIFT 16
#define HEAP_UNITS      (UINT32_C(1) << 16) /* 4 GiB of addresses */
#define HEAP_CLASSES    54

enum { HEAP_FRONT = 32, HEAP_GUARD = 8 }; /* bytes around the content */

struct heap_block {
    char *content;
    union {
        size_t padding; /* LIVING: bytes of content skipped for alignment */
        struct heap_block *next; /* freed: the next of its class */
    };
    uintptr_t allocated; /* return address in the code under test; 0: the
                            framework has allocated it, or HEAP_LENT */
    uintptr_t freed;     /* likewise; TAKEN_BACK: until when it was lent, a
                            text; 0: not yet */
    uint32_t size;       /* of the content */
    uint32_t state;
};

enum { HEAP_LENT = 1 }; /* allocated between the calls of sim_lend() */

enum {
    BLOCK_LIVING = 1,
    BLOCK_FREED,
    BLOCK_TAKEN_BACK, /* freed by the framework, which lent it */
};

struct heap_span {
    struct heap *heap; /* NULL: free */
    struct heap_span *next;
    char *start;
    uint32_t units;
    uint32_t count; /* blocks that have been in use; 0 if it is free */
    uint32_t stride;
    uint64_t inverse; /* 2^64 / stride, rounded up */
    struct heap_block *blocks;
    struct heap_class *class;
};

/* Blocks of one class of sizes. */
struct heap_class {
    struct heap_block *first; /* freed, the one that waits longest */
    struct heap_block **end;  /* where the next one is linked */
    int32_t ready;            /* freed, less those that have to wait */
    uint32_t stride;          /* 0: none was allocated yet */
    uint32_t fresh_count;   /* slots of the latest span that were never used */
    struct heap_span *span; /* the latest */
};

struct heap {
    struct heap *next, *prev; /* of the run */
    int server;
    const char *name; /* of its node */
    struct heap_span *spans;
    struct heap_class classes[HEAP_CLASSES];
};

struct heap_region {
    uintptr_t base;
    size_t used; /* bytes from base on that can be accessed */
    uint64_t guard, pattern;
    struct heap *heaps; /* of servers that are up */
    struct heap_span *span_of[HEAP_UNITS];
};
extern struct heap_region heap_region;

/* Is this address in a server's heap? */
static inline bool heap_owns(const void *address)
{
    return (uintptr_t)address - heap_region.base < heap_region.used;
}

/* The span of an address that heap_owns(); NULL: it was never in one. */
static inline struct heap_span *heap_span_of(const void *address)
{
    return heap_region
        .span_of[((uintptr_t)address - heap_region.base) >> HEAP_UNIT_SHIFT];
}

/* The block whose slot has this address; NULL: none, or it was never in use. */
static inline struct heap_block *heap_block_at(const void *address)
{
    __extension__ typedef unsigned __int128 wide;
    const struct heap_span *span =
        heap_owns(address) ? heap_span_of(address) : NULL;
    if (!span) {
        return NULL;
    }
    /* This is offset / stride, exactly for 32 bits, and faster. */
    uint32_t offset = (uint32_t)((const char *)address - span->start);
    size_t index = (size_t)((wide)span->inverse * offset >> 64);
    return index < span->count ? &span->blocks[index] : NULL;
}

/* Does a living block have all of these bytes? */
static inline bool heap_holds(const void *address, size_t bytes)
{
    const struct heap_block *block = heap_block_at(address);
    if (!block || block->state != BLOCK_LIVING) {
        return false;
    }
    size_t from = (size_t)((const char *)address - block->content);
    return from <= block->size && bytes <= block->size - from;
}

/* What fills each 8 bytes of a block after it was freed. */
static inline uint64_t heap_pattern(const struct heap_block *block)
{
    uintptr_t slot = (uintptr_t)block->content - HEAP_FRONT;
    return heap_region.pattern + ((slot - heap_region.base) >> 4);
}

/* The block whose pattern this value is; NULL: none. */
static inline const struct heap_block *heap_block_of_pattern(uint64_t value)
{
    uint64_t offset = ((value - heap_region.pattern) & UINT32_MAX) << 4;
    if ((value ^ heap_region.pattern) >> 32 != 0) {
        return NULL;
    }
    const struct heap_block *block =
        heap_block_at((const void *)(heap_region.base + offset));
    return block && heap_pattern(block) == value ? block : NULL;
}

/* ---- For heap_backend.h --------------------------------------------------*/

/* NULL if there is no memory. heap may be NULL in heap_resize(): the new block
 * is then the framework's. */
void *heap_allocate(struct heap *heap, size_t size);
void *heap_allocate_aligned(struct heap *heap, size_t alignment, size_t size);
void *heap_resize(struct heap *heap, void *old, size_t size);
void heap_free(void *content);
/* On a server's thread: it must be a block of the framework's heap. */
void heap_free_foreign(void *block);
size_t heap_usable(void *content);

#endif
