/* map.h - blocks of memory by key.
 * Layer: tester/debug/view. An empty map is a NULL pointer. */
#ifndef TESTER_DEBUG_VIEW_MAP_H
#define TESTER_DEBUG_VIEW_MAP_H

#include "base/bytes.h"

struct map;

/* A variable without padding as a key. */
#define KEY(variable) bytes_of(&(variable), sizeof(variable))

/* The block of a key; NULL: it has none. */
void *map_find(struct map *map, struct bytes key);

/* The same, but a new key gets a block of so many zeros. Blocks never move. */
void *map_at(struct map **map, struct bytes key, size_t size);

/* A copy of the first value that was given for a key, for maps of nothing else.
 */
struct bytes map_keep(struct map **map, struct bytes key, struct bytes value);

void map_free(struct map **map);

#endif
