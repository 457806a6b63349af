/* machine.c - the replicated state of a group: configuration and shards.
 * Layer: shardkv.
 *
 * Any command may be in the log twice, or long after it was proposed. So each
 * checks here, in log order, whether it still applies. */
#include "course/labs/shardkv/solution/server.h"

/* ---- Clients -------------------------------------------------------------*/

/* Store the value of a get, borrowed from the shard, or the refusal. */
static void operate(struct shardkv *kv, const struct shard_command *command,
                    struct shard_reply *reply)
{
    struct shard *shard = &kv->shards[shard_of_key(command->key)];

    /* First: a refused write must not count as executed. */
    if (shard->phase != SERVING) {
        reply->served = false;
        return;
    }
    if (command->op == SHARD_GET) {
        reply->value = store_get(&shard->store, command->key);
        return;
    }
    if (!sessions_begin(&shard->sessions, command->client, command->seq)) {
        return;
    }
    if (command->op == SHARD_APPEND) {
        store_append(&shard->store, command->key, command->value);
    } else {
        store_put(&shard->store, command->key, command->value);
    }
}

/* ---- Migration -----------------------------------------------------------*/

bool shardkv_is_settled(const struct shardkv *kv)
{
    for (int i = 0; i < SHARD_COUNT; i++) {
        if (kv->shards[i].phase == AWAITED || kv->shards[i].phase == FROZEN) {
            return false;
        }
    }
    return true;
}

static void set_config(struct shardkv *kv, struct bytes packed)
{
    FREE(configuration, &kv->config);
    enum lab_err err = UNPACK(configuration, packed, &kv->config);
    LAB_ASSERT(err == LAB_OK);
    pthread_cond_broadcast(&kv->changed);
}

static void adopt(struct shardkv *kv, const struct shard_command *command)
{
    bool is_first = kv->config.groups_count == 0; /* nobody has data yet */

    if (command->number != kv->config.number + 1) {
        return;
    }
    LAB_ASSERT(shardkv_is_settled(kv)); /* as it was when this was proposed */
    set_config(kv, command->value);
    lab_log("shard", "adopts configuration %d", kv->config.number);
    for (int i = 0; i < SHARD_COUNT; i++) {
        struct shard *shard = &kv->shards[i];
        bool owns = kv->config.shards[i].gid == kv->gid;
        if (owns && shard->phase == ABSENT) {
            shard->phase = is_first ? SERVING : AWAITED;
        } else if (!owns && shard->phase == SERVING) {
            shard->phase = FROZEN;
        }
    }
}

static void install(struct shardkv *kv, const struct shard_command *command)
{
    struct shard *shard = &kv->shards[command->shard];

    LAB_ASSERT(command->number <= kv->config.number); /* on_Install() */
    if (command->number == kv->config.number && shard->phase == AWAITED) {
        lab_log("shard", "installs shard %d", command->shard);
        shard_load(shard, command->value);
        shard->phase = SERVING;
    }
}

static void discard(struct shardkv *kv, const struct shard_command *command)
{
    struct shard *shard = &kv->shards[command->shard];

    if (command->number == kv->config.number && shard->phase == FROZEN) {
        lab_log("shard", "deletes shard %d", command->shard);
        shard_release(shard);
        shard->phase = ABSENT;
    }
}

static struct bytes execute(void *self, struct bytes packed)
{
    struct shardkv *kv = self;
    struct shard_command command = {0};
    struct shard_reply reply = {.done = true, .served = true};

    enum lab_err err = UNPACK(shard_command, packed, &command);
    LAB_ASSERT(err == LAB_OK);
    pthread_mutex_lock(&kv->mu);
    switch ((enum shard_op)command.op) {
    case SHARD_GET:
    case SHARD_PUT:
    case SHARD_APPEND:
        operate(kv, &command, &reply);
        break;
    case SHARD_ADOPT:
        adopt(kv, &command);
        break;
    case SHARD_INSTALL:
        install(kv, &command);
        break;
    case SHARD_DELETE:
        discard(kv, &command);
        break;
    case SHARD_NO_OP:
        break;
    }
    struct bytes result = PACK(shard_reply, &reply);
    pthread_mutex_unlock(&kv->mu);
    FREE(shard_command, &command);
    return result;
}

/* ---- Snapshots -----------------------------------------------------------*/

RECORD(saved_shard, INT(phase) BYTES(content));
RECORD(saved_group, BYTES(config) LIST(saved_shard, shards));

static struct bytes snapshot(void *self)
{
    struct shardkv *kv = self;
    struct saved_group saved = {
        .shards = lab_xcalloc(SHARD_COUNT, sizeof(struct saved_shard)),
        .shards_count = SHARD_COUNT,
    };

    pthread_mutex_lock(&kv->mu);
    saved.config = PACK(configuration, &kv->config);
    for (int i = 0; i < SHARD_COUNT; i++) {
        saved.shards[i].phase = (int)kv->shards[i].phase;
        saved.shards[i].content = shard_pack(&kv->shards[i]);
    }
    pthread_mutex_unlock(&kv->mu);
    struct bytes packed = PACK(saved_group, &saved);
    FREE(saved_group, &saved);
    return packed;
}

static void restore(void *self, struct bytes packed)
{
    struct shardkv *kv = self;
    struct saved_group saved = {0};

    enum lab_err err = UNPACK(saved_group, packed, &saved);
    LAB_ASSERT(err == LAB_OK && saved.shards_count == SHARD_COUNT);
    pthread_mutex_lock(&kv->mu);
    set_config(kv, saved.config);
    for (int i = 0; i < SHARD_COUNT; i++) {
        kv->shards[i].phase = (enum shard_phase)saved.shards[i].phase;
        shard_load(&kv->shards[i], saved.shards[i].content);
    }
    pthread_mutex_unlock(&kv->mu);
    FREE(saved_group, &saved);
}

struct rsm_machine shardkv_machine(struct shardkv *kv)
{
    return (struct rsm_machine){kv, execute, snapshot, restore};
}
