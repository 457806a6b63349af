/* configuration.c - changes to a configuration.
 * Layer: shardctrler. */
#include "course/labs/shardctrler/solution/configuration.h"

struct configuration configuration_first(void)
{
    return (struct configuration){
        .shards = lab_xcalloc(SHARD_COUNT, sizeof(struct group_id)),
        .shards_count = SHARD_COUNT,
    };
}

/* ---- Groups --------------------------------------------------------------*/

int configuration_find(const struct configuration *config, int gid)
{
    for (size_t i = 0; i < config->groups_count; i++) {
        if (config->groups[i].gid == gid) {
            return (int)i;
        }
    }
    return -1;
}

void configuration_add(struct configuration *config,
                       const struct replica_group *group)
{
    struct replica_group copy = {0};

    if (configuration_find(config, group->gid) >= 0) {
        return;
    }
    record_copy(&record_replica_group, group, &copy);
    config->groups =
        lab_xrealloc(config->groups, (config->groups_count + 1) * sizeof(copy));
    config->groups[config->groups_count++] = copy;
}

void configuration_remove(struct configuration *config, int gid)
{
    int at = configuration_find(config, gid);

    if (at >= 0) {
        FREE(replica_group, &config->groups[at]);
        config->groups[at] = config->groups[--config->groups_count];
    }
}

/* ---- Balance -------------------------------------------------------------*/

static int load(const struct configuration *config, int gid)
{
    int count = 0;

    for (int shard = 0; shard < SHARD_COUNT; shard++) {
        count += config->shards[shard].gid == gid;
    }
    return count;
}

/* The first group with the fewest shards; 0: there is no group. */
static int lightest(const struct configuration *config)
{
    int best = 0;

    for (size_t i = 0; i < config->groups_count; i++) {
        int gid = config->groups[i].gid;
        if (best == 0 || load(config, gid) < load(config, best)) {
            best = gid;
        }
    }
    return best;
}

/* The first shard of a group with the most shards. */
static struct group_id *most_crowded(struct configuration *config)
{
    struct group_id *best = &config->shards[0];

    for (int shard = 1; shard < SHARD_COUNT; shard++) {
        if (load(config, config->shards[shard].gid) > load(config, best->gid)) {
            best = &config->shards[shard];
        }
    }
    return best;
}

/* A group that receives has at most one shard more than the lightest from then
 * on, so it never gives: no move is wasted. */
void configuration_balance(struct configuration *config)
{
    for (int shard = 0; shard < SHARD_COUNT; shard++) {
        if (configuration_find(config, config->shards[shard].gid) < 0) {
            config->shards[shard].gid = lightest(config);
        }
    }
    for (;;) {
        struct group_id *owner = most_crowded(config);
        int to = lightest(config);
        if (load(config, owner->gid) <= load(config, to) + 1) {
            return;
        }
        owner->gid = to;
    }
}
