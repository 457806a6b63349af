/* saved_log.c - a log as a persister keeps it.
 * Layer: hosts. */
#include "hosts/saved_log.h"

#include <stdlib.h>
#include <string.h>

void saved_log_release(struct saved_log *log)
{
    index_map_release(&log->map);
    free(log->ends);
    free(log->bytes.data);
    *log = (struct saved_log){.ends = NULL};
}

static size_t end_of(const struct saved_log *log, size_t count)
{
    return count > 0 ? log->ends[count - 1] : 0;
}

static void add_bytes(struct saved_log *log, struct bytes bytes)
{
    size_t needed = log->bytes.size + bytes.size;
    if (needed > log->bytes_room) {
        log->bytes_room = 2 * needed;
        log->bytes.data = lab_xrealloc(log->bytes.data, log->bytes_room);
    }
    memcpy(log->bytes.data + log->bytes.size, bytes.data, bytes.size);
    log->bytes.size = needed;
}

void saved_log_put(struct saved_log *log, uint64_t before_index,
                   const struct saved_entry *entry)
{
    index_map_put(&log->map, before_index + 1, entry->is_command);
    size_t place = log->map.count - 1;
    log->bytes.size = end_of(log, place);
    if (log->saved > log->bytes.size) {
        log->saved = log->bytes.size;
    }
    /* A state that has only this entry encodes to the entry framed as an
     * element of the list: fields that are zero are not encoded. */
    struct saved_state one = {.log = (struct saved_entry *)entry,
                              .log_count = 1};
    struct bytes framed = PACK(saved_state, &one);
    add_bytes(log, framed);
    bytes_free(&framed);
    if (place == log->room) {
        log->room = log->map.room;
        log->ends = lab_xrealloc(log->ends, log->room * sizeof(*log->ends));
    }
    log->ends[place] = log->bytes.size;
}

void saved_log_compact(struct saved_log *log, uint64_t index, uint64_t term)
{
    size_t gone = (size_t)(index - log->map.base_index);
    index_map_compact(&log->map, index);
    size_t gone_bytes = end_of(log, gone);
    log->bytes.size -= gone_bytes;
    if (log->map.count > 0) {
        memmove(log->bytes.data, log->bytes.data + gone_bytes, log->bytes.size);
    }
    for (size_t i = 0; i < log->map.count; i++) {
        log->ends[i] = log->ends[gone + i] - gone_bytes;
    }
    log->saved = 0;
    log->base_term = term;
}

void saved_log_reset(struct saved_log *log, uint64_t index, uint64_t term,
                     uint64_t lab_index)
{
    index_map_reset(&log->map, index, lab_index);
    log->bytes.size = log->saved = 0;
    log->base_term = term;
}

/* Encode what is new in the log, and the other fields behind it. */
static struct bytes encode_end(const struct saved_log *log,
                               struct saved_state head)
{
    head.log = NULL;
    head.log_count = 0;
    head.base_index = log->map.base_index;
    head.base_term = log->base_term;
    head.base_lab_index = log->map.base_number;
    struct bytes packed = PACK(saved_state, &head);
    size_t fresh = log->bytes.size - log->saved;
    struct bytes end = {lab_xmalloc(fresh + packed.size + 1),
                        fresh + packed.size};
    if (fresh > 0) {
        memcpy(end.data, log->bytes.data + log->saved, fresh);
    }
    if (packed.size > 0) {
        memcpy(end.data + fresh, packed.data, packed.size);
    }
    bytes_free(&packed);
    return end;
}

struct bytes saved_log_take_end(struct saved_log *log, struct saved_state state,
                                bool whole, size_t *offset)
{
    if (whole) {
        log->saved = 0;
    }
    struct bytes end = encode_end(log, state);
    *offset = log->saved;
    log->saved = log->bytes.size;
    return end;
}

void saved_log_save(struct saved_log *log, struct persister *persister,
                    struct saved_state state, const struct bytes *snapshot)
{
    size_t offset;
    struct bytes end =
        saved_log_take_end(log, state, snapshot != NULL, &offset);
    if (snapshot) {
        persister_save(persister, end, *snapshot);
    } else {
        persister_save_end(persister, offset, end);
    }
    bytes_free(&end);
}
