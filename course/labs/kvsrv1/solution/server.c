/* server.c - a table behind a mutex.
 * Layer: kvsrv1. */
#include <pthread.h>
#include <stdlib.h>

#include "course/labs/kvsrv1/solution/messages.h"
#include "course/labs/kvsrv1/solution/table.h"

KVSRV1_RPCS(&rpc_Access);

struct kvsrv1 {
    pthread_mutex_t mu;
    struct store store;
};

void on_Access(struct kvsrv1 *kv, const struct access *args,
               struct outcome *reply)
{
    pthread_mutex_lock(&kv->mu);
    *reply = table_access(&kv->store, args);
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
    store_release(&kv->store);
    pthread_mutex_destroy(&kv->mu);
    free(kv);
}
