/* table.h - a small map that can be packed into a snapshot. Not thread-safe. */
#ifndef TESTS_STAGES_TABLE_H
#define TESTS_STAGES_TABLE_H

#include <string.h>

#include "base/record.h"
#include "kvsrv1/versioned.h"

/* number is a key's version, or the sequence number of a clerk's last write. */
RECORD(row, BYTES(key) BYTES(value) U64(number));
RECORD(table, LIST(row, rows));

static inline struct row *table_find(struct table *table, struct bytes key)
{
    for (size_t i = 0; i < table->rows_count; i++) {
        if (bytes_equal(table->rows[i].key, key)) {
            return &table->rows[i];
        }
    }
    return NULL;
}

/* Adds an empty row if the key is missing, which may move the other rows. */
static inline struct row *table_row(struct table *table, struct bytes key)
{
    struct row *row = table_find(table, key);
    if (!row) {
        table->rows =
            lab_xrealloc(table->rows, (table->rows_count + 1) * sizeof(*row));
        row = &table->rows[table->rows_count++];
        *row = (struct row){.key = bytes_copy(key)};
    }
    return row;
}

/* The caller frees the result. */
static inline struct bytes table_read(struct table *table, struct bytes key)
{
    struct row *row = table_find(table, key);
    return row ? bytes_copy(row->value) : (struct bytes){0};
}

static inline void table_write(struct table *table, struct bytes key,
                               struct bytes value, bool append)
{
    struct bytes *to = &table_row(table, key)->value;
    if (!append) {
        bytes_free(to);
    }
    if (value.size > 0) {
        to->data = lab_xrealloc(to->data, to->size + value.size);
        memcpy(to->data + to->size, value.data, value.size);
        to->size += value.size;
    }
}

/* Records a clerk's request. Returns false if it is a duplicate. */
static inline bool first_time(struct table *clerks, uint64_t id, uint64_t seq)
{
    struct row *row = table_row(clerks, bytes_of(&id, sizeof(id)));
    if (seq <= row->number) {
        return false;
    }
    row->number = seq;
    return true;
}

static inline enum kv_status versioned_get(struct table *table,
                                           struct bytes key,
                                           struct bytes *value,
                                           uint64_t *version)
{
    struct row *row = table_find(table, key);
    if (!row) {
        return KV_NO_KEY;
    }
    *value = bytes_copy(row->value);
    *version = row->number;
    return KV_OK;
}

static inline enum kv_status versioned_put(struct table *table,
                                           struct bytes key, struct bytes value,
                                           uint64_t version)
{
    struct row *row = table_find(table, key);
    if (version != (row ? row->number : 0)) {
        return row ? KV_WRONG_VERSION : KV_NO_KEY;
    }
    table_write(table, key, value, false);
    table_row(table, key)->number++;
    return KV_OK;
}

#endif
