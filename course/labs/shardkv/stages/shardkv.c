/* shardkv.c - the skeleton of this lab, filled in one stage at a time.
 * Stages: static moves shardkv
 * The new owner pulls a shard. Before challenge 1 the old owner keeps its copy
 * forever; before challenge 2 a group serves nothing while a shard is missing.
 */
#include <pthread.h>
#ifdef __cplusplus
#include <atomic>
using std::atomic_bool;
#else
#include <stdatomic.h>
#endif
#include <stdlib.h>
#include <time.h>

#include "shardkv/shardkv.h"
#include "course/stages/table.h"
#include "course/stages/waiters.h"

enum { GET, PUT, APPEND, NOTHING, CONFIGURE, INSTALL, DISCARD, PULL, ARRIVED };
enum { PAUSE_MS = 100 };

RECORD(access, INT(kind) BYTES(key) BYTES(value) U64(clerk) U64(seq) INT(number)
                   INT(shard));
RECORD(outcome, BOOL(done) BYTES(value));

enum { VALUES, CLERKS, TABLES };
/* from names the old owner until the shard has arrived. */
RECORD(shard, LIST(table, tables) LIST(replica_group, from));
/* A shard that this group lost in configuration number. */
RECORD(parcel, INT(number) INT(shard) BYTES(data) LIST(replica_group, to));
RECORD(state,
       LIST(configuration, current) LIST(shard, shards) LIST(parcel, outbox));

SHARDKV_RPC(Access, access, outcome);
SHARDKV_RPCS(&rpc_Access);

static void rest(void)
{
    nanosleep(&(struct timespec){.tv_nsec = PAUSE_MS * 1000000L}, NULL);
}

/* NULL: the shard has no owner. */
static const struct replica_group *owner_of(const struct configuration *config,
                                            int shard)
{
    for (size_t i = 0; i < config->groups_count; i++) {
        if (config->groups[i].gid == config->shards[shard].gid) {
            return &config->groups[i];
        }
    }
    return NULL;
}

/* ---- The server ----------------------------------------------------------*/

struct shardkv {
    struct shardkv_config config;
    struct raft *rf;
    pthread_t executor, watcher;
    atomic_bool killed;

    struct waiters waiters;
    pthread_mutex_t mu; /* guards what follows */
    struct state state; /* only the executor changes it */
};

static struct shard empty_shard(void)
{
    return (struct shard){.tables = lab_xcalloc(TABLES, sizeof(struct table)),
                          .tables_count = TABLES};
}

static bool settled(const struct state *state)
{
    for (int i = 0; i < SHARD_COUNT; i++) {
        if (state->shards[i].from) {
            return false;
        }
    }
    return true;
}

static bool serves(struct shardkv *kv, int shard)
{
    const struct replica_group *owner = owner_of(kv->state.current, shard);
    bool mine = owner && owner->gid == kv->config.gid;
#if STAGE >= 3
    return mine && !kv->state.shards[shard].from;
#else
    return mine && settled(&kv->state);
#endif
}

static void serve(struct shardkv *kv, const struct access *access,
                  struct outcome *outcome)
{
    int shard = shard_of_key(access->key);
    if (!serves(kv, shard)) {
        return;
    }
    struct table *tables = kv->state.shards[shard].tables;
    if (access->kind == GET) {
        outcome->value = table_read(&tables[VALUES], access->key);
    } else if (first_time(&tables[CLERKS], access->clerk, access->seq)) {
        table_write(&tables[VALUES], access->key, access->value,
                    access->kind == APPEND);
    }
    outcome->done = true;
}

#if STAGE >= 2
static struct replica_group *copy_group(const struct replica_group *group)
{
    struct replica_group *copy = lab_xcalloc(1, sizeof(*copy));
    record_copy(&record_replica_group, group, copy);
    return copy;
}

static void begin_move(struct shardkv *kv, const struct configuration *next,
                       int i)
{
    struct state *state = &kv->state;
    struct shard *shard = &state->shards[i];
    const struct replica_group *from = owner_of(state->current, i);
    const struct replica_group *to = owner_of(next, i);
    if (!from || !to || from->gid == to->gid) {
        return;
    }
    if (to->gid == kv->config.gid) {
        shard->from = copy_group(from);
        shard->from_count = 1;
    } else if (from->gid == kv->config.gid) {
        struct parcel parcel = {next->number, i, PACK(shard, shard),
                                copy_group(to), 1};
        state->outbox = lab_xrealloc(state->outbox, (state->outbox_count + 1) *
                                                        sizeof(parcel));
        state->outbox[state->outbox_count++] = parcel;
        FREE(shard, shard);
        *shard = empty_shard();
    }
}

static struct parcel *find_parcel(struct state *state, int number, int shard)
{
    for (size_t i = 0; i < state->outbox_count; i++) {
        if (state->outbox[i].number == number &&
            state->outbox[i].shard == shard) {
            return &state->outbox[i];
        }
    }
    return NULL;
}

static void continue_move(struct state *state, const struct access *step,
                          struct outcome *outcome)
{
    struct shard *shard = &state->shards[step->shard];
    struct parcel *parcel = find_parcel(state, step->number, step->shard);
    bool awaited = step->number == state->current->number && shard->from;
    if (step->kind == PULL && parcel) {
        *outcome = (struct outcome){true, bytes_copy(parcel->data)};
    } else if (step->kind == INSTALL && awaited) {
        FREE(shard, shard);
        enum lab_err err = UNPACK(shard, step->value, shard);
        LAB_ASSERT(err == LAB_OK);
    }
#if STAGE >= 3
    if (step->kind == ARRIVED) {
        outcome->done = step->number <= state->current->number && !awaited;
    } else if (step->kind == DISCARD && parcel) {
        FREE(parcel, parcel);
        *parcel = state->outbox[--state->outbox_count];
    }
#endif
}
#endif

static void configure(struct shardkv *kv, const struct access *access)
{
    if (access->number != kv->state.current->number + 1 ||
        !settled(&kv->state)) {
        return;
    }
    struct configuration next = {0};
    enum lab_err err = UNPACK(configuration, access->value, &next);
    LAB_ASSERT(err == LAB_OK);
#if STAGE >= 2
    for (int i = 0; i < SHARD_COUNT; i++) {
        begin_move(kv, &next, i);
    }
#endif
    FREE(configuration, kv->state.current);
    *kv->state.current = next;
}

static struct outcome execute(struct shardkv *kv, const struct access *access)
{
    struct outcome outcome = {0};
    pthread_mutex_lock(&kv->mu);
    if (access->kind <= APPEND) {
        serve(kv, access, &outcome);
    } else if (access->kind == CONFIGURE) {
        configure(kv, access);
    }
#if STAGE >= 2
    if (access->kind >= INSTALL) {
        continue_move(&kv->state, access, &outcome);
    }
#endif
    pthread_mutex_unlock(&kv->mu);
    return outcome;
}

static struct outcome submit(struct shardkv *kv, struct access access)
{
    struct bytes command = PACK(access, &access);
    struct bytes result = {0};
    struct outcome outcome = {0};
    if (waiters_submit(&kv->waiters, kv->rf, command, &result)) {
        enum lab_err err = UNPACK(outcome, result, &outcome);
        LAB_ASSERT(err == LAB_OK);
    }
    bytes_free(&command);
    bytes_free(&result);
    return outcome;
}

void on_Access(struct shardkv *kv, const struct access *access,
               struct outcome *outcome)
{
    /* Other groups ask only about facts that stay true, so any replica may
     * answer. */
    *outcome = access->kind >= PULL ? execute(kv, access) : submit(kv, *access);
}

static void restore(struct shardkv *kv, struct bytes snapshot)
{
    pthread_mutex_lock(&kv->mu);
    FREE(state, &kv->state);
    enum lab_err err = UNPACK(state, snapshot, &kv->state);
    LAB_ASSERT(err == LAB_OK);
    pthread_mutex_unlock(&kv->mu);
}

static void *execute_log(void *argument)
{
    struct shardkv *kv = argument;
    struct apply_msg msg;
    while (apply_take(kv->config.raft.apply, &msg)) {
        if (msg.is_snapshot) {
            restore(kv, msg.bytes);
            bytes_free(&msg.bytes);
            continue;
        }
        struct access access = {0};
        enum lab_err err = UNPACK(access, msg.bytes, &access);
        LAB_ASSERT(err == LAB_OK);
        struct outcome outcome = execute(kv, &access);
        waiters_deliver(&kv->waiters, &msg, PACK(outcome, &outcome));
        FREE(access, &access);
        FREE(outcome, &outcome);
        if (snapshot_is_due(kv->config.raft.persister,
                            kv->config.max_raft_state)) {
            struct bytes snapshot = PACK(state, &kv->state);
            raft_snapshot(kv->rf, msg.index, snapshot);
            bytes_free(&snapshot);
        }
        bytes_free(&msg.bytes);
    }
    return NULL;
}

#if STAGE >= 2
/* Asks another group, and logs its answer as a command of kind then. */
static void ask(struct shardkv *kv, const struct replica_group *group,
                struct access step, int then)
{
    struct outcome outcome = {0};
    for (size_t i = 0; i < group->servers_count && !outcome.done; i++) {
        struct labrpc_end *end = directory_find(&kv->config.ctrler.directory,
                                                group->servers[i].name);
        if (call_Access(end, &step, &outcome) && outcome.done) {
            step.kind = then;
            step.value = outcome.value;
            submit(kv, step);
        }
    }
    FREE(outcome, &outcome);
}
#endif

static void lead(struct shardkv *kv, struct ctrler_clerk *ctrler)
{
    struct state seen = {0};
    pthread_mutex_lock(&kv->mu);
    record_copy(&record_state, &kv->state, &seen);
    pthread_mutex_unlock(&kv->mu);
    int number = seen.current->number;
    struct configuration next = {0};
    if (settled(&seen) && ctrler_try_query(ctrler, number + 1, &next) &&
        next.number == number + 1) {
        struct access step = {.kind = CONFIGURE,
                              .value = PACK(configuration, &next),
                              .number = next.number};
        submit(kv, step);
        FREE(access, &step);
    }
#if STAGE >= 2
    for (int i = 0; i < SHARD_COUNT; i++) {
        if (seen.shards[i].from) {
            struct access step = {.kind = PULL, .number = number, .shard = i};
            ask(kv, seen.shards[i].from, step, INSTALL);
        }
    }
#endif
#if STAGE >= 3
    for (size_t i = 0; i < seen.outbox_count; i++) {
        const struct parcel *parcel = &seen.outbox[i];
        struct access step = {
            .kind = ARRIVED, .number = parcel->number, .shard = parcel->shard};
        ask(kv, parcel->to, step, DISCARD);
    }
#endif
    FREE(configuration, &next);
    FREE(state, &seen);
}

static void *watch_ctrler(void *argument)
{
    struct shardkv *kv = argument;
    struct ctrler_clerk *ctrler = ctrler_clerk_make(&kv->config.ctrler);
    uint64_t term = 0;
    while (!kv->killed) {
        struct raft_state now = raft_get_state(kv->rf);
        if (now.is_leader && now.term != term) {
            term = now.term; /* an entry of this term commits the older ones */
            submit(kv, (struct access){.kind = NOTHING});
        }
        if (now.is_leader) {
            lead(kv, ctrler);
        }
        rest();
    }
    ctrler_clerk_free(ctrler);
    return NULL;
}

struct shardkv *shardkv_make(const struct shardkv_config *config)
{
    struct shardkv *kv = lab_xcalloc(1, sizeof(*kv));
    kv->config = *config;
    pthread_mutex_init(&kv->mu, NULL);
    waiters_init(&kv->waiters);
    kv->state.current = lab_xcalloc(1, sizeof(struct configuration));
    kv->state.current_count = 1;
    kv->state.shards = lab_xcalloc(SHARD_COUNT, sizeof(struct shard));
    while (kv->state.shards_count < SHARD_COUNT) {
        kv->state.shards[kv->state.shards_count++] = empty_shard();
    }
    struct bytes snapshot = persister_snapshot(config->raft.persister);
    if (snapshot.size > 0) {
        restore(kv, snapshot);
    }
    bytes_free(&snapshot);
    kv->rf = raft_make(&config->raft);
    pthread_create(&kv->executor, NULL, execute_log, kv);
    pthread_create(&kv->watcher, NULL, watch_ctrler, kv);
    return kv;
}

void shardkv_kill(struct shardkv *kv)
{
    kv->killed = true;
    waiters_close(&kv->waiters);
    pthread_join(kv->executor, NULL); /* the apply channel is closed */
    pthread_join(kv->watcher, NULL);
    raft_kill(kv->rf);
    FREE(state, &kv->state);
    pthread_mutex_destroy(&kv->mu);
    free(kv);
}

/* ---- The clerk -----------------------------------------------------------*/

struct shardkv_clerk {
    struct clerk_config config; /* id, directory */
    struct ctrler_clerk *ctrler;
    struct configuration known;
    uint64_t seq;
};

struct shardkv_clerk *shardkv_clerk_make(const struct clerk_config *config)
{
    struct shardkv_clerk *ck = lab_xcalloc(1, sizeof(*ck));
    ck->config = *config;
    ck->ctrler = ctrler_clerk_make(config);
    return ck;
}

void shardkv_clerk_free(struct shardkv_clerk *ck)
{
    ctrler_clerk_free(ck->ctrler);
    FREE(configuration, &ck->known);
    free(ck);
}

/* Ask until a server has done it. Return the value, the caller's to free. */
static struct bytes perform(struct shardkv_clerk *ck, struct access access)
{
    access.clerk = ck->config.id;
    access.seq = ++ck->seq;
    for (;;) {
        const struct replica_group *group =
            owner_of(&ck->known, shard_of_key(access.key));
        for (size_t i = 0; group && i < group->servers_count; i++) {
            struct labrpc_end *end =
                directory_find(&ck->config.directory, group->servers[i].name);
            struct outcome outcome = {0};
            if (call_Access(end, &access, &outcome) && outcome.done) {
                return outcome.value;
            }
            FREE(outcome, &outcome);
        }
        rest();
        FREE(configuration, &ck->known);
        ck->known = ctrler_query(ck->ctrler, LATEST);
    }
}

struct bytes shardkv_get(struct shardkv_clerk *ck, struct bytes key)
{
    return perform(ck, (struct access){.kind = GET, .key = key});
}

void shardkv_put(struct shardkv_clerk *ck, struct bytes key, struct bytes value)
{
    struct bytes ignored =
        perform(ck, (struct access){.kind = PUT, .key = key, .value = value});
    bytes_free(&ignored);
}

void shardkv_append(struct shardkv_clerk *ck, struct bytes key,
                    struct bytes value)
{
    struct bytes ignored = perform(
        ck, (struct access){.kind = APPEND, .key = key, .value = value});
    bytes_free(&ignored);
}
