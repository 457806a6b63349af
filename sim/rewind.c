/* rewind.c - takes a run back to where it was, within one process.
 * Layer: sim. See snapshot.h. One OS thread.
 *
 * All that a run can write lies in a few regions: the data of program,
 * libraries and images of plug-ins, the two allocators' memory, thread-local
 * variables, and the stacks of fibers. What is there when the mark is set is
 * copied; to rewind, what has changed is written back. That happens on a fiber
 * of its own, whose stack and whose copies are in none of the regions.
 *
 * What the kernel keeps is not taken back. Mappings that were made since are
 * forgotten, and stay until the process ends. */
#include "sim/snapshot.h"

#include <link.h>
#include <stdint.h>
#include <string.h>
#include <sys/mman.h>

#include "base/assert.h"
#include "sim/fiber.h"
#include "sim/heap_blocks.h"
#include "sim/real/mode.h"
#include "sim/sanitizer.h"
#include "sim/sched.h"
#include "sim/switch.h"
#include "sim/threads.h"

#if defined(SIM_ADDRESS_SANITIZER) || defined(SIM_THREAD_SANITIZER)

/* Their shadow memory would have to be taken back, too. */
int sim_mark(void)
{
    return 0;
}

bool sim_rewind(void)
{
    return false;
}

#else

#include <mimalloc.h>

enum {
    PAGE = 4096,
    REGIONS_MAX = 1 << 15,
    PIECE = 32 << 20,  /* the most of a region; and mimalloc's segments, by
                          which its memory is aligned */
    SMALL = 16 * PAGE, /* copied whole: to ask what is there takes longer */
};

/* Enough for 100 times what the tests need. A run with more is not marked. */
#define COPIES_BYTES ((size_t)256 << 20)

struct region {
    char *at;
    size_t size;
};

/* In memory of its own, with the copies behind it. */
struct mark {
    void *marked_sp, *own_sp;
    int rewound;
    bool too_large;
    size_t region_count;
    struct region regions[REGIONS_MAX];
    unsigned char present[PIECE / PAGE + 1];   /* of one region, now, */
    unsigned char copied[COPIES_BYTES / PAGE]; /* of all, when it was set */
    char copies[];
};

static struct mark *mark;

static void add(void *at, size_t size)
{
    for (size_t done = 0; done < size; done += PIECE) {
        size_t left = size - done;
        if (mark->region_count == REGIONS_MAX) {
            mark->too_large = true;
            return;
        }
        mark->regions[mark->region_count++] =
            (struct region){(char *)at + done, left < PIECE ? left : PIECE};
    }
}

/* ---- Where a run writes --------------------------------------------------*/

static uintptr_t page_down(uintptr_t at)
{
    return at & ~(uintptr_t)(PAGE - 1);
}

static int add_library(struct dl_phdr_info *info, size_t size, void *unused)
{
    uintptr_t relro_end = 0;
    (void)size, (void)unused;
    for (int i = 0; i < info->dlpi_phnum; i++) {
        const ElfW(Phdr) *ph = &info->dlpi_phdr[i];
        if (ph->p_type == PT_GNU_RELRO) { /* read-only by now */
            relro_end = page_down(info->dlpi_addr + ph->p_vaddr + ph->p_memsz);
        }
    }
    for (int i = 0; i < info->dlpi_phnum; i++) {
        const ElfW(Phdr) *ph = &info->dlpi_phdr[i];
        uintptr_t start = info->dlpi_addr + ph->p_vaddr;
        uintptr_t end = start + ph->p_memsz;
        start = start < relro_end && relro_end <= end ? relro_end : start;
        if (ph->p_type == PT_LOAD && (ph->p_flags & PF_W) && start < end) {
            add((void *)start, end - start);
        } else if (ph->p_type == PT_TLS && info->dlpi_tls_data) {
            add(info->dlpi_tls_data, ph->p_memsz);
        }
    }
    return 0;
}

/* Called for each page of mimalloc: several are in a segment. */
static bool add_segment(const mi_heap_t *heap, const mi_heap_area_t *area,
                        void *block, size_t block_size, void *first)
{
    uintptr_t at = (uintptr_t)area->blocks & ~(uintptr_t)(PIECE - 1);
    uintptr_t end = (uintptr_t)area->blocks + area->reserved;
    (void)heap, (void)block, (void)block_size;
    for (size_t i = *(size_t *)first; i < mark->region_count; i++) {
        if ((uintptr_t)mark->regions[i].at == at) {
            return true;
        }
    }
    add((void *)at, end - at > PIECE ? end - at : PIECE);
    return true;
}

static void find_regions(void)
{
    LAB_ASSERT(mark->region_count == 0);
    dl_iterate_phdr(add_library, NULL);
    size_t first = mark->region_count;
    mi_heap_visit_blocks(mi_heap_get_default(), false, add_segment, &first);
    add((void *)heap_region.base, heap_region.used);
    for (uint32_t i = 1; i < threads.count; i++) {
        const struct thread *thread = threads.at[i];
        if (thread->state != THREAD_FREE && thread->state != THREAD_ENDED) {
            char *sp = thread == sched.current ? mark->marked_sp : thread->sp;
            char *end = (char *)thread->stack + FIBER_STACK_BYTES;
            LAB_ASSERT(sp > (char *)thread->stack && sp <= end);
            add(sp, (size_t)(end - sp));
        }
    }
    fiber_visit_free(add);
}

/* ---- Copying -------------------------------------------------------------*/

/* Find out which pages of a region are there, and return how many it has. Those
 * that are not are zero. */
static size_t look(const struct region *region)
{
    uintptr_t low = page_down((uintptr_t)region->at);
    uintptr_t end = (uintptr_t)region->at + region->size;
    size_t pages = (end - low + PAGE - 1) / PAGE;
    LAB_ASSERT(pages <= sizeof(mark->present)); /* add() cuts regions */
    memset(mark->present, 1, pages);
    if (region->size > SMALL) {
        mincore((void *)low, end - low, mark->present);
    }
    return pages;
}

/* What lies of a region in its page number `page`. */
static struct region part_of(const struct region *region, size_t page)
{
    uintptr_t end = (uintptr_t)region->at + region->size;
    uintptr_t low = page_down((uintptr_t)region->at) + page * PAGE;
    uintptr_t high = low + PAGE < end ? low + PAGE : end;
    low = page == 0 ? (uintptr_t)region->at : low;
    LAB_ASSERT(low < high);
    return (struct region){(char *)low, high - low};
}

static void copy(void)
{
    size_t page = 0;
    size_t used = 0;
    for (size_t i = 0; i < mark->region_count && !mark->too_large; i++) {
        const struct region *region = &mark->regions[i];
        size_t pages = look(region);
        mark->too_large = page + pages > sizeof(mark->copied) ||
                          used + pages * PAGE > COPIES_BYTES;
        for (size_t k = 0; k < pages && !mark->too_large; k++, page++) {
            mark->copied[page] = mark->present[k] & 1;
            if (mark->copied[page]) {
                struct region part = part_of(region, k);
                memcpy(mark->copies + used, part.at, part.size);
                used += part.size;
            }
        }
    }
}

/* The first page from k on that is there, or was; `pages` if none. Few are, so
 * it looks at eight at a time. */
static size_t next_page(const unsigned char *copied, size_t k, size_t pages)
{
    static const unsigned char none[8];
    while (k + sizeof(none) <= pages &&
           memcmp(copied + k, none, sizeof(none)) == 0 &&
           memcmp(mark->present + k, none, sizeof(none)) == 0) {
        k += sizeof(none);
    }
    while (k < pages && !copied[k] && !(mark->present[k] & 1)) {
        k++;
    }
    return k;
}

/* Most pages are as they were, and shared with the parent process: only write
 * to the others. A page that was not there has to be zero again, as the
 * allocators rely on it. */
static void restore(void)
{
    LAB_ASSERT(!mark->too_large); /* the copies are complete */
    const char *from = mark->copies;
    const unsigned char *copied = mark->copied;
    for (size_t i = 0; i < mark->region_count; i++) {
        const struct region *region = &mark->regions[i];
        size_t pages = look(region);
        for (size_t k = next_page(copied, 0, pages); k < pages;
             k = next_page(copied, k + 1, pages)) {
            struct region part = part_of(region, k);
            if (copied[k]) {
                if (memcmp(part.at, from, part.size) != 0) {
                    memcpy(part.at, from, part.size);
                }
                from += part.size;
            } else {
                memset(part.at, 0, part.size);
            }
        }
        copied += pages;
    }
}

/* On a fiber of its own. */
static void keep(void *unused)
{
    (void)unused;
    find_regions();
    copy();
    while (true) {
        fiber_switch(&mark->own_sp, mark->marked_sp);
        restore();
        mark->rewound++;
    }
}

/* ---- The calls -----------------------------------------------------------*/

int sim_mark(void)
{
    LAB_ASSERT(sched.active && !real_on() && !mark);
    LAB_ASSERT(!sched.inside && sim_server() < 0);
    /* To Linux it is a stack, which no limit counts: see fiber.c. */
    mark = mmap(NULL, sizeof(*mark) + COPIES_BYTES, PROT_READ | PROT_WRITE,
                MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_GROWSDOWN, -1,
                0);
    if (mark == MAP_FAILED) {
        mark = NULL;
        return 0;
    }
    madvise(mark, 8 << 20, MADV_HUGEPAGE);
    mark->own_sp = fiber_prepare(fiber_stack_take(), keep, NULL);
    fiber_switch(&mark->marked_sp, mark->own_sp);
    return mark->rewound; /* here it comes back to */
}

bool sim_rewind(void)
{
    void *left;
    if (!mark || mark->too_large) {
        return false;
    }
    fiber_switch(&left, mark->own_sp);
    LAB_BUG("a run went on that was rewound");
}

#endif
