/* kvsrv.c - your key/value server, and its client, the clerk.
 * README.md has the tasks.
 *
 * Clerks and servers run on different machines. They share this file, but no
 * variable. */
#include <pthread.h>
#include <stdlib.h>

#include "kvsrv/kvsrv.h"

enum { GET, PUT, APPEND };

/* Your code here (kvsrv): what the server needs to recognise a retry. */
RECORD(request, INT(kind) BYTES(key) BYTES(value));
RECORD(answer, BYTES(value));

KVSRV_RPC(Perform, request, answer);
KVSRV_RPCS(&rpc_Perform);

/* ---- The server -----------------------------------------------------------*/

struct kvsrv {
    pthread_mutex_t mu; /* guards what follows */
    /* Your code here (kvsrv): keys and values. */
};

/* On a new thread for each request. What it puts into *answer is freed when it
 * has been sent, so put a copy there. */
void on_Perform(struct kvsrv *kv, const struct request *request,
                struct answer *answer)
{
    (void)kv, (void)request, (void)answer; /* Your code here (kvsrv). */
}

struct kvsrv *kvsrv_make(const struct kv_config *config)
{
    struct kvsrv *kv = LAB_NEW(struct kvsrv);
    (void)config;
    pthread_mutex_init(&kv->mu, NULL);
    return kv;
}

void kvsrv_kill(struct kvsrv *kv)
{
    /* Your code here (kvsrv): free your state. */
    pthread_mutex_destroy(&kv->mu);
    LAB_DELETE(kv);
}

/* ---- The clerk ------------------------------------------------------------*/

struct kvsrv_clerk {
    struct clerk_config config;
    /* Your code here (kvsrv). */
};

struct kvsrv_clerk *kvsrv_clerk_make(const struct clerk_config *config)
{
    struct kvsrv_clerk *ck = LAB_NEW(struct kvsrv_clerk);
    ck->config = *config;
    return ck;
}

void kvsrv_clerk_free(struct kvsrv_clerk *ck)
{
    LAB_DELETE(ck);
}

/* Return the value in the answer, the caller's to free. */
static struct bytes perform(struct kvsrv_clerk *ck, struct request request)
{
    struct answer answer = {0};
    /* Your code here (kvsrv): the call may fail. */
    (void)call_Perform(ck->config.servers[0], &request, &answer);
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
