/* index_map.h - between the indexes of a library's log and those of the
 * service. Layer: raftapi; public to labs. One thread at a time; nothing waits.
 *
 * The service counts commands from 1, without gaps (docs/raft-contract.md, R7).
 * The log of a library has other entries, too: the no-op of a new leader,
 * configurations. Here an index is the library's, and the number of an entry is
 * the count of commands up to and including it: the index for the service.
 *
 *     index    1      2    3    4      5
 *     entry    no-op  x    y    no-op  z
 *     number   0      1    2    2      3
 *
 * Save base_number with each snapshot, and send it along: the entries from
 * which it was counted are gone. An argument out of range fails an assertion.
 */
#ifndef RAFTAPI_INDEX_MAP_H
#define RAFTAPI_INDEX_MAP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* All zero: an empty log. Read it, but change it by the functions only. */
struct index_map {
    uint64_t base_index, base_number; /* of the last entry in the snapshot */
    uint64_t *numbers;                /* of the entries behind it */
    size_t count, room;
};

/* Free its memory; it is empty then. */
void index_map_release(struct index_map *map);

/* The log now ends with this entry: it was appended, or replaces all from its
 * index on. */
void index_map_put(struct index_map *map, uint64_t index, bool is_command);

/* An own snapshot replaces the entries up to index; the others stay. */
void index_map_compact(struct index_map *map, uint64_t index);

/* A snapshot from the disk or from the leader replaces the whole log. */
void index_map_reset(struct index_map *map, uint64_t index, uint64_t number);

/* The index of the last entry; base_index if there is none. */
uint64_t index_map_last(const struct index_map *map);

/* The number of the entry at an index from base_index on. */
uint64_t index_map_number(const struct index_map *map, uint64_t index);

/* The index of the command with a number above base_number. */
uint64_t index_map_index(const struct index_map *map, uint64_t number);

#ifdef __cplusplus
}
#endif

#endif
