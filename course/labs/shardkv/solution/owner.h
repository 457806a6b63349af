/* owner.h - the way to the group that owns a shard.
 * Layer: shardkv. For clerks and servers. */
#ifndef SHARDKV_OWNER_H
#define SHARDKV_OWNER_H

#include "kvraft/replicas.h"
#include "shardkv/shardkv.h"

/* Return its servers, the caller's to free; NULL: the shard has no owner. */
struct replicas *owner_replicas(const struct configuration *config, int shard,
                                const struct directory *directory);

#endif
