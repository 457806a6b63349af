/* heap_foreign.c - which blocks of the framework's heap a plug-in may free.
 * Layer: sim/heap. See heap_foreign.h. */
#include "sim/heap/heap_foreign.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "sim/heap/arena.h"
#include "sim/heap/heap_report.h"
#include "sim/image/imports.h"

#ifdef SIM_ADDRESS_SANITIZER

/* The sanitizer reports the framework's next use of such a block. */
void heap_foreign_add(void *)
{
}

void heap_foreign_remove(void *)
{
}

void heap_foreign_redirect(const struct link_map *)
{
}

#else

/* The table changes inside malloc() and free(), so it must call neither. */
#define uthash_malloc(size)      arena_allocate(size)
#define uthash_free(block, size) arena_free(block)
#define uthash_fatal(message)    LAB_BUG("%s", message)
#include <uthash.h>

static struct owned {
    void *block;
    UT_hash_handle hh;
} *owned;

static struct owned *find(void *block)
{
    struct owned *entry;
    HASH_FIND_PTR(owned, &block, entry);
    return entry;
}

void heap_foreign_add(void *block)
{
    if (arena_owns(block) && !find(block)) {
        struct owned *entry = arena_allocate(sizeof(*entry));
        LAB_ASSERT(entry != NULL); /* the arena keeps room in reserve */
        entry->block = block;
        HASH_ADD_PTR(owned, block, entry);
    }
}

void heap_foreign_remove(void *block)
{
    struct owned *entry = owned ? find(block) : NULL;
    if (entry) {
        HASH_DEL(owned, entry);
        arena_free(entry);
    }
}

static inline void check(void *block, const char *does)
{
    if (!heap_owns(block) && heap_current && arena_owns(block) &&
        !find(block)) {
        heap_report_no_block(block, does);
    }
}

static void checked_free(void *block)
{
    check(block, "frees");
    free(block);
}

static void *checked_realloc(void *block, size_t size)
{
    check(block, "resizes");
    return realloc(block, size);
}

static uintptr_t replacement(const char *name)
{
    return strcmp(name, "free") == 0      ? (uintptr_t)checked_free
           : strcmp(name, "realloc") == 0 ? (uintptr_t)checked_realloc
                                          : 0;
}

void heap_foreign_redirect(const struct link_map *map)
{
    imports_redirect(map, replacement);
}

#endif
