/* kvraft.c - the skeleton of this lab, filled in one stage at a time.
 * Stages: 3A 3B */
#include <pthread.h>
#include <stdlib.h>
#include <time.h>

#include "kvraft/kvraft.h"
#include "course/stages/table.h"
#include "course/stages/waiters.h"

enum { GET, PUT, APPEND };
enum { PAUSE_MS = 100 };

RECORD(request, INT(kind) BYTES(key) BYTES(value) U64(clerk) U64(seq));
RECORD(answer, BOOL(done) BYTES(value));

KV_RPC(Request, request, answer);
KV_RPCS(&rpc_Request);

/* ---- The server ----------------------------------------------------------*/

struct kv_server {
    struct kv_config config;
    struct raft *rf;
    pthread_t executor;

    struct waiters waiters;
    struct table values, clerks; /* only the executor uses these */
};

/* On a new thread for each request; it may wait. What it puts into *answer is
 * freed when it has been sent, so put a copy there. */
void on_Request(struct kv_server *kv, const struct request *request,
                struct answer *answer)
{
    struct bytes command = PACK(request, request);
    answer->done =
        waiters_submit(&kv->waiters, kv->rf, command, &answer->value);
    bytes_free(&command);
}

static struct bytes execute(struct kv_server *kv, struct bytes command)
{
    struct request request = {0};
    enum lab_err err = UNPACK(request, command, &request);
    LAB_ASSERT(err == LAB_OK);
    struct bytes result = {0};
    if (request.kind == GET) {
        result = table_read(&kv->values, request.key);
    } else if (first_time(&kv->clerks, request.clerk, request.seq)) {
        table_write(&kv->values, request.key, request.value,
                    request.kind == APPEND);
    }
    FREE(request, &request);
    return result;
}

#if STAGE >= 2
RECORD(image, LIST(row, values) LIST(row, clerks));

static struct bytes pack_state(struct kv_server *kv)
{
    struct image image = {kv->values.rows, kv->values.rows_count,
                          kv->clerks.rows, kv->clerks.rows_count};
    return PACK(image, &image);
}

static void restore(struct kv_server *kv, struct bytes snapshot)
{
    struct image image = {0};
    enum lab_err err = UNPACK(image, snapshot, &image);
    LAB_ASSERT(err == LAB_OK);
    FREE(table, &kv->values);
    FREE(table, &kv->clerks);
    kv->values = (struct table){image.values, image.values_count};
    kv->clerks = (struct table){image.clerks, image.clerks_count};
}
#endif

/* On every server, leader or not: executes what Raft has committed. */
static void *execute_log(void *argument)
{
    struct kv_server *kv = argument;
    struct apply_msg msg;
    while (apply_take(kv->config.raft.apply, &msg)) {
#if STAGE >= 2
        if (msg.is_snapshot) {
            restore(kv, msg.bytes);
            bytes_free(&msg.bytes);
            continue;
        }
#endif
        waiters_deliver(&kv->waiters, &msg, execute(kv, msg.bytes));
#if STAGE >= 2
        if (snapshot_is_due(kv->config.raft.persister,
                            kv->config.max_raft_state)) {
            struct bytes snapshot = pack_state(kv);
            raft_snapshot(kv->rf, msg.index, snapshot);
            bytes_free(&snapshot);
        }
#endif
        bytes_free(&msg.bytes);
    }
    return NULL;
}

struct kv_server *kv_make(const struct kv_config *config)
{
    struct kv_server *kv = lab_xcalloc(1, sizeof(*kv));
    kv->config = *config;
    waiters_init(&kv->waiters);
#if STAGE >= 2
    struct bytes snapshot = persister_snapshot(config->raft.persister);
    if (snapshot.size > 0) {
        restore(kv, snapshot);
    }
    bytes_free(&snapshot);
#endif
    kv->rf = raft_make(&config->raft);
    pthread_create(&kv->executor, NULL, execute_log, kv);
    return kv;
}

void kv_kill(struct kv_server *kv)
{
    pthread_join(kv->executor, NULL); /* the apply channel is closed */
    waiters_close(&kv->waiters);
    FREE(table, &kv->values);
    FREE(table, &kv->clerks);
    raft_kill(kv->rf);
    free(kv);
}

/* ---- The clerk -----------------------------------------------------------*/

struct clerk {
    struct clerk_config config; /* count, servers, id */
    int leader;
    uint64_t seq;
};

struct clerk *clerk_make(const struct clerk_config *config)
{
    struct clerk *ck = lab_xcalloc(1, sizeof(*ck));
    ck->config = *config;
    return ck;
}

void clerk_free(struct clerk *ck)
{
    free(ck);
}

/* Ask until a server has done it. Return the value, the caller's to free. */
static struct bytes perform(struct clerk *ck, struct request request)
{
    request.clerk = ck->config.id;
    request.seq = ++ck->seq;
    for (int tries = 1;; tries++) {
        struct answer answer = {0};
        if (call_Request(ck->config.servers[ck->leader], &request, &answer) &&
            answer.done) {
            return answer.value;
        }
        ck->leader = (ck->leader + 1) % ck->config.count;
        if (tries % ck->config.count == 0) {
            nanosleep(&(struct timespec){.tv_nsec = PAUSE_MS * 1000000L}, NULL);
        }
    }
}

struct bytes clerk_get(struct clerk *ck, struct bytes key)
{
    return perform(ck, (struct request){.kind = GET, .key = key});
}

void clerk_put(struct clerk *ck, struct bytes key, struct bytes value)
{
    struct request request = {.kind = PUT, .key = key, .value = value};
    struct bytes ignored = perform(ck, request);
    bytes_free(&ignored);
}

void clerk_append(struct clerk *ck, struct bytes key, struct bytes value)
{
    struct request request = {.kind = APPEND, .key = key, .value = value};
    struct bytes ignored = perform(ck, request);
    bytes_free(&ignored);
}
