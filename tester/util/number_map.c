/* number_map.c - a hash table with linear probing, at most half full.
 * Layer: tester/util. See number_map.h. */
#include "tester/util/number_map.h"

#include <stdlib.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "base/random.h"

struct number_slot {
    uint64_t key;
    void *value; /* NULL: the slot is free */
};

/* The slot that holds the key, or else the free one where it belongs. */
static struct number_slot *slot_of(const struct number_map *map, uint64_t key)
{
    size_t at = random_mix(key) & (map->room - 1);
    while (map->slots[at].value && map->slots[at].key != key) {
        at = (at + 1) & (map->room - 1);
    }
    return &map->slots[at];
}

void *number_map_find(const struct number_map *map, uint64_t key)
{
    return map->count > 0 ? slot_of(map, key)->value : NULL;
}

static void grow(struct number_map *map)
{
    struct number_map old = *map;
    map->room = old.room ? 2 * old.room : 16;
    map->slots = lab_xcalloc(map->room, sizeof(map->slots[0]));
    for (size_t i = 0; i < old.room; i++) {
        if (old.slots[i].value) {
            *slot_of(map, old.slots[i].key) = old.slots[i];
        }
    }
    free(old.slots);
}

void number_map_add(struct number_map *map, uint64_t key, void *value)
{
    if (2 * map->count == map->room) {
        grow(map);
    }
    struct number_slot *slot = slot_of(map, key);
    LAB_ASSERT(value && !slot->value);
    *slot = (struct number_slot){key, value};
    map->count++;
}

void *number_map_get(struct number_map *map, uint64_t key, size_t size)
{
    void *value = number_map_find(map, key);
    if (!value) {
        value = lab_xcalloc(1, size);
        number_map_add(map, key, value);
    }
    return value;
}

void number_map_free(struct number_map *map)
{
    for (size_t i = 0; i < map->room; i++) {
        free(map->slots[i].value);
    }
    free(map->slots);
    *map = (struct number_map){.count = 0};
}
