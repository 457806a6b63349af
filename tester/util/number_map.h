/* number_map.h - a map from numbers to pointers, for tables that only grow.
 * Layer: tester/util; includes base. Not thread-safe.
 *
 * A lookup usually reads one cache line. uthash follows a chain through the
 * elements instead, which is slow for the thousands of commands of a test. */
#ifndef TESTER_UTIL_NUMBER_MAP_H
#define TESTER_UTIL_NUMBER_MAP_H

#include <stddef.h>
#include <stdint.h>

/* All zero is empty. */
struct number_map {
    struct number_slot *slots;
    size_t count, room;
};

/* The value of a key, or NULL. */
void *number_map_find(const struct number_map *map, uint64_t key);

/* Add a key that is not in the map. The map owns the value, which must come
 * from malloc(). Ends the program if there is no memory. */
void number_map_add(struct number_map *map, uint64_t key, void *value);

/* The value of a key, which is added as `size` zeros if it is missing. */
void *number_map_get(struct number_map *map, uint64_t key, size_t size);

/* Free the map and its values, and leave it empty. */
void number_map_free(struct number_map *map);

#endif
