/* shardkv1.c - the skeleton of this lab, filled in one stage at a time.
 * Stages: 5A 5B 5C */
#include <stdlib.h>
#include <time.h>

#include "kvraft/rsm.h"
#include "shardkv1/shardkv1.h"
#include "course/stages/table.h"

enum { GET, PUT, FREEZE, INSTALL, DELETE };
enum { WRONG_GROUP = -1 };

RECORD(request,
       INT(kind) BYTES(key) BYTES(value) U64(version) INT(shard) U64(number));
RECORD(answer, BOOL(done) INT(status) BYTES(value) U64(version));

SHARDKV1_RPC(Serve, request, answer);
SHARDKV1_RPCS(&rpc_Serve);

/* ---- The server -----------------------------------------------------------*/

/* step is the last of FREEZE, INSTALL and DELETE, and number its configuration.
 */
RECORD(shard, INT(step) U64(number) LIST(table, values));
RECORD(holdings, LIST(shard, shards));

struct shardkv1 {
    struct rsm *rsm;
    struct holdings held;
};

static void serve(struct shard *shard, const struct request *request,
                  struct answer *answer)
{
    if (shard->step != INSTALL) {
        answer->status = WRONG_GROUP;
    } else if (request->kind == PUT) {
        answer->status = versioned_put(shard->values, request->key,
                                       request->value, request->version);
    } else {
        answer->status = versioned_get(shard->values, request->key,
                                       &answer->value, &answer->version);
    }
}

static void take_step(struct shard *shard, const struct request *request,
                      struct answer *answer)
{
    if (request->number > shard->number ||
        (request->number == shard->number && request->kind == DELETE)) {
        shard->number = request->number;
        shard->step = request->kind;
        if (request->kind != FREEZE) {
            FREE(table, shard->values);
            enum lab_err err = UNPACK(table, request->value, shard->values);
            LAB_ASSERT(err == LAB_OK);
        }
    }
    if (request->kind == FREEZE) {
        answer->value = PACK(table, shard->values);
    }
}

/* The machine: the rsm calls these three on every server, one at a time. */
static struct bytes execute(void *kv, struct bytes command)
{
    struct holdings *held = &((struct shardkv1 *)kv)->held;
    struct request request = {0};
    enum lab_err err = UNPACK(request, command, &request);
    LAB_ASSERT(err == LAB_OK);
    struct answer answer = {.done = true};
    if (request.kind <= PUT) {
        serve(&held->shards[request.shard], &request, &answer);
    } else {
        take_step(&held->shards[request.shard], &request, &answer);
    }
    struct bytes result = PACK(answer, &answer);
    FREE(request, &request);
    FREE(answer, &answer);
    return result;
}

static struct bytes snapshot(void *kv)
{
    struct holdings *held = &((struct shardkv1 *)kv)->held;
    return PACK(holdings, held);
}

static void restore(void *kv, struct bytes saved)
{
    struct holdings *held = &((struct shardkv1 *)kv)->held;
    if (saved.size > 0) {
        FREE(holdings, held);
        enum lab_err err = UNPACK(holdings, saved, held);
        LAB_ASSERT(err == LAB_OK);
    }
}

/* On a new thread for each request; it may wait in rsm_submit(). */
void on_Serve(struct shardkv1 *kv, const struct request *request,
              struct answer *answer)
{
    struct bytes command = PACK(request, request);
    struct bytes result = {0};
    if (rsm_submit(kv->rsm, command, &result)) {
        enum lab_err err = UNPACK(answer, result, answer);
        LAB_ASSERT(err == LAB_OK);
        bytes_free(&result);
    }
    bytes_free(&command);
}

struct shardkv1 *shardkv1_make(const struct shardkv1_config *config)
{
    struct shardkv1 *kv = lab_xcalloc(1, sizeof(*kv));
    struct rsm_config below = {
        .raft = config->kv.raft,
        .max_raft_state = config->kv.max_raft_state,
        .machine = {kv, execute, snapshot, restore},
    };
    kv->held.shards = lab_xcalloc(SHARDKV1_SHARDS, sizeof(struct shard));
    while (kv->held.shards_count < SHARDKV1_SHARDS) {
        kv->held.shards[kv->held.shards_count++] = (struct shard){
            .step = config->gid == SHARDKV1_FIRST_GID ? INSTALL : DELETE,
            .values = lab_xcalloc(1, sizeof(struct table)),
            .values_count = 1};
    }
    kv->rsm = rsm_make(&below);
    return kv;
}

void shardkv1_kill(struct shardkv1 *kv)
{
    rsm_kill(kv->rsm);
    FREE(holdings, &kv->held);
    free(kv);
}

/* ---- The clerk ------------------------------------------------------------*/

static void rest(void)
{
    nanosleep(&(struct timespec){.tv_nsec = 50 * 1000000L}, NULL);
}

/* Returns the key's version. A missing key reads as configuration 0. */
static uint64_t load(struct kvsrv1_clerk *kvsrv, const char *key,
                     struct assignment *config)
{
    struct versioned found = {0};
    kvsrv1_get(kvsrv, bytes_of_text(key), &found);
    FREE(assignment, config);
    enum lab_err err = UNPACK(assignment, found.value, config);
    LAB_ASSERT(err == LAB_OK);
    bytes_free(&found.value);
    return found.version;
}

/* Tries each server of the shard's owner once. */
static bool ask_owner(const struct directory *directory,
                      const struct assignment *config,
                      const struct request *request, struct answer *answer,
                      bool *resent)
{
    for (size_t i = 0; i < config->servers_count; i++) {
        const struct replica *server = &config->servers[i];
        if (server->gid != config->shards[request->shard].gid) {
            continue;
        }
        FREE(answer, answer);
        if (call_Serve(directory_find(directory, server->name), request,
                       answer) &&
            answer->done) {
            return answer->status != WRONG_GROUP;
        }
        *resent = true;
    }
    return false;
}

struct shardkv1_clerk {
    struct clerk_config config;
    struct kvsrv1_clerk *kvsrv;
    struct assignment known;
};

struct shardkv1_clerk *shardkv1_clerk_make(const struct clerk_config *config)
{
    struct shardkv1_clerk *ck = lab_xcalloc(1, sizeof(*ck));
    ck->config = *config;
    ck->kvsrv = kvsrv1_clerk_make(config);
    return ck;
}

void shardkv1_clerk_free(struct shardkv1_clerk *ck)
{
    kvsrv1_clerk_free(ck->kvsrv);
    FREE(assignment, &ck->known);
    free(ck);
}

static struct answer perform(struct shardkv1_clerk *ck, struct request request)
{
    struct answer answer = {0};
    bool resent = false;
    request.shard = shardkv1_shard_of(request.key);
    while (!ask_owner(&ck->config.directory, &ck->known, &request, &answer,
                      &resent)) {
        rest();
        load(ck->kvsrv, "current", &ck->known);
    }
    if (resent && answer.status == KV_WRONG_VERSION) {
        answer.status = KV_MAYBE;
    }
    return answer;
}

enum kv_status shardkv1_get(struct shardkv1_clerk *ck, struct bytes key,
                            struct versioned *found)
{
    struct answer answer = perform(ck, (struct request){.key = key});
    *found = (struct versioned){answer.value, answer.version};
    return answer.status;
}

enum kv_status shardkv1_put(struct shardkv1_clerk *ck, struct bytes key,
                            struct bytes value, uint64_t version)
{
    struct request request = {
        .kind = PUT, .key = key, .value = value, .version = version};
    return perform(ck, request).status;
}

/* ---- The controller -------------------------------------------------------*/

struct shardkv1_controller {
    struct kvsrv1_clerk *kvsrv;
    struct directory directory;
};

struct shardkv1_controller *
shardkv1_controller_make(const struct clerk_config *config)
{
    struct shardkv1_controller *ct = lab_xcalloc(1, sizeof(*ct));
    ct->kvsrv = kvsrv1_clerk_make(config);
    ct->directory = config->directory;
    return ct;
}

void shardkv1_controller_free(struct shardkv1_controller *ct)
{
    kvsrv1_clerk_free(ct->kvsrv);
    free(ct);
}

void shardkv1_init(struct shardkv1_controller *ct, struct bytes first)
{
    kvsrv1_put(ct->kvsrv, bytes_of_text("current"), first, 0);
}

struct bytes shardkv1_query(struct shardkv1_controller *ct)
{
    struct versioned found = {0};
    kvsrv1_get(ct->kvsrv, bytes_of_text("current"), &found);
    return found.value;
}

#if STAGE >= 3
static uint64_t current_number(struct shardkv1_controller *ct)
{
    struct assignment current = {0};
    load(ct->kvsrv, "current", &current);
    uint64_t number = current.number;
    FREE(assignment, &current);
    return number;
}
#endif

/* Repeats a step until it is done, and leaves its answer in step->value. */
static bool insist(struct shardkv1_controller *ct,
                   const struct assignment *config, int kind,
                   struct request *step)
{
    struct answer answer = {0};
    bool resent = false;
    step->kind = kind;
    while (!ask_owner(&ct->directory, config, step, &answer, &resent)) {
#if STAGE >= 3
        if (current_number(ct) >= step->number) {
            return false; /* a rival has finished, and the group may be gone */
        }
#endif
        rest();
    }
    bytes_free(&step->value);
    step->value = answer.value;
    return true;
}

static void carry_out(struct shardkv1_controller *ct,
                      const struct assignment *next)
{
    struct assignment old = {0};
    uint64_t version = load(ct->kvsrv, "current", &old);
    bool ok = next->number == old.number + 1;
    for (int i = 0; ok && i < SHARDKV1_SHARDS; i++) {
        if (old.shards[i].gid != next->shards[i].gid) {
            struct request step = {.shard = i, .number = next->number};
            ok = insist(ct, &old, FREEZE, &step) &&
                 insist(ct, next, INSTALL, &step) &&
                 insist(ct, &old, DELETE, &step);
            FREE(request, &step);
        }
    }
    if (ok) {
        struct bytes packed = PACK(assignment, next);
        kvsrv1_put(ct->kvsrv, bytes_of_text("current"), packed, version);
        bytes_free(&packed);
    }
    FREE(assignment, &old);
}

void shardkv1_change(struct shardkv1_controller *ct, struct bytes next)
{
    struct assignment wanted = {0};
    enum lab_err err = UNPACK(assignment, next, &wanted);
    LAB_ASSERT(err == LAB_OK);
#if STAGE >= 3
    struct assignment stored = {0};
    uint64_t version = load(ct->kvsrv, "next", &stored);
    if (stored.number < wanted.number &&
        current_number(ct) + 1 == wanted.number) {
        kvsrv1_put(ct->kvsrv, bytes_of_text("next"), next, version);
    }
    FREE(assignment, &stored);
    shardkv1_recover(ct); /* carries out whichever proposal won */
#elif STAGE == 2
    struct assignment stored = {0};
    uint64_t version = load(ct->kvsrv, "next", &stored);
    kvsrv1_put(ct->kvsrv, bytes_of_text("next"), next, version);
    FREE(assignment, &stored);
    carry_out(ct, &wanted);
#else
    carry_out(ct, &wanted);
#endif
    FREE(assignment, &wanted);
}

void shardkv1_recover(struct shardkv1_controller *ct)
{
#if STAGE >= 2
    struct assignment next = {0};
    load(ct->kvsrv, "next", &next);
    carry_out(ct, &next);
    FREE(assignment, &next);
#else
    (void)ct;
#endif
}
