/* contents.c - reads whole values for a trace, and seeks some bytes in them.
 * Layer: tester/debug/variables. See region.h.
 *
 * A value shows only the end of a long text, but a digest covers all of it. */
#include "tester/debug/variables/region.h"

#include <stdlib.h>
#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "tester/debug/variables/journal.h"
#include "tester/util/number_map.h"
#include "tester/util/occurrences.h"

static struct number_map visits;           /* the last round, by block */
static JOURNAL_LIST(struct bytes) reached; /* memory that may hold pointers */

uint64_t hash_or_zero(struct bytes bytes)
{
    return bytes.size > 0 ? XXH3_64bits(bytes.data, bytes.size) | 1 : 0;
}

/* Mark a block. False: this look has been there, or needs no marks. */
static bool visit(const void *block)
{
    if (!shadow.sought->in_untyped || block == shadow.raft) {
        return false;
    }
    uint64_t *round = number_map_get(&visits, (uintptr_t)block, sizeof(*round));
    bool is_first = *round != shadow.round;
    *round = shadow.round;
    return is_first;
}

void contents_reach(struct span span, size_t size)
{
    if (visit(span.block ? span.block : span.at)) {
        *JOURNAL_ADD(reached) = bytes_of(span.at, size);
    }
}

/* The size of the living block that begins where a pointer leads; else 0. */
static size_t block_at(const char *pointer, const char **block)
{
    memcpy((void *)block, pointer, sizeof(*block));
    struct sim_extent extent = sim_probe_extent(*block, shadow.server);
    return extent.where == SIM_IN_BLOCK && extent.block == *block ? extent.room
                                                                  : 0;
}

static struct bytes bytes_at(const struct leaf *leaf, const char *at)
{
    const char *data = at;
    size_t size = leaf->size;
    if (leaf->kind == LEAF_CHARS && size == 0) {
        size = sim_probe_extent(at, shadow.server).room;
    } else if (leaf->kind != LEAF_CHARS) {
        memcpy((void *)&data, at, sizeof(data));
        struct sim_extent extent = sim_probe_extent(data, shadow.server);
        size = extent.where == SIM_IN_BLOCK ? extent.room : 0;
        if (size > 0 && extent.block == data) {
            visit(data);
        }
    }
    if (leaf->kind == LEAF_BYTES) {
        size_t stated;
        memcpy(&stated, at + sizeof(data), sizeof(stated));
        return bytes_of(data, stated <= size ? stated : 0);
    }
    /* The length is in some other variable, so leave out what looks spare. */
    while (size > 0 &&
           (data[size - 1] == 0 || (uint8_t)data[size - 1] == UNSET_BYTE)) {
        size--;
    }
    return bytes_of(data, size);
}

struct sight contents_of(const struct leaf *leaf, const char *at)
{
    struct sight sight = {.digest = 0};
    if (leaf->kind >= LEAF_CHARS) {
        struct bytes bytes = bytes_at(leaf, at);
        shadow.work += bytes.size / 64;
        sight.copies = (uint32_t)occurrences(bytes, shadow.sought->value);
        if (leaf->kind != LEAF_BYTES && leaf->is_text && bytes.size > 0) {
            bytes.size = strnlen((const char *)bytes.data, bytes.size);
        }
        sight.digest = hash_or_zero(bytes);
    } else if (leaf->size <= sizeof(sight.digest) &&
               !leaf_is_unset(at, leaf->size)) {
        memcpy(&sight.digest, at, leaf->size);
        if (leaf->bits > 0) {
            sight.digest =
                leaf_widen(sight.digest >> leaf->first_bit, leaf->bits, false);
        }
    }
    return sight;
}

uint32_t contents_flags(const struct shape *shape, const struct leaf *leaf,
                        const char *element, uint64_t digest)
{
    enum { NEAR = 2 }; /* a capacity is declared just before or after a block */
    const struct leaf *leaves = &shadow.layout->leaves[shape->first_leaf];
    if (leaf->kind >= LEAF_CHARS) {
        bool is_result = digest != 0 && digest == shadow.sought->result_digest;
        return WRITE_IS_BYTES | (is_result ? WRITE_IS_RESULT : 0);
    }
    if (leaf->kind > LEAF_UNSIGNED || digest < CAPACITY_LEAST) {
        return 0;
    }
    for (size_t i = 0; i < shape->leaf_count; i++) {
        enum leaf_kind kind = leaves[i].kind;
        const char *block;
        size_t room = kind >= LEAF_BYTES && kind <= LEAF_POINTER &&
                              labs(&leaves[i] - leaf) <= NEAR
                          ? block_at(element + leaves[i].offset, &block)
                          : 0;
        size_t size = kind == LEAF_POINTER
                          ? shadow.layout->shapes[leaves[i].target].size
                          : 1;
        if (room == digest * size || (size == 1 && room == digest + 1)) {
            return WRITE_IS_CAPACITY;
        }
    }
    return 0;
}

/* As a garbage collector would, reach the blocks behind unions, void pointers
 * and the containers of C++. */
uint32_t contents_search(void)
{
    size_t most = 0, typed = reached.count;
    for (size_t i = 0; i < reached.count; i++) {
        struct bytes bytes = reached.at[i];
        size_t copies =
            i < typed ? 0 : occurrences(bytes, shadow.sought->value);
        most = copies > most ? copies : most;
        for (size_t k = 0; k + sizeof(void *) <= bytes.size;
             k += sizeof(void *)) {
            const char *block;
            size_t room = block_at((const char *)bytes.data + k, &block);
            if (room > 0 && visit(block)) {
                *JOURNAL_ADD(reached) = bytes_of(block, room);
            }
        }
        shadow.work += bytes.size / 32;
    }
    reached.count = 0;
    return (uint32_t)most;
}
