/* arena.c - the framework's heap.
 * Layer: sim/heap. See arena.h.
 *
 * The range is divided into units of 64 KiB, a multiple of every page size. A
 * run of units is either cut into small blocks of one size class, which it then
 * keeps, or holds one large block after a header, or is free. Free runs are
 * merged, and reused in address order. */
#include "sim/heap/arena.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/single_threaded.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/assert.h"

#define UNIT          ((size_t)64 << 10)
#define RESERVED_MOST ((size_t)64 << 30)
/* A run needs no more, so no rewind forgets a later reservation. */
#define RESERVED_FIRST ((size_t)1 << 30)
/* Kept accessible above the top, so that a run whose servers have used up the
 * memory limit can still write its verdict. */
#define HEADROOM ((size_t)8 << 20)
/* A freed block of this size returns its pages to the system. */
#define RETURNED_LEAST ((size_t)4 << 20)

enum {
    STEP = 16, /* between the first classes; then there are four per doubling */
    STEPS = 8,
    CLASSES = 49,
    LARGE = CLASSES, /* in kind[]: a large block starts in this unit */
    HEADER = 64,
};

/* At the start of a free run, and of the run of a large block. */
struct run {
    size_t size;
    struct run *next; /* free run */
};

struct size_class {
    void *free;
    char *fresh; /* where the next new block is cut */
    uint32_t fresh_bytes;
    bool fresh_is_zero;
};

static struct {
    char *base;
    size_t top, opened, reserved; /* in bytes from the base */
    size_t cut; /* bytes of large blocks, and of small ones ever handed out */
    struct run *free;
    struct size_class classes[CLASSES];
    uint8_t kind[RESERVED_MOST / UNIT]; /* a class, LARGE, or 0 */
} arena;

static size_t round_up(size_t size, size_t step)
{
    return (size + step - 1) & ~(step - 1);
}

/* ---- The lock ------------------------------------------------------------*/

/* The program interposes the pthread functions, so this is a spin lock. It is
 * recursive because the handler of a crash in here may allocate. */
static atomic_flag locked = ATOMIC_FLAG_INIT;
static thread_local int depth;

static void lock(void)
{
    if (depth++ == 0 && !__libc_single_threaded) {
        while (
            atomic_flag_test_and_set_explicit(&locked, memory_order_acquire)) {
            syscall(SYS_sched_yield);
        }
    }
}

static void unlock(void)
{
    if (--depth == 0) {
        atomic_flag_clear_explicit(&locked, memory_order_release);
    }
}

[[gnu::constructor]] static void lock_across_fork(void)
{
    int error = pthread_atfork(lock, unlock, unlock);
    LAB_ASSERT(error == 0);
}

/* ---- Runs of units -------------------------------------------------------*/

/* Inaccessible memory counts against no limit but RLIMIT_AS. */
static char *map_inaccessible(void *hint, size_t size)
{
    return mmap(hint, size, PROT_NONE,
                MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
}

static bool reserve_at(char *at, size_t size)
{
    char *got = map_inaccessible(at, size);
    if (got != at && got != MAP_FAILED) {
        munmap(got, size);
    }
    arena.reserved += got == at ? size : 0;
    return got == at;
}

/* Far from all other mappings the range can start small and grow, which matters
 * under emulators that keep a record for each page. The address stays random,
 * as --verify needs. Failing that, take as much as there is anywhere. */
static bool reserve(void)
{
    char *far =
        (char *)((uintptr_t)1 << 45 | ((uintptr_t)&arena & 0xffffff0000));
    arena.base = reserve_at(far, RESERVED_FIRST) ? far : NULL;
    for (size_t size = RESERVED_MOST; !arena.base && size > HEADROOM;
         size /= 2) {
        char *low = map_inaccessible(NULL, size);
        if (low != MAP_FAILED) {
            arena.base = low + -(uintptr_t)low % UNIT;
            arena.reserved = size - UNIT;
        }
    }
    if (arena.base) { /* huge pages would inflate snapshots of a small heap */
        madvise(arena.base,
                arena.reserved < 4 * HEADROOM ? arena.reserved : 4 * HEADROOM,
                MADV_NOHUGEPAGE);
    }
    return arena.base != NULL;
}

static bool open_up_to(size_t end)
{
    if (end > arena.opened && end <= RESERVED_MOST &&
        (end <= arena.reserved ||
         reserve_at(arena.base + arena.reserved, end - arena.reserved)) &&
        mprotect(arena.base + arena.opened, end - arena.opened,
                 PROT_READ | PROT_WRITE) == 0) {
        arena.opened = end;
    }
    return end <= arena.opened;
}

static char *take_from_top(size_t size)
{
    if (!arena.base && !reserve()) {
        return NULL;
    }
    size_t end = arena.top + size;
    if (!open_up_to(round_up(end + HEADROOM, HEADROOM)) && !open_up_to(end)) {
        return NULL;
    }
    arena.top = end;
    return arena.base + end - size;
}

/* Take the beginning of a free run. */
static char *take_from(struct run **link, size_t size)
{
    struct run *run = *link;
    *link = run->next;
    if (run->size > size) {
        *link = (void *)((char *)run + size);
        **link = (struct run){run->size - size, run->next};
    }
    return (char *)run;
}

static char *take(size_t size, bool *is_zero)
{
    struct run **link = &arena.free;
    while (*link && (*link)->size < size) {
        link = &(*link)->next;
    }
    *is_zero = *link == NULL;
    return *link ? take_from(link, size) : take_from_top(size);
}

static void merge_with_next(struct run *run)
{
    if (run && run->next && (char *)run + run->size == (char *)run->next) {
        *run = (struct run){run->size + run->next->size, run->next->next};
    }
}

static void give_back(struct run *run)
{
    struct run *before = NULL;
    struct run **link = &arena.free;
    if (run->size >= RETURNED_LEAST) {
        madvise((char *)run + UNIT, run->size - UNIT, MADV_DONTNEED);
    }
    for (; *link && *link < run; link = &(*link)->next) {
        before = *link;
    }
    run->next = *link;
    *link = run;
    merge_with_next(run);
    merge_with_next(before);
}

static uint8_t *kind_at(const void *address)
{
    return &arena.kind[(size_t)((const char *)address - arena.base) / UNIT];
}

/* ---- Large blocks --------------------------------------------------------*/

static void *allocate_large(size_t alignment, size_t size, bool *is_zero)
{
    if (size > RESERVED_MOST || alignment > RESERVED_MOST) {
        return NULL;
    }
    size = round_up(alignment + size + 1, UNIT);
    char *at = take(size, is_zero);
    if (!at) {
        return NULL;
    }
    ((struct run *)(void *)at)->size = size;
    *kind_at(at) = LARGE;
    arena.cut += size;
    return at + alignment - (uintptr_t)at % alignment;
}

/* Only a widely aligned block lies in a later unit than its header. */
static struct run *run_of(const void *block)
{
    const uint8_t *kind = kind_at(block);
    while (*kind == 0 && kind > arena.kind) {
        kind--;
    }
    struct run *run = (void *)(arena.base + (size_t)(kind - arena.kind) * UNIT);
    bool is_allocated =
        *kind == LARGE && (const char *)block < (char *)run + run->size;
    LAB_ASSERT(is_allocated);
    return run;
}

static bool extend(struct run *run, size_t more)
{
    lock();
    char *end = (char *)run + run->size;
    struct run **link = &arena.free;
    while (*link && (char *)*link < end) {
        link = &(*link)->next;
    }
    bool extended = *link && (char *)*link == end && (*link)->size >= more
                        ? take_from(link, more) != NULL
                        : end == arena_top() && take_from_top(more);
    if (extended) {
        run->size += more;
        arena.cut += more;
    }
    unlock();
    return extended;
}

/* ---- Small blocks --------------------------------------------------------*/

static inline size_t class_of(size_t size)
{
    if (size <= (size_t)STEPS * STEP) {
        return size == 0 ? 1 : (size + STEP - 1) / STEP;
    }
    size_t shift = (size_t)(61 - __builtin_clzll(size - 1));
    return 4 * shift + ((size - 1) >> shift) - 15;
}

static size_t size_of(size_t number)
{
    return number <= STEPS ? number * STEP
                           : (5 + (number - 1) % 4) << ((number - 1) / 4 + 3);
}

static bool is_small(size_t kind)
{
    return kind > 0 && kind < LARGE;
}

static void *pop(struct size_class *class)
{
    void **block = class->free;
    class->free = *block;
    return block;
}

static void push(struct size_class *class, void **block)
{
    *block = class->free;
    class->free = block;
}

static void *allocate_small(size_t number, bool *is_zero)
{
    struct size_class *class = &arena.classes[number];
    size_t size = size_of(number);
    if (class->free) {
        return pop(class);
    }
    if (class->fresh_bytes < size) {
        size_t bytes = round_up(4 * size, UNIT);
        class->fresh = take(bytes, &class->fresh_is_zero);
        if (!class->fresh) {
            return NULL;
        }
        class->fresh_bytes = (uint32_t)bytes;
        memset(kind_at(class->fresh), (int)number, bytes / UNIT);
    }
    class->fresh += size;
    class->fresh_bytes -= (uint32_t)size;
    arena.cut += size;
    *is_zero = class->fresh_is_zero;
    return class->fresh - size;
}

/* ---- Any block -----------------------------------------------------------*/

/* Memory that is still zero is not cleared, so it stays out of snapshots. */
[[gnu::noinline]] static void *allocate_locked(size_t size, bool zeroed)
{
    bool is_zero = false;
    lock();
    void *block = size <= ARENA_SMALL_MOST
                      ? allocate_small(class_of(size), &is_zero)
                      : allocate_large(HEADER, size, &is_zero);
    unlock();
    return block && zeroed && !is_zero ? memset(block, 0, size) : block;
}

static inline void *reuse(size_t size)
{
    if (size > ARENA_SMALL_MOST || !__libc_single_threaded) {
        return NULL;
    }
    struct size_class *class = &arena.classes[class_of(size)];
    return class->free ? pop(class) : NULL;
}

void *arena_allocate(size_t size)
{
    void *block = reuse(size);
    return block ? block : allocate_locked(size, false);
}

void *arena_allocate_zeroed(size_t size)
{
    void *block = reuse(size);
    return block ? memset(block, 0, size) : allocate_locked(size, true);
}

void *arena_allocate_aligned(size_t alignment, size_t size)
{
    if (alignment == 0 || (alignment & (alignment - 1)) != 0) {
        return NULL;
    }
    if (size <= ARENA_SMALL_MOST && alignment <= UNIT) {
        /* The class of a multiple of the alignment is such a multiple, too. */
        return arena_allocate(round_up(size > 0 ? size : 1, alignment));
    }
    bool is_zero;
    lock();
    void *block =
        allocate_large(alignment > HEADER ? alignment : HEADER, size, &is_zero);
    unlock();
    return block;
}

[[gnu::noinline]] static void free_locked(void *block)
{
    LAB_ASSERT(arena_owns(block));
    struct run *run = is_small(*kind_at(block)) ? NULL : run_of(block);
    lock();
    if (run) {
        *kind_at(run) = 0;
        arena.cut -= run->size;
        give_back(run);
    } else {
        push(&arena.classes[*kind_at(block)], block);
    }
    unlock();
}

void arena_free(void *block)
{
    if (arena_owns(block) && __libc_single_threaded &&
        is_small(*kind_at(block))) {
        push(&arena.classes[*kind_at(block)], block);
    } else if (block) {
        free_locked(block);
    }
}

size_t arena_usable(const void *block)
{
    if (!arena_owns(block)) {
        return 0;
    }
    if (is_small(*kind_at(block))) {
        return size_of(*kind_at(block));
    }
    struct run *run = run_of(block);
    return (size_t)((char *)run + run->size - (const char *)block);
}

void *arena_resize(void *old, size_t size)
{
    size_t room = arena_usable(old);
    if (old && size <= room && size >= room / 2) {
        return old;
    }
    if (room > ARENA_SMALL_MOST && size > room && size <= RESERVED_MOST &&
        extend(run_of(old), round_up(size - room, UNIT))) {
        return old;
    }
    void *block = arena_allocate(size);
    if (block && old) {
        memcpy(block, old, room < size ? room : size);
        arena_free(old);
    }
    return block;
}

bool arena_owns(const void *address)
{
    return (uintptr_t)address - (uintptr_t)arena.base <
           __atomic_load_n(&arena.reserved, __ATOMIC_RELAXED);
}

/* ---- The whole -----------------------------------------------------------*/

char *arena_top(void)
{
    return arena.base + arena.top;
}

void arena_visit(void (*visit)(char *at, size_t size, bool large))
{
    for (char *at = arena.base; at < arena_top();) {
        bool large = *kind_at(at) == LARGE;
        size_t size = large ? run_of(at)->size : UNIT;
        while (!large && at + size < arena_top() &&
               *kind_at(at + size) != LARGE) {
            size += UNIT;
        }
        visit(at, size, large);
        at += size;
    }
}

size_t arena_allocated_bytes(void)
{
    size_t bytes = arena.cut;
    for (size_t number = 1; number < CLASSES; number++) {
        for (void **block = arena.classes[number].free; block; block = *block) {
            bytes -= size_of(number);
        }
    }
    return bytes;
}
