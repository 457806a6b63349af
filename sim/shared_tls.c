/* shared_tls.c - notices when linked code changes a thread-local variable.
 * Layer: sim. See shared_tls.h, and dl_iterate_phdr(3). */
#include "sim/shared_tls.h"

#include <link.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "sim/heap/heap.h"
#include "sim/sched.h"

enum { BLOCKS_MAX = 2 };

/* The variables of one executable or library. */
struct block {
    struct bytes live;
    struct bytes seen; /* at the last look */
    struct bytes own;  /* as they would be without the servers' changes */
};

static struct {
    struct block blocks[BLOCKS_MAX];
    int count;
    bool has_changed;
} watched;

bool shared_tls_is_watched;

static int add_block(struct dl_phdr_info *info, size_t, void *code)
{
    struct bytes live = {info->dlpi_tls_data, 0};
    uintptr_t offset = (uintptr_t)code - info->dlpi_addr;
    bool has_code = false;
    for (int i = 0; i < info->dlpi_phnum; i++) {
        const ElfW(Phdr) *segment = &info->dlpi_phdr[i];
        has_code |= segment->p_type == PT_LOAD &&
                    offset - segment->p_vaddr < segment->p_memsz;
        live.size = segment->p_type == PT_TLS ? segment->p_memsz : live.size;
    }

    if (has_code && live.data && live.data != watched.blocks[0].live.data) {
        LAB_ASSERT(watched.count < BLOCKS_MAX);
        watched.blocks[watched.count++] =
            (struct block){live, bytes_copy(live), bytes_copy(live)};
        shared_tls_is_watched = true;
    }
    return has_code;
}

void sim_tls_watch(const void *code)
{
    LAB_ASSERT(!sched_active);
    dl_iterate_phdr(add_block, (void *)code);
}

static void note_changes(struct block *block, bool by_server)
{
    watched.has_changed |= by_server;
    for (size_t i = 0; i < block->live.size; i++) {
        if (!by_server && block->live.data[i] != block->seen.data[i]) {
            block->own.data[i] = block->live.data[i];
        }
        block->seen.data[i] = block->live.data[i];
    }
}

/* Two of the simulator's own variables lie among the executable's. During the
 * comparison they have the values that they have outside of runs. */
void shared_tls_look(bool was_server)
{
    void *heap = heap_enter();
    sched_active = false;

    for (int i = 0; i < watched.count; i++) {
        struct block *block = &watched.blocks[i];
        if (!bytes_equal(block->live, block->seen)) {
            note_changes(block, was_server);
        }
    }

    sched_active = true;
    heap_use(heap);
}

bool sim_tls_unwatch(void)
{
    bool has_changed = watched.has_changed;
    for (int i = 0; i < watched.count; i++) {
        struct block *block = &watched.blocks[i];
        if (has_changed) {
            memcpy(block->live.data, block->own.data, block->own.size);
        }
        bytes_free(&block->seen);
        bytes_free(&block->own);
    }

    memset(&watched, 0, sizeof(watched));
    shared_tls_is_watched = false;
    return has_changed;
}
