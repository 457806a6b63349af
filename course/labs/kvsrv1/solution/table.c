/* table.c - a store whose values have versions.
 * Layer: kvsrv1. */
#include "course/labs/kvsrv1/solution/table.h"

#include <stdlib.h>

/* What the store holds for a key, packed. A missing key has no bytes, which
 * unpack as version 0. */
RECORD(cell, U64(version) BYTES(value));
RECORD(table, LIST(item, items));

static enum kv_status put(struct store *st, const struct access *access,
                          uint64_t version)
{
    if (access->version != version) {
        return version == 0 ? KV_NO_KEY : KV_WRONG_VERSION;
    }
    struct cell cell = {version + 1, access->value};
    struct bytes packed = PACK(cell, &cell);

    store_put(st, access->key, packed);
    bytes_free(&packed);
    return KV_OK;
}

struct outcome table_access(struct store *st, const struct access *access)
{
    struct outcome outcome = {.done = true};
    struct cell cell = {0};

    enum lab_err err = UNPACK(cell, store_get(st, access->key), &cell);
    LAB_ASSERT(err == LAB_OK);
    if (access->put) {
        outcome.status = put(st, access, cell.version);
        FREE(cell, &cell);
    } else {
        outcome.status = cell.version == 0 ? KV_NO_KEY : KV_OK;
        outcome.value = cell.value;
        outcome.version = cell.version;
    }
    return outcome;
}

struct bytes table_pack(struct store *st)
{
    struct table table = {0};

    table.items = store_list(st, &table.items_count);
    struct bytes packed = PACK(table, &table);
    free(table.items);
    return packed;
}

void table_unpack(struct store *st, struct bytes packed)
{
    struct table table = {0};

    enum lab_err err = UNPACK(table, packed, &table);
    LAB_ASSERT(err == LAB_OK);
    store_release(st);
    store_load(st, table.items, table.items_count);
    FREE(table, &table);
}
