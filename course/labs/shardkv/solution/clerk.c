/* clerk.c - a client: asks the owner of a shard, and the controller when that
 * fails.
 * Layer: shardkv. */
#include <stdlib.h>

#include "kvraft/clock.h"
#include "course/labs/shardkv/solution/messages.h"
#include "course/labs/shardkv/solution/owner.h"

/* When the controller knows nothing new, the shard is on its way or its group
 * has no leader. */
#define PAUSE_MS 100

struct shardkv_clerk {
    uint64_t id;
    uint64_t seq; /* of the last put or append, in whichever shard */
    struct directory directory;
    struct ctrler_clerk *ctrler;
    int number;                           /* of the configuration, */
    struct replicas *owners[SHARD_COUNT]; /* in which these own; NULL: none */
};

struct shardkv_clerk *shardkv_clerk_make(const struct clerk_config *config)
{
    struct shardkv_clerk *ck = lab_xcalloc(1, sizeof(*ck));

    ck->id = config->id;
    ck->directory = config->directory;
    ck->ctrler = ctrler_clerk_make(config);
    return ck;
}

static void free_owners(struct shardkv_clerk *ck)
{
    for (int shard = 0; shard < SHARD_COUNT; shard++) {
        if (ck->owners[shard]) {
            replicas_free(ck->owners[shard]);
        }
    }
}

void shardkv_clerk_free(struct shardkv_clerk *ck)
{
    free_owners(ck);
    ctrler_clerk_free(ck->ctrler);
    free(ck);
}

/* Has the controller a newer configuration? Groups go on serving while it is
 * down, so do not wait for it. */
static bool refresh(struct shardkv_clerk *ck)
{
    struct configuration config = {0};
    bool is_new = ctrler_try_query(ck->ctrler, LATEST, &config) &&
                  config.number > ck->number;

    if (is_new) {
        free_owners(ck);
        ck->number = config.number;
        for (int shard = 0; shard < SHARD_COUNT; shard++) {
            ck->owners[shard] = owner_replicas(&config, shard, &ck->directory);
        }
    }
    FREE(configuration, &config);
    return is_new;
}

/* The command keeps its serial number at every group: the former owner may
 * have executed it, and only its reply was lost. */
static struct bytes run(struct shardkv_clerk *ck, struct shard_command command)
{
    struct request request = {"ShardKV.Operate", &rpc_Operate, &command,
                              .rounds = 1};

    for (;;) {
        struct replicas *owner = ck->owners[shard_of_key(command.key)];
        struct shard_reply reply = {0};
        if (owner && replicas_call(owner, &request, &reply) && reply.served) {
            return reply.value;
        }
        if (!refresh(ck)) {
            clock_sleep_ms(PAUSE_MS);
        }
    }
}

struct bytes shardkv_get(struct shardkv_clerk *ck, struct bytes key)
{
    return run(ck, (struct shard_command){SHARD_GET, .key = key});
}

void shardkv_put(struct shardkv_clerk *ck, struct bytes key, struct bytes value)
{
    run(ck, (struct shard_command){SHARD_PUT, ck->id, ++ck->seq, .key = key,
                                   .value = value});
}

void shardkv_append(struct shardkv_clerk *ck, struct bytes key,
                    struct bytes value)
{
    run(ck, (struct shard_command){SHARD_APPEND, ck->id, ++ck->seq, .key = key,
                                   .value = value});
}
