/* pulling.c - a right sharded service of another design, without the
 * challenges: the tests must not depend on that of the reference. Layer: tests;
 * in place of all of shardkv's reference but shard.c.
 *
 * The new owner pulls, one shard after the other; the old one keeps a copy for
 * ever and goes on. A group serves only clerks with its own configuration, and
 * none while it waits. Every call blocks. */
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <time.h>

#include "kvraft/rsm_leader.h"
#include "shardkv/shardkv.h"
#include "course/labs/shardctrler/solution/configuration.h"
#include "course/labs/shardkv/solution/shard.h"

enum { GET, PUT, APPEND, ADOPT, PULL, INSTALL, NO_OP };
static const struct timespec poll_time = {.tv_nsec = 100000000};

RECORD(op, INT(kind) INT(number) INT(shard) U64(client) U64(seq) BYTES(key)
               BYTES(value));
RECORD(result, BOOL(ok) BYTES(value));
RECORD(state, BYTES(before) BYTES(config) LIST(op, shards) LIST(op, given));
SHARDKV_RPC(Op, op, result);
SHARDKV_RPCS(&rpc_Op);

struct shardkv {
    struct shardkv_config setup;
    struct rsm *rsm;
    pthread_t puller;
    atomic_bool killed;
    pthread_mutex_t mu;
    struct configuration before, config;
    struct shard shards[SHARD_COUNT];
    struct state kept; /* only `given` */
};

/* Ask each server of the shard's owner once. */
static struct result ask(const struct directory *directory,
                         const struct configuration *config,
                         const struct op *op)
{
    struct result result = {0};
    if (config->groups_count == 0) {
        return result;
    }
    const struct replica_group *group = &config->groups[configuration_find(
        config, config->shards[op->shard].gid)];
    for (size_t i = 0; i < group->servers_count && !result.ok; i++) {
        (void)call_Op(directory_find(directory, group->servers[i].name), op,
                      &result);
    }
    return result;
}

/* ---- The machine ---------------------------------------------------------*/

static int awaited(const struct shardkv *kv)
{
    int shard = SHARD_COUNT - 1;
    while (shard >= 0 && kv->shards[shard].phase != AWAITED) {
        shard--;
    }
    return shard;
}

static void adopt(struct shardkv *kv, const struct op *op)
{
    struct state *kept = &kv->kept;
    FREE(configuration, &kv->before);
    kv->before = kv->config;
    kv->config = (struct configuration){0};
    (void)UNPACK(configuration, op->value, &kv->config);
    for (int i = 0; i < SHARD_COUNT; i++) {
        struct shard *shard = &kv->shards[i];
        bool owns = kv->config.shards[i].gid == kv->setup.gid;
        if (owns && shard->phase == ABSENT) {
            shard->phase = op->number == 1 ? SERVING : AWAITED;
        } else if (!owns && shard->phase == SERVING) {
            kept->given = lab_xrealloc(kept->given,
                                       (kept->given_count + 1) * sizeof(*op));
            kept->given[kept->given_count++] =
                (struct op){PULL, op->number, i, .value = shard_pack(shard)};
            shard->phase = ABSENT;
        }
    }
}

static struct result perform(struct shardkv *kv, const struct op *op)
{
    struct shard *shard = &kv->shards[op->shard];
    bool current = op->number == kv->config.number;
    for (size_t i = 0; op->kind == PULL && i < kv->kept.given_count; i++) {
        const struct op *given = &kv->kept.given[i];
        if (given->number == op->number && given->shard == op->shard) {
            return (struct result){true, given->value};
        }
    }
    if (op->kind == ADOPT && op->number == kv->config.number + 1) {
        adopt(kv, op);
    } else if (op->kind == INSTALL && current && shard->phase == AWAITED) {
        shard_load(shard, op->value);
        shard->phase = SERVING;
    }
    if (op->kind > APPEND || !current || shard->phase != SERVING ||
        awaited(kv) >= 0) {
        return (struct result){.ok = false};
    }
    if (op->kind == GET) {
        return (struct result){true, store_get(&shard->store, op->key)};
    }
    if (sessions_begin(&shard->sessions, op->client, op->seq)) {
        (op->kind == PUT ? store_put : store_append)(&shard->store, op->key,
                                                     op->value);
    }
    return (struct result){.ok = true};
}

static struct bytes execute(void *self, struct bytes command)
{
    struct shardkv *kv = self;
    struct op op = {0};
    (void)UNPACK(op, command, &op);
    pthread_mutex_lock(&kv->mu);
    struct result result = perform(kv, &op);
    pthread_mutex_unlock(&kv->mu);
    FREE(op, &op);
    return PACK(result, &result);
}

static struct bytes snapshot(void *self)
{
    struct shardkv *kv = self;
    struct state state = {PACK(configuration, &kv->before),
                          PACK(configuration, &kv->config),
                          lab_xcalloc(SHARD_COUNT, sizeof(struct op)),
                          .shards_count = SHARD_COUNT};
    for (int i = 0; i < SHARD_COUNT; i++) {
        state.shards[i].kind = (int)kv->shards[i].phase;
        state.shards[i].value = shard_pack(&kv->shards[i]);
    }
    struct bytes packed = PACK(state, &state);
    record_pack_onto(&record_state, &kv->kept, &packed);
    FREE(state, &state);
    return packed;
}

static void release(struct shardkv *kv)
{
    FREE(configuration, &kv->before);
    FREE(configuration, &kv->config);
    FREE(state, &kv->kept);
    for (int i = 0; i < SHARD_COUNT; i++) {
        shard_release(&kv->shards[i]);
    }
}

static void restore(void *self, struct bytes packed)
{
    struct shardkv *kv = self;
    struct state state = {0};
    (void)UNPACK(state, packed, &state);
    struct state kept = {.given = state.given,
                         .given_count = state.given_count};
    pthread_mutex_lock(&kv->mu);
    release(kv);
    (void)UNPACK(configuration, state.before, &kv->before);
    (void)UNPACK(configuration, state.config, &kv->config);
    record_copy(&record_state, &kept, &kv->kept);
    for (int i = 0; i < SHARD_COUNT; i++) {
        kv->shards[i].phase = (enum shard_phase)state.shards[i].kind;
        shard_load(&kv->shards[i], state.shards[i].value);
    }
    pthread_mutex_unlock(&kv->mu);
    FREE(state, &state);
}

/* ---- The server ----------------------------------------------------------*/

void on_Op(struct shardkv *kv, const struct op *op, struct result *result)
{
    struct bytes command = PACK(op, op), packed = {NULL, 0};
    if (rsm_submit(kv->rsm, command, &packed)) {
        (void)UNPACK(result, packed, result);
    }
    bytes_free(&command);
    bytes_free(&packed);
}

/* Has it installed a shard? */
static bool advance(struct shardkv *kv, struct ctrler_clerk *ctrler)
{
    struct configuration before = {0}, next = {0};
    pthread_mutex_lock(&kv->mu);
    struct op op = {PULL, kv->config.number, .shard = awaited(kv)};
    record_copy(&record_configuration, &kv->before, &before);
    pthread_mutex_unlock(&kv->mu);
    if (op.shard >= 0) {
        struct result pulled = ask(&kv->setup.ctrler.directory, &before, &op);
        op.kind = pulled.ok ? INSTALL : NO_OP;
        op.value = pulled.value;
    } else {
        bool is_new = ctrler_try_query(ctrler, op.number + 1, &next) &&
                      next.number > op.number;
        op = (struct op){is_new ? ADOPT : NO_OP, next.number,
                         .value = PACK(configuration, &next)};
    }
    if (op.kind != NO_OP) {
        on_Op(kv, &op, &(struct result){0});
    }
    bytes_free(&op.value);
    FREE(configuration, &before);
    FREE(configuration, &next);
    return op.kind == INSTALL;
}

static void *pull(void *argument)
{
    struct shardkv *kv = argument;
    struct ctrler_clerk *ctrler = ctrler_clerk_make(&kv->setup.ctrler);
    while (!kv->killed) {
        if (!rsm_raft_state(kv->rsm).is_leader || !advance(kv, ctrler)) {
            nanosleep(&poll_time, NULL);
        }
    }
    ctrler_clerk_free(ctrler);
    return NULL;
}

struct shardkv *shardkv_make(const struct shardkv_config *config)
{
    struct shardkv *kv = lab_xcalloc(1, sizeof(*kv));
    kv->setup = *config;
    pthread_mutex_init(&kv->mu, NULL);
    kv->rsm = rsm_make(&(struct rsm_config){config->raft,
                                            config->max_raft_state,
                                            {kv, execute, snapshot, restore}});
    pthread_create(&kv->puller, NULL, pull, kv);
    return kv;
}

void shardkv_kill(struct shardkv *kv)
{
    kv->killed = true;
    rsm_refuse(kv->rsm);
    pthread_join(kv->puller, NULL);
    rsm_kill(kv->rsm);
    release(kv);
    free(kv);
}

/* ---- The clerk -----------------------------------------------------------*/

struct shardkv_clerk {
    struct clerk_config setup;
    struct ctrler_clerk *ctrler;
    struct configuration config;
    uint64_t seq;
};

struct shardkv_clerk *shardkv_clerk_make(const struct clerk_config *config)
{
    struct shardkv_clerk *ck = lab_xcalloc(1, sizeof(*ck));
    ck->setup = *config;
    ck->ctrler = ctrler_clerk_make(config);
    return ck;
}

void shardkv_clerk_free(struct shardkv_clerk *ck)
{
    ctrler_clerk_free(ck->ctrler);
    FREE(configuration, &ck->config);
    free(ck);
}

static struct bytes run(struct shardkv_clerk *ck, int kind, struct bytes key,
                        struct bytes value)
{
    struct op op = {kind, 0,    shard_of_key(key), ck->setup.id, ++ck->seq,
                    key,  value};
    for (;;) {
        op.number = ck->config.number;
        struct result result = ask(&ck->setup.directory, &ck->config, &op);
        if (result.ok) {
            return result.value;
        }
        nanosleep(&poll_time, NULL);
        FREE(configuration, &ck->config);
        ck->config = ctrler_query(ck->ctrler, LATEST);
    }
}

struct bytes shardkv_get(struct shardkv_clerk *ck, struct bytes key)
{
    return run(ck, GET, key, (struct bytes){NULL, 0});
}

void shardkv_put(struct shardkv_clerk *ck, struct bytes key, struct bytes value)
{
    run(ck, PUT, key, value);
}

void shardkv_append(struct shardkv_clerk *ck, struct bytes key,
                    struct bytes value)
{
    run(ck, APPEND, key, value);
}
