/* configuration.h - changes to a configuration.
 * Layer: shardctrler. Each replica computes them by itself, so the results
 * depend on nothing but the arguments. */
#ifndef SHARDCTRLER_CONFIGURATION_H
#define SHARDCTRLER_CONFIGURATION_H

#include "shardctrler/shardctrler.h"

/* Return configuration 0, the caller's to FREE. */
struct configuration configuration_first(void);

/* Return the index of a group in config->groups; -1: it is absent. */
int configuration_find(const struct configuration *config, int gid);

/* Add a copy of a group unless it is present; remove one if it is. Neither
 * moves a shard. */
void configuration_add(struct configuration *config,
                       const struct replica_group *group);
void configuration_remove(struct configuration *config, int gid);

/* Divide the shards evenly among the groups, with the fewest moves. */
void configuration_balance(struct configuration *config);

#endif
