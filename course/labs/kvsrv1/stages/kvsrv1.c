/* kvsrv1.c - the skeleton of this lab, filled in one stage at a time.
 * Stages: reliable kvsrv1
 * The first stage assumes that no message is lost. */
#include <pthread.h>
#include <stdlib.h>
#include <time.h>

#include "kvsrv1/kvsrv1.h"
#include "course/stages/table.h"

RECORD(request, BOOL(put) BYTES(key) BYTES(value) U64(version));
RECORD(answer, INT(status) BYTES(value) U64(version));

KVSRV1_RPC(Access, request, answer);
KVSRV1_RPCS(&rpc_Access);

/* ---- The server -----------------------------------------------------------*/

struct kvsrv1 {
    pthread_mutex_t mu; /* guards what follows */
    struct table values;
};

/* On a new thread for each request. What it puts into *answer is freed when it
 * has been sent, so put a copy there. */
void on_Access(struct kvsrv1 *kv, const struct request *request,
               struct answer *answer)
{
    pthread_mutex_lock(&kv->mu);
    if (request->put) {
        answer->status = versioned_put(&kv->values, request->key,
                                       request->value, request->version);
    } else {
        answer->status = versioned_get(&kv->values, request->key,
                                       &answer->value, &answer->version);
    }
    pthread_mutex_unlock(&kv->mu);
}

struct kvsrv1 *kvsrv1_make(const struct kv_config *config)
{
    struct kvsrv1 *kv = lab_xcalloc(1, sizeof(*kv));
    (void)config;
    pthread_mutex_init(&kv->mu, NULL);
    return kv;
}

void kvsrv1_kill(struct kvsrv1 *kv)
{
    FREE(table, &kv->values);
    pthread_mutex_destroy(&kv->mu);
    free(kv);
}

/* ---- The clerk ------------------------------------------------------------*/

struct kvsrv1_clerk {
    struct clerk_config config;
};

struct kvsrv1_clerk *kvsrv1_clerk_make(const struct clerk_config *config)
{
    struct kvsrv1_clerk *ck = lab_xcalloc(1, sizeof(*ck));
    ck->config = *config;
    return ck;
}

void kvsrv1_clerk_free(struct kvsrv1_clerk *ck)
{
    free(ck);
}

static struct answer perform(struct kvsrv1_clerk *ck, struct request request)
{
    struct answer answer = {0};
#if STAGE >= 2
    bool resent = false;
    while (!call_Access(ck->config.servers[0], &request, &answer)) {
        resent = true;
        nanosleep(&(struct timespec){.tv_nsec = 100 * 1000000L}, NULL);
    }
    if (resent && answer.status == KV_WRONG_VERSION) {
        answer.status = KV_MAYBE;
    }
#else
    (void)call_Access(ck->config.servers[0], &request, &answer);
#endif
    return answer;
}

enum kv_status kvsrv1_get(struct kvsrv1_clerk *ck, struct bytes key,
                          struct versioned *found)
{
    struct answer answer = perform(ck, (struct request){.key = key});
    *found = (struct versioned){answer.value, answer.version};
    return answer.status;
}

enum kv_status kvsrv1_put(struct kvsrv1_clerk *ck, struct bytes key,
                          struct bytes value, uint64_t version)
{
    struct request request = {
        .put = true, .key = key, .value = value, .version = version};
    return perform(ck, request).status;
}
