/* kvraft1.c - the skeleton of this lab, filled in.
 * Stages: kvraft1 */
#include <stdlib.h>
#include <time.h>

#include "kvraft/rsm.h"
#include "kvraft1/kvraft1.h"
#include "course/stages/table.h"

RECORD(request, BOOL(put) BYTES(key) BYTES(value) U64(version));
RECORD(answer, BOOL(done) INT(status) BYTES(value) U64(version));

KVRAFT1_RPC(Submit, request, answer);
KVRAFT1_RPCS(&rpc_Submit);

/* ---- The server -----------------------------------------------------------*/

struct kvraft1 {
    struct rsm *rsm;
    struct table values;
};

/* The machine: the rsm calls these three on every server, one at a time. */
static struct bytes execute(void *kv, struct bytes command)
{
    struct table *values = &((struct kvraft1 *)kv)->values;
    struct request request = {0};
    enum lab_err err = UNPACK(request, command, &request);
    LAB_ASSERT(err == LAB_OK);
    struct answer answer = {.done = true};
    if (request.put) {
        answer.status =
            versioned_put(values, request.key, request.value, request.version);
    } else {
        answer.status =
            versioned_get(values, request.key, &answer.value, &answer.version);
    }
    struct bytes result = PACK(answer, &answer);
    FREE(request, &request);
    FREE(answer, &answer);
    return result;
}

static struct bytes snapshot(void *kv)
{
    struct table *values = &((struct kvraft1 *)kv)->values;
    return PACK(table, values);
}

static void restore(void *kv, struct bytes saved)
{
    struct table *values = &((struct kvraft1 *)kv)->values;
    FREE(table, values);
    enum lab_err err = UNPACK(table, saved, values);
    LAB_ASSERT(err == LAB_OK);
}

/* On a new thread for each request; it may wait in rsm_submit(). */
void on_Submit(struct kvraft1 *kv, const struct request *request,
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

struct kvraft1 *kvraft1_make(const struct kv_config *config)
{
    struct kvraft1 *kv = lab_xcalloc(1, sizeof(*kv));
    struct rsm_config below = {
        .raft = config->raft,
        .max_raft_state = config->max_raft_state,
        .machine = {kv, execute, snapshot, restore},
    };
    kv->rsm = rsm_make(&below);
    return kv;
}

void kvraft1_kill(struct kvraft1 *kv)
{
    rsm_kill(kv->rsm);
    FREE(table, &kv->values);
    free(kv);
}

/* ---- The clerk ------------------------------------------------------------*/

struct kvraft1_clerk {
    struct clerk_config config;
    int leader;
};

struct kvraft1_clerk *kvraft1_clerk_make(const struct clerk_config *config)
{
    struct kvraft1_clerk *ck = lab_xcalloc(1, sizeof(*ck));
    ck->config = *config;
    return ck;
}

void kvraft1_clerk_free(struct kvraft1_clerk *ck)
{
    free(ck);
}

static struct answer perform(struct kvraft1_clerk *ck, struct request request)
{
    struct answer answer = {0};
    bool resent = false;
    while (!call_Submit(ck->config.servers[ck->leader], &request, &answer) ||
           !answer.done) {
        resent = true;
        ck->leader = (ck->leader + 1) % ck->config.count;
        nanosleep(&(struct timespec){.tv_nsec = 20 * 1000000L}, NULL);
    }
    if (resent && answer.status == KV_WRONG_VERSION) {
        answer.status = KV_MAYBE;
    }
    return answer;
}

enum kv_status kvraft1_get(struct kvraft1_clerk *ck, struct bytes key,
                           struct versioned *found)
{
    struct answer answer = perform(ck, (struct request){.key = key});
    *found = (struct versioned){answer.value, answer.version};
    return answer.status;
}

enum kv_status kvraft1_put(struct kvraft1_clerk *ck, struct bytes key,
                           struct bytes value, uint64_t version)
{
    struct request request = {
        .put = true, .key = key, .value = value, .version = version};
    return perform(ck, request).status;
}
