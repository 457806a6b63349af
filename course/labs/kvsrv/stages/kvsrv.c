/* kvsrv.c - the skeleton of this lab, filled in one stage at a time.
 * Stages: reliable kvsrv
 * The first stage assumes that no message is lost. */
#include <pthread.h>
#include <stdlib.h>

#include "kvsrv/kvsrv.h"
#include "course/stages/table.h"

enum { GET, PUT, APPEND };
enum { BUCKETS = 4093 };

RECORD(request, INT(kind) BYTES(key) BYTES(value) U64(clerk) U64(seq));
RECORD(answer, BYTES(value));

KVSRV_RPC(Perform, request, answer);
KVSRV_RPCS(&rpc_Perform);

/* ---- The server -----------------------------------------------------------*/

struct kvsrv {
    pthread_mutex_t mu; /* guards what follows */
    struct table values;
    struct table clerks[BUCKETS];
};

/* On a new thread for each request. What it puts into *answer is freed when it
 * has been sent, so put a copy there. */
void on_Perform(struct kvsrv *kv, const struct request *request,
                struct answer *answer)
{
    pthread_mutex_lock(&kv->mu);
    if (request->kind != PUT) {
        answer->value = table_read(&kv->values, request->key);
    }
    bool write = request->kind != GET;
#if STAGE >= 2
    if (write) {
        struct table *clerks = &kv->clerks[request->clerk % BUCKETS];
        struct bytes id = bytes_of(&request->clerk, sizeof(request->clerk));
        write = first_time(clerks, request->clerk, request->seq);
        if (write) {
            table_write(clerks, id, answer->value, false);
        } else {
            bytes_free(&answer->value);
            answer->value = table_read(clerks, id);
        }
    }
#endif
    if (write) {
        table_write(&kv->values, request->key, request->value,
                    request->kind == APPEND);
    }
    pthread_mutex_unlock(&kv->mu);
}

struct kvsrv *kvsrv_make(const struct kv_config *config)
{
    struct kvsrv *kv = lab_xcalloc(1, sizeof(*kv));
    (void)config;
    pthread_mutex_init(&kv->mu, NULL);
    return kv;
}

void kvsrv_kill(struct kvsrv *kv)
{
    FREE(table, &kv->values);
    for (int i = 0; i < BUCKETS; i++) {
        FREE(table, &kv->clerks[i]);
    }
    pthread_mutex_destroy(&kv->mu);
    free(kv);
}

/* ---- The clerk ------------------------------------------------------------*/

struct kvsrv_clerk {
    struct clerk_config config;
    uint64_t seq;
};

struct kvsrv_clerk *kvsrv_clerk_make(const struct clerk_config *config)
{
    struct kvsrv_clerk *ck = lab_xcalloc(1, sizeof(*ck));
    ck->config = *config;
    return ck;
}

void kvsrv_clerk_free(struct kvsrv_clerk *ck)
{
    free(ck);
}

/* Return the value in the answer, the caller's to free. */
static struct bytes perform(struct kvsrv_clerk *ck, struct request request)
{
    struct answer answer = {0};
#if STAGE >= 2
    request.clerk = ck->config.id;
    request.seq = ++ck->seq;
    while (!call_Perform(ck->config.servers[0], &request, &answer)) {
        lab_log("clerk", "no reply, sending again");
    }
#else
    (void)call_Perform(ck->config.servers[0], &request, &answer);
#endif
    return answer.value;
}

struct bytes kvsrv_get(struct kvsrv_clerk *ck, struct bytes key)
{
    return perform(ck, (struct request){.kind = GET, .key = key});
}

void kvsrv_put(struct kvsrv_clerk *ck, struct bytes key, struct bytes value)
{
    struct request request = {.kind = PUT, .key = key, .value = value};
    struct bytes ignored = perform(ck, request);
    bytes_free(&ignored);
}

struct bytes kvsrv_append(struct kvsrv_clerk *ck, struct bytes key,
                          struct bytes value)
{
    struct request request = {.kind = APPEND, .key = key, .value = value};
    return perform(ck, request);
}
