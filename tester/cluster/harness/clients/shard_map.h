/* shard_map.h - a configuration of shardctrler/shardctrler.h as plain data, and
 * the rules by which one follows from another.
 * Layer: tester/cluster/harness/clients. Pure functions. */
#ifndef TESTER_CLUSTER_HARNESS_CLIENTS_SHARD_MAP_H
#define TESTER_CLUSTER_HARNESS_CLIENTS_SHARD_MAP_H

#include "shardctrler/shardctrler.h"

enum { MAP_GROUPS_MAX = 40, CHANGE_NUMBERS_MAX = 12 };

struct shard_map {
    int number;
    int owners[SHARD_COUNT];
    int count;
    int gids[MAP_GROUPS_MAX]; /* rising */
};

/* A call of the controller's clerk. Its numbers are gids; a shard and a gid;
 * that of a configuration. */
enum map_op { MAP_JOIN, MAP_LEAVE, MAP_MOVE, MAP_QUERY };
struct map_call {
    enum map_op op;
    int count;
    int numbers[CHANGE_NUMBERS_MAX];
};

/* MAP_CALL(JOIN, 100, 101), MAP_CALL(MOVE, shard, 100) */
#define MAP_CALL(op, ...)                                                      \
    ((struct map_call){                                                        \
        MAP_##op, sizeof((int[]){__VA_ARGS__}) / sizeof(int), {__VA_ARGS__}})

/* Keys that begin with this letter are in shard number % SHARD_COUNT. */
static inline char shard_letter(int number)
{
    _Static_assert('d' % SHARD_COUNT == 0, "shard_of_key()");
    return (char)('d' + number % SHARD_COUNT);
}

bool map_has(const struct shard_map *map, int gid);
int map_load(const struct shard_map *map, int gid); /* its number of shards */
bool map_equal(const struct shard_map *a, const struct shard_map *b);

/* Can this change have made `after` of `before`, balance apart? */
bool map_follows(const struct shard_map *before, const struct map_call *change,
                 const struct shard_map *after);

/* Has no group two shards more than another? */
bool map_is_balanced(const struct shard_map *map);

/* The shards that change their owner; the fewest that have to, for a balance
 * among the groups of `after`. */
int map_moves(const struct shard_map *before, const struct shard_map *after);
int map_fewest_moves(const struct shard_map *before,
                     const struct shard_map *after);

/* "1 2 3"; "2 (owners 1 1 ... 2; groups 1 2)". What does not fit is cut. */
struct map_text {
    char text[300];
};
struct map_text numbers_text(const int *numbers, int count);
struct map_text map_text(const struct shard_map *map);

#endif
