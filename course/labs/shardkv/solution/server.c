/* server.c - a server of a group: its handlers, its creation and its end.
 * Layer: shardkv. */
#include "course/labs/shardkv/solution/server.h"

#include <stdlib.h>

SHARDKV_RPCS(&rpc_Operate, &rpc_Install);

/* kv may be freed when rsm_submit() returns to a handler. */
struct shard_reply shardkv_submit(struct shardkv *kv,
                                  const struct shard_command *command)
{
    struct bytes packed = PACK(shard_command, command);
    struct bytes result = {NULL, 0};
    struct shard_reply reply = {0};

    if (rsm_submit(kv->rsm, packed, &result)) {
        enum lab_err err = UNPACK(shard_reply, result, &reply);
        LAB_ASSERT(err == LAB_OK);
    }
    bytes_free(&packed);
    bytes_free(&result);
    return reply;
}

/* Only the machine can tell whether the group serves the shard: the log may
 * hold a new configuration that is not executed yet. */
void on_Operate(struct shardkv *kv, const struct shard_command *command,
                struct shard_reply *reply)
{
    *reply = shardkv_submit(kv, command);
}

/* A shard that comes before its configuration must be sent again. One that
 * comes twice is acknowledged twice: the first reply may have been lost. */
void on_Install(struct shardkv *kv, const struct shard_command *command,
                struct shard_reply *reply)
{
    pthread_mutex_lock(&kv->mu);
    bool is_early = command->number > kv->config.number;
    pthread_mutex_unlock(&kv->mu);
    if (!is_early) {
        *reply = shardkv_submit(kv, command);
    }
}

struct shardkv *shardkv_make(const struct shardkv_config *config)
{
    struct shardkv *kv = lab_xcalloc(1, sizeof(*kv));
    struct rsm_config below = {
        .raft = config->raft,
        .max_raft_state = config->max_raft_state,
        .machine = shardkv_machine(kv),
    };

    kv->gid = config->gid;
    kv->directory = config->ctrler.directory;
    kv->ctrler = ctrler_clerk_make(&config->ctrler);
    pthread_mutex_init(&kv->mu, NULL);
    pthread_cond_init(&kv->changed, NULL);
    kv->rsm = rsm_make(&below);
    migrate_begin(kv);
    return kv;
}

void shardkv_kill(struct shardkv *kv)
{
    migrate_end(kv);
    rsm_kill(kv->rsm);
    ctrler_clerk_free(kv->ctrler);
    for (int i = 0; i < SHARD_COUNT; i++) {
        shard_release(&kv->shards[i]);
    }
    FREE(configuration, &kv->config);
    pthread_cond_destroy(&kv->changed);
    pthread_mutex_destroy(&kv->mu);
    free(kv);
}
