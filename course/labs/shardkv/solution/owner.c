/* owner.c - the way to the group that owns a shard.
 * Layer: shardkv. */
#include "course/labs/shardkv/solution/owner.h"

#include <stdlib.h>

#include "course/labs/shardctrler/solution/configuration.h"

struct replicas *owner_replicas(const struct configuration *config, int shard,
                                const struct directory *directory)
{
    int at = configuration_find(config, config->shards[shard].gid);

    if (at < 0) {
        return NULL;
    }
    const struct replica_group *group = &config->groups[at];
    struct labrpc_end **ends = lab_xcalloc(group->servers_count, sizeof(*ends));
    for (size_t i = 0; i < group->servers_count; i++) {
        ends[i] = directory_find(directory, group->servers[i].name);
        LAB_ASSERT(ends[i]);
    }
    struct replicas *replicas = replicas_new((int)group->servers_count, ends);
    free(ends);
    return replicas;
}
