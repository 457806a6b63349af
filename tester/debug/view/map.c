/* map.c - blocks of memory by key.
 * Layer: tester/debug/view. See map.h. */
#include "tester/debug/view/map.h"

#include <uthash.h>

struct map {
    UT_hash_handle hh;
    max_align_t block[]; /* and the key behind it */
};

void *map_find(struct map *map, struct bytes key)
{
    struct map *found;
    const void *data = key.size > 0 ? (const void *)key.data : "";
    HASH_FIND(hh, map, data, key.size, found);
    return found ? found->block : NULL;
}

void *map_at(struct map **map, struct bytes key, size_t size)
{
    void *block = map_find(*map, key);
    if (block) {
        return block;
    }
    struct map *added = lab_xcalloc(1, sizeof(*added) + size + key.size);
    char *kept = (char *)added->block + size;
    if (key.size > 0) {
        memcpy(kept, key.data, key.size);
    }
    HASH_ADD_KEYPTR(hh, *map, kept, key.size, added);
    return added->block;
}

struct bytes map_keep(struct map **map, struct bytes key, struct bytes value)
{
    struct bytes *kept = map_at(map, key, sizeof(*kept) + value.size);
    if (!kept->data) {
        *kept = (struct bytes){(uint8_t *)(kept + 1), value.size};
        memcpy(kept + 1, value.size > 0 ? (void *)value.data : "", value.size);
    }
    return *kept;
}

void map_free(struct map **map)
{
    struct map *next = *map;
    HASH_CLEAR(hh, *map);
    while (next) {
        struct map *gone = next;
        next = gone->hh.next;
        free(gone);
    }
}
