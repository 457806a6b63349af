/* fence.h - gives each block of the servers' heaps its own pages, so that the
 * processor stops an access after free() or outside the block.
 * Layer: sim/heap. In simulated runs without a sanitizer or the race detector.
 * Not thread-safe; nothing waits.
 *
 * The usual heap notices only writes, and those only later. A fenced block
 * costs two system calls, so fences serve to explain a failure, not to find
 * one. */
#ifndef SIM_HEAP_FENCE_H
#define SIM_HEAP_FENCE_H

#include <stddef.h>
#include <stdint.h>

/* A block is smaller than its page, so it can touch only one fence. */
enum sim_fence { SIM_FENCED_AFTER, SIM_FENCED_BEFORE };

/* The rules of a run that touches a fence, and of one that needs too many. */
#define SIM_FENCE_RULE     "fence"
#define SIM_FENCES_USED_UP "all fences are used up"

/* False in builds for the sanitizers. */
bool sim_can_fence(void);

/* Call it once per process, before the run. A forbidden access then ends the
 * run with SIM_HEAP and SIM_FENCE_RULE. The run ends with SIM_MEMORY when the
 * fences are used up, and has none if the system lacks addresses for them. */
void sim_fence_heaps(enum sim_fence side);

/* ---- For the heap, inside sim/ -------------------------------------------*/

struct fence_region {
    uintptr_t base;
    size_t bytes; /* 0: there are no fences */
};
extern struct fence_region fence_region;

static inline bool fence_owns(const void *address)
{
    return (uintptr_t)address - fence_region.base < fence_region.bytes;
}

/* NULL: use the usual heap. */
void *fence_allocate(size_t size);

/* These take what fence_allocate() has returned, and end the run otherwise. */
void fence_free(void *content);
size_t fence_usable(const void *content);

/* The size of the living block that begins at this address; 0: none does. */
size_t fence_block_size(const void *address);

/* Accessing this address was a segmentation fault. If a fence caused it, say
 * so, and note the places. Async-signal-safe. */
bool fence_explains(const void *address, char *what, size_t bytes);

#endif
