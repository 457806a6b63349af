/* index_map.c - between the indexes of a library's log and those of the
 * service. Layer: raftapi. Runs as code of the server that calls it, in its
 * heap. */
#include "raftapi/index_map.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/bytes.h"

void index_map_release(struct index_map *map)
{
    free(map->numbers);
    *map = (struct index_map){.numbers = NULL};
}

void index_map_put(struct index_map *map, uint64_t index, bool is_command)
{
    LAB_ASSERT(index > map->base_index);
    uint64_t number = index_map_number(map, index - 1) + is_command;
    map->count = (size_t)(index - 1 - map->base_index);
    if (map->count == map->room) {
        map->room = map->room ? 2 * map->room : 64;
        map->numbers =
            lab_xrealloc(map->numbers, map->room * sizeof(*map->numbers));
    }
    map->numbers[map->count++] = number;
}

void index_map_compact(struct index_map *map, uint64_t index)
{
    size_t gone = (size_t)(index - map->base_index);
    map->base_number = index_map_number(map, index);
    map->base_index = index;
    map->count -= gone;
    if (map->count > 0) {
        memmove(map->numbers, map->numbers + gone,
                map->count * sizeof(*map->numbers));
    }
}

void index_map_reset(struct index_map *map, uint64_t index, uint64_t number)
{
    LAB_ASSERT(number <= index);
    map->base_index = index;
    map->base_number = number;
    map->count = 0;
}

uint64_t index_map_last(const struct index_map *map)
{
    return map->base_index + map->count;
}

uint64_t index_map_number(const struct index_map *map, uint64_t index)
{
    LAB_ASSERT(index >= map->base_index);
    LAB_ASSERT(index <= index_map_last(map));
    return index == map->base_index ? map->base_number
                                    : map->numbers[index - map->base_index - 1];
}

/* Of the entries with one number, the first is the command. */
uint64_t index_map_index(const struct index_map *map, uint64_t number)
{
    size_t low = 0, high = map->count;
    LAB_ASSERT(number > map->base_number);
    LAB_ASSERT(number <= index_map_number(map, index_map_last(map)));
    while (low < high) {
        size_t middle = (low + high) / 2;
        if (map->numbers[middle] < number) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return map->base_index + 1 + low;
}
