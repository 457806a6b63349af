/* shard_map.c - the rules by which one configuration follows from another.
 * Layer: tester/cluster/harness/clients. See shard_map.h. */
#include "tester/cluster/harness/clients/shard_map.h"

#include <stdio.h>

static int occurrences(const int *numbers, int count, int number)
{
    int found = 0;
    for (int i = 0; i < count; i++) {
        found += numbers[i] == number;
    }
    return found;
}

bool map_has(const struct shard_map *map, int gid)
{
    return occurrences(map->gids, map->count, gid) > 0;
}

int map_load(const struct shard_map *map, int gid)
{
    return occurrences(map->owners, SHARD_COUNT, gid);
}

/* Has `large` the groups of `small`, these others, and no more? */
static bool has_more(const struct shard_map *large,
                     const struct shard_map *small, const int *gids, int count)
{
    for (int i = 0; i < large->count; i++) {
        int gid = large->gids[i];
        if (map_has(small, gid) + occurrences(gids, count, gid) != 1) {
            return false;
        }
    }
    return large->count == small->count + count;
}

bool map_equal(const struct shard_map *a, const struct shard_map *b)
{
    return a->number == b->number && map_moves(a, b) == 0 &&
           has_more(a, b, NULL, 0);
}

bool map_follows(const struct shard_map *before, const struct map_call *change,
                 const struct shard_map *after)
{
    if (change->op == MAP_JOIN) {
        return has_more(after, before, change->numbers, change->count);
    }
    if (change->op == MAP_LEAVE) {
        return has_more(before, after, change->numbers, change->count);
    }
    struct shard_map moved = *before;
    moved.number++;
    moved.owners[change->numbers[0]] = change->numbers[1];
    return map_equal(&moved, after);
}

bool map_is_balanced(const struct shard_map *map)
{
    for (int i = 0; i < map->count; i++) {
        int load = map_load(map, map->gids[i]);
        int share = SHARD_COUNT / map->count;
        if (load != share && load != share + 1) {
            return false;
        }
    }
    return true;
}

int map_moves(const struct shard_map *before, const struct shard_map *after)
{
    int moves = 0;
    for (int i = 0; i < SHARD_COUNT; i++) {
        moves += before->owners[i] != after->owners[i];
    }
    return moves;
}

/* Each group may keep its share, and as many groups as the division leaves over
 * may keep one more. Every other shard moves. */
int map_fewest_moves(const struct shard_map *before,
                     const struct shard_map *after)
{
    int kept = 0, larger = 0;
    for (int i = 0; i < after->count; i++) {
        int load = map_load(before, after->gids[i]);
        int share = SHARD_COUNT / after->count;
        kept += load < share ? load : share;
        larger += load > share && larger < SHARD_COUNT % after->count;
    }
    return SHARD_COUNT - kept - larger;
}

struct map_text numbers_text(const int *numbers, int count)
{
    struct map_text to = {"none"};
    size_t used = 0;
    for (int i = 0; i < count && used < sizeof(to.text); i++) {
        used += (size_t)snprintf(to.text + used, sizeof(to.text) - used, "%s%d",
                                 i > 0 ? " " : "", numbers[i]);
    }
    return to;
}

struct map_text map_text(const struct shard_map *map)
{
    struct map_text to;
    snprintf(to.text, sizeof(to.text), "%d (owners %.120s; groups %.140s)",
             map->number, numbers_text(map->owners, SHARD_COUNT).text,
             numbers_text(map->gids, map->count).text);
    return to;
}
