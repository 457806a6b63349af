/* server.c - a server of a group: its shards as the machine of an rsm.
 * Layer: shardkv1. It knows no configuration, and calls no other group. */
#include <stdlib.h>

#include "course/labs/kvraft1/solution/submit.h"
#include "course/labs/shardkv1/solution/shard.h"

SHARDKV1_RPCS(&rpc_Serve, &rpc_Freeze, &rpc_Install, &rpc_Delete);

struct shardkv1 {
    struct rsm *rsm;
    int gid;
    struct shard shards[SHARDKV1_SHARDS];
};

/* ---- Commands ------------------------------------------------------------*/

static struct outcome execute_serve(struct shardkv1 *kv, struct bytes args)
{
    struct access access = {0};

    enum lab_err err = UNPACK(access, args, &access);
    LAB_ASSERT(err == LAB_OK);
    struct shard *shard = &kv->shards[shardkv1_shard_of(access.key)];
    struct outcome outcome = shard_serve(shard, &access);
    FREE(access, &access);
    return outcome;
}

static struct outcome execute_move(struct shardkv1 *kv, enum op op,
                                   struct bytes args)
{
    struct outcome outcome = {.done = true};
    struct move move = {0};

    enum lab_err err = UNPACK(move, args, &move);
    LAB_ASSERT(err == LAB_OK);
    struct shard *shard = &kv->shards[move.shard];
    if (op == OP_FREEZE) {
        outcome.value = shard_freeze(shard, move.number);
    } else if (op == OP_INSTALL) {
        shard_install(shard, move.number, move.table);
    } else {
        shard_delete(shard, move.number);
    }
    FREE(move, &move);
    return outcome;
}

static struct bytes execute(void *self, struct bytes packed)
{
    struct command command = {0};

    enum lab_err err = UNPACK(command, packed, &command);
    LAB_ASSERT(err == LAB_OK); /* only servers write commands */
    struct outcome outcome = command.op == OP_SERVE
                                 ? execute_serve(self, command.args)
                                 : execute_move(self, command.op, command.args);
    FREE(command, &command);
    return result_of(outcome);
}

/* ---- Snapshots -----------------------------------------------------------*/

RECORD(saved_shard, U64(number) BOOL(serving) BYTES(table));
RECORD(saved_group, LIST(saved_shard, shards));

static struct bytes snapshot(void *self)
{
    struct shardkv1 *kv = self;
    struct saved_group saved = {.shards_count = SHARDKV1_SHARDS};

    saved.shards = lab_xcalloc(SHARDKV1_SHARDS, sizeof(saved.shards[0]));
    for (int i = 0; i < SHARDKV1_SHARDS; i++) {
        saved.shards[i].number = kv->shards[i].number;
        saved.shards[i].serving = kv->shards[i].serving;
        saved.shards[i].table = table_pack(&kv->shards[i].store);
    }
    struct bytes packed = PACK(saved_group, &saved);
    FREE(saved_group, &saved);
    return packed;
}

/* Back to the state of a new group, which owns no memory. */
static void reset(struct shardkv1 *kv)
{
    for (int i = 0; i < SHARDKV1_SHARDS; i++) {
        store_release(&kv->shards[i].store);
        kv->shards[i].number = 0;
        kv->shards[i].serving = kv->gid == SHARDKV1_FIRST_GID;
    }
}

static void restore(void *self, struct bytes packed)
{
    struct shardkv1 *kv = self;
    struct saved_group saved = {0};

    enum lab_err err = UNPACK(saved_group, packed, &saved);
    LAB_ASSERT(err == LAB_OK);
    reset(kv);
    for (size_t i = 0; i < saved.shards_count; i++) {
        kv->shards[i].number = saved.shards[i].number;
        kv->shards[i].serving = saved.shards[i].serving;
        table_unpack(&kv->shards[i].store, saved.shards[i].table);
    }
    FREE(saved_group, &saved);
}

/* ---- Handlers ------------------------------------------------------------*/

/* Frees args. */
static void handle(struct shardkv1 *kv, enum op op, struct bytes args,
                   struct outcome *reply)
{
    struct command command = {op, args};

    submit(kv->rsm, PACK(command, &command), reply);
    FREE(command, &command);
}

void on_Serve(struct shardkv1 *kv, const struct access *args,
              struct outcome *reply)
{
    handle(kv, OP_SERVE, PACK(access, args), reply);
}

void on_Freeze(struct shardkv1 *kv, const struct move *args,
               struct outcome *reply)
{
    handle(kv, OP_FREEZE, PACK(move, args), reply);
}

void on_Install(struct shardkv1 *kv, const struct move *args,
                struct outcome *reply)
{
    handle(kv, OP_INSTALL, PACK(move, args), reply);
}

void on_Delete(struct shardkv1 *kv, const struct move *args,
               struct outcome *reply)
{
    handle(kv, OP_DELETE, PACK(move, args), reply);
}

/* ---- Creating and ending -------------------------------------------------*/

struct shardkv1 *shardkv1_make(const struct shardkv1_config *config)
{
    struct shardkv1 *kv = lab_xcalloc(1, sizeof(*kv));
    struct rsm_config below = {
        .raft = config->kv.raft,
        .max_raft_state = config->kv.max_raft_state,
        .machine = {kv, execute, snapshot, restore},
    };

    kv->gid = config->gid;
    reset(kv);
    kv->rsm = rsm_make(&below);
    return kv;
}

void shardkv1_kill(struct shardkv1 *kv)
{
    rsm_kill(kv->rsm);
    reset(kv);
    free(kv);
}
