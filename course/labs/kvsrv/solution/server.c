/* server.c - a map, and the latest write of each clerk.
 * Layer: kvsrv. Thesis §6.3. */
#include <pthread.h>
#include <stdlib.h>
#include <uthash.h>

#include "kvraft/store.h"
#include "course/labs/kvsrv/solution/messages.h"

KVSRV_RPCS(&rpc_Read, &rpc_Write);

/* A clerk makes one call at a time, so its next write acknowledges this one. */
struct latest {
    uint64_t client, seq;
    struct bytes result; /* a copy: the key may change before the retry */
    UT_hash_handle hh;
};

struct kvsrv {
    pthread_mutex_t mu;
    struct store store;
    struct latest *latest; /* a hash table */
};

void on_Read(struct kvsrv *kv, const struct read_args *args,
             struct value_reply *reply)
{
    pthread_mutex_lock(&kv->mu);
    reply->value = bytes_copy(store_get(&kv->store, args->key));
    pthread_mutex_unlock(&kv->mu);
}

static struct latest *latest_of(struct kvsrv *kv, uint64_t client)
{
    struct latest *latest;

    HASH_FIND(hh, kv->latest, &client, sizeof(client), latest);
    if (!latest) {
        latest = lab_xcalloc(1, sizeof(*latest));
        latest->client = client;
        HASH_ADD(hh, kv->latest, client, sizeof(client), latest);
    }
    return latest;
}

void on_Write(struct kvsrv *kv, const struct write_args *args,
              struct value_reply *reply)
{
    pthread_mutex_lock(&kv->mu);
    struct latest *latest = latest_of(kv, args->client);

    if (args->seq > latest->seq) {
        latest->seq = args->seq;
        bytes_free(&latest->result);
        if (args->append) {
            latest->result = bytes_copy(store_get(&kv->store, args->key));
            store_append(&kv->store, args->key, args->value);
        } else {
            store_put(&kv->store, args->key, args->value);
        }
    }
    reply->value = bytes_copy(latest->result);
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
    struct latest *latest, *next;

    HASH_ITER (hh, kv->latest, latest, next) {
        HASH_DELETE(hh, kv->latest, latest);
        bytes_free(&latest->result);
        free(latest);
    }
    store_release(&kv->store);
    pthread_mutex_destroy(&kv->mu);
    free(kv);
}
