/* fence.c - blocks between inaccessible pages.
 * Layer: sim/heap. See fence.h. Each block has a slot of addresses that is
 * never used again. */
#include "sim/heap/fence.h"

#include "sim/sanitizer.h"

struct fence_region fence_region;

#if defined(SIM_ADDRESS_SANITIZER) || defined(SIM_THREAD_SANITIZER)

bool sim_can_fence(void)
{
    return false;
}

void sim_fence_heaps(enum sim_fence)
{
}

bool fence_explains(const void *, char *, size_t)
{
    return false;
}

#else

#include <sys/mman.h>
#include <unistd.h>

#include "sim/heap/heap_fast.h"
#include "sim/heap/heap_report.h"
#include "sim/sched.h"

enum {
    GAP = 65536, /* on each side of a slot; the largest page size */
    ROOM = 2 * GAP,
    SLOT = GAP + ROOM + GAP,
    SLOTS = 20000, /* a living block takes two of Linux's 65,530 mappings */
    GRAIN = 8,
    SMALL = 32,
};

static const int mapping = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE;

static struct {
    enum sim_fence side;
    struct heap_block *blocks; /* by slot */
    size_t used;
} fences;

bool sim_can_fence(void)
{
    return true;
}

void sim_fence_heaps(enum sim_fence side)
{
    size_t bytes = (size_t)SLOTS * SLOT;
    void *low = mmap(NULL, bytes + GAP, PROT_NONE, mapping, -1, 0);
    if (low != MAP_FAILED) {
        fences.side = side;
        fences.blocks = sim_framework_alloc(SLOTS * sizeof(fences.blocks[0]));
        fence_region.base = ((uintptr_t)low + GAP - 1) / GAP * GAP;
        fence_region.bytes = bytes;
    }
}

static char *content_of(const struct heap_block *block)
{
    size_t slot = (size_t)(block - fences.blocks);
    char *room = (char *)fence_region.base + slot * SLOT + GAP;
    /* A small block holds nothing that must be aligned more than its size. */
    size_t grain = block->size < SMALL ? 1 : GRAIN;
    return fences.side == SIM_FENCED_BEFORE
               ? room
               : room + (ROOM - (size_t)block->size) / grain * grain;
}

/* The pages that the block touches. Returns the first. */
static void *pages_of(const struct heap_block *block, size_t *bytes)
{
    uintptr_t page = (uintptr_t)getpagesize();
    uintptr_t content = (uintptr_t)content_of(block);
    uintptr_t first = content / page * page;
    *bytes = (content + block->size + page - 1) / page * page - first;
    return (void *)first;
}

/* NULL: the slot of this address was never used. */
static struct heap_block *block_at(const void *address)
{
    size_t slot = ((uintptr_t)address - fence_region.base) / SLOT;
    return fence_owns(address) && slot < fences.used ? &fences.blocks[slot]
                                                     : NULL;
}

[[noreturn]] static void give_up(const char *reason)
{
    heap_use(NULL);
    sim_fail(SIM_MEMORY, "%s", reason);
}

void *fence_allocate(size_t size)
{
    if (size == 0 || size > ROOM) {
        return NULL;
    }
    if (fences.used == SLOTS) {
        heap_use(NULL);
        sim_fail_rule(SIM_MEMORY, SIM_FENCES_USED_UP, SIM_FENCES_USED_UP);
    }
    struct heap_block *block = &fences.blocks[fences.used++];
    *block = (struct heap_block){
        .allocated = heap_lent ? HEAP_LENT : heap_caller(),
        .size = (uint32_t)size,
        .state = BLOCK_LIVING,
    };
    size_t bytes;
    void *first = pages_of(block, &bytes);
    if (mprotect(first, bytes, PROT_READ | PROT_WRITE) != 0) {
        give_up("the system has no more pages");
    }
    return content_of(block);
}

/* A run without fences reports a bad free() in more detail. */
static struct heap_block *living_block(const void *content)
{
    struct heap_block *block = block_at(content);
    if (!block || block->state != BLOCK_LIVING ||
        content != content_of(block)) {
        give_up("this is no living block");
    }
    return block;
}

void fence_free(void *content)
{
    struct heap_block *block = living_block(content);
    size_t bytes;
    void *first = pages_of(block, &bytes);
    /* A new mapping also returns the pages to the system. */
    if (mmap(first, bytes, PROT_NONE, mapping | MAP_FIXED, -1, 0) != first) {
        give_up("the system has no more mappings");
    }
    block->state = heap_lent ? BLOCK_TAKEN_BACK : BLOCK_FREED;
    block->freed = heap_lent ? (uintptr_t)heap_lent : heap_caller();
}

size_t fence_usable(const void *content)
{
    return living_block(content)->size;
}

size_t fence_block_size(const void *address)
{
    const struct heap_block *block = block_at(address);
    return block && block->state == BLOCK_LIVING && address == content_of(block)
               ? block->size
               : 0;
}

bool fence_explains(const void *address, char *what, size_t bytes)
{
    const struct heap_block *block = block_at(address);
    if (block) {
        heap_describe_access(block, (const char *)address - content_of(block),
                             what, bytes);
    }
    return block != NULL;
}

#endif
