/* pages.c - a copy of the memory of this process, which can be written back.
 * Layer: sim. See pages.h. */
#include "sim/pages.h"

#include <link.h>
#include <stdint.h>
#include <string.h>
#include <sys/mman.h>

#include "base/assert.h"
#include "sim/sanitizer.h"

#if !defined(SIM_ADDRESS_SANITIZER) && !defined(SIM_THREAD_SANITIZER)

#include <mimalloc.h>

enum {
    PAGE = 4096,
    REGIONS_MAX = 1 << 15,
    PIECE = 32 << 20,  /* the most of a region; and mimalloc's segments, by
                          which its memory is aligned */
    SMALL = 16 * PAGE, /* copied whole: to ask what is there takes longer */
    PIECE_PAGES = PIECE / PAGE + 1,
    LARGE = 32 * PAGE,
    SEALED_MAX = 256,
};

/* Enough for 100 times what the tests need. A run with more is not marked. */
#define COPIES_BYTES ((size_t)256 << 20)

struct region {
    char *at;
    size_t size;
};

/* In memory of its own, with the copies behind it. */
struct mark {
    bool too_large;
    size_t region_count, first_segment, sealed_count;
    struct region sealed[SEALED_MAX];
    struct region regions[REGIONS_MAX];
    unsigned char copied[COPIES_BYTES / PAGE]; /* pages that were there */
    char copies[];
};

static struct mark *mark;
static const char zeros[PAGE];

static struct region piece_of(char *at, size_t size, size_t done)
{
    return (struct region){at + done,
                           size - done < PIECE ? size - done : PIECE};
}

void pages_add(void *at, size_t size)
{
    for (size_t done = 0; done < size; done += PIECE) {
        if (mark->region_count == REGIONS_MAX) {
            mark->too_large = true;
            return;
        }
        mark->regions[mark->region_count++] = piece_of(at, size, done);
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
            pages_add((void *)start, end - start);
        } else if (ph->p_type == PT_TLS && info->dlpi_tls_data) {
            pages_add(info->dlpi_tls_data, ph->p_memsz);
        }
    }
    return 0;
}

static char *segment_of(const mi_heap_area_t *area)
{
    return (char *)((uintptr_t)area->blocks & ~(uintptr_t)(PIECE - 1));
}

static bool has_segment(const mi_heap_t *heap, const mi_heap_area_t *area,
                        void *block, size_t block_size, void *unused)
{
    (void)heap, (void)block, (void)block_size, (void)unused;
    for (size_t i = mark->first_segment; i < mark->region_count; i++) {
        if (mark->regions[i].at == segment_of(area)) {
            return true;
        }
    }
    return false;
}

/* Called for each page of mimalloc: several are in a segment. */
static bool add_segment(const mi_heap_t *heap, const mi_heap_area_t *area,
                        void *block, size_t block_size, void *unused)
{
    char *at = segment_of(area);
    size_t size = (size_t)((char *)area->blocks + area->reserved - at);
    if (!has_segment(heap, area, block, block_size, unused)) {
        pages_add(at, size > PIECE ? size : PIECE);
    }
    return true;
}

static bool visit_heap(mi_block_visit_fun *visit)
{
    return mi_heap_visit_blocks(mi_heap_get_default(), false, visit, NULL);
}

bool pages_find(void)
{
    LAB_ASSERT(!mark);
    /* To Linux it is a stack, which no limit counts: see fiber.c. */
    void *memory = mmap(
        NULL, sizeof(*mark) + COPIES_BYTES, PROT_READ | PROT_WRITE,
        MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_GROWSDOWN, -1, 0);
    if (memory == MAP_FAILED) {
        return false;
    }
    mark = memory;
    madvise(mark, 8 << 20, MADV_HUGEPAGE);
    dl_iterate_phdr(add_library, NULL);
    mark->first_segment = mark->region_count;
    visit_heap(add_segment);
    return true;
}

bool pages_have_heap(void)
{
    return visit_heap(has_segment);
}

static bool seal_if_large(const mi_heap_t *heap, const mi_heap_area_t *area,
                          void *block, size_t block_size, void *unused)
{
    char *low = (char *)page_down((uintptr_t)area->blocks + PAGE - 1);
    size_t size = page_down(block_size) - PAGE;
    (void)heap, (void)block, (void)unused;
    if (block_size > LARGE && area->used == 1 &&
        area->reserved < 2 * block_size && mark->sealed_count < SEALED_MAX &&
        mprotect(low, size, PROT_READ) == 0) {
        mark->sealed[mark->sealed_count++] = (struct region){low, size};
    }
    return true;
}

void pages_seal_large(void)
{
    visit_heap(seal_if_large);
}

/* ---- Copying -------------------------------------------------------------*/

/* Find out which pages of a region are there, and return how many it has. Those
 * that are not are zero, or sealed. */
static size_t look(const struct region *region, unsigned char *present)
{
    uintptr_t low = page_down((uintptr_t)region->at);
    uintptr_t end = (uintptr_t)region->at + region->size;
    size_t pages = (end - low + PAGE - 1) / PAGE;
    LAB_ASSERT(pages <= PIECE_PAGES); /* pages_add() cuts regions */
    memset(present, 1, pages);
    if (region->size > SMALL) {
        mincore((void *)low, end - low, present);
    }
    for (size_t i = 0; i < mark->sealed_count; i++) {
        uintptr_t from = (uintptr_t)mark->sealed[i].at;
        uintptr_t to = from + mark->sealed[i].size;
        from = from > low ? from : low;
        to = to < end ? to : end;
        if (from < to) {
            memset(present + (from - low) / PAGE, 0, (to - from) / PAGE);
        }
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

bool pages_copy(void)
{
    unsigned char present[PIECE_PAGES];
    size_t page = 0;
    size_t used = 0;
    __asm__ volatile("" : : : "memory"); /* it reads all variables */
    for (size_t i = 0; i < mark->region_count && !mark->too_large; i++) {
        const struct region *region = &mark->regions[i];
        size_t pages = look(region, present);
        mark->too_large = page + pages > sizeof(mark->copied) ||
                          used + pages * PAGE > COPIES_BYTES;
        for (size_t k = 0; k < pages && !mark->too_large; k++, page++) {
            mark->copied[page] = present[k] & 1;
            if (mark->copied[page]) {
                struct region part = part_of(region, k);
                memcpy(mark->copies + used, part.at, part.size);
                used += part.size;
            }
        }
    }
    /* A stray write into the copy would spread to all later runs. */
    mprotect(mark, sizeof(*mark) + COPIES_BYTES, PROT_READ);
    return !mark->too_large;
}

/* The first page from k on that is there, or was; `pages` if none. Few are, so
 * it looks at eight at a time. */
static size_t next_page(const unsigned char *present,
                        const unsigned char *copied, size_t k, size_t pages)
{
    static const unsigned char none[8];
    while (k + sizeof(none) <= pages &&
           memcmp(copied + k, none, sizeof(none)) == 0 &&
           memcmp(present + k, none, sizeof(none)) == 0) {
        k += sizeof(none);
    }
    while (k < pages && !copied[k] && !(present[k] & 1)) {
        k++;
    }
    return k;
}

/* Most pages are as they were, and shared with the parent process: only write
 * to the others. */
static void write_back(struct region part, const char *from)
{
    if (memcmp(part.at, from, part.size) != 0) {
        memcpy(part.at, from, part.size);
    }
}

/* A page that was not there has to be zero again, as the
 * allocators rely on it. */
void pages_restore(void)
{
    unsigned char present[PIECE_PAGES];
    LAB_ASSERT(!mark->too_large); /* the copies are complete */
    const char *from = mark->copies;
    const unsigned char *copied = mark->copied;
    for (size_t i = 0; i < mark->region_count; i++) {
        const struct region *region = &mark->regions[i];
        size_t pages = look(region, present);
        for (size_t k = next_page(present, copied, 0, pages); k < pages;
             k = next_page(present, copied, k + 1, pages)) {
            struct region part = part_of(region, k);
            write_back(part, copied[k] ? from : zeros);
            from += copied[k] ? part.size : 0;
        }
        copied += pages;
    }
    __asm__ volatile("" : : : "memory"); /* any variable may have changed */
}

void pages_wipe(void *at, size_t size)
{
    unsigned char present[PIECE_PAGES];
    for (size_t done = 0; done < size; done += PIECE) {
        struct region region = piece_of(at, size, done);
        size_t pages = look(&region, present);
        for (size_t k = 0; k < pages; k++) {
            if (present[k] & 1) {
                write_back(part_of(&region, k), zeros);
            }
        }
    }
}

#endif
