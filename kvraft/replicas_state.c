/* replicas_state.c - reference counts of replicas and operations.
 * Layer: kvraft. Needs rs->mu. */
#include "kvraft/replicas_state.h"

#include <stdlib.h>

struct operation *operation_new(struct replicas *rs,
                                const struct request *request, void *reply)
{
    size_t attempts_bytes = (size_t)rs->count * sizeof(struct attempt);
    struct operation *new = lab_xcalloc(1, sizeof(*new) + attempts_bytes);

    new->rs = rs;
    new->method = request->method;
    new->rpc = request->rpc;
    new->args = lab_xcalloc(1, new->rpc->args->size);
    record_copy(new->rpc->args, request->args, new->args);
    new->reply = reply;
    new->refs = 1;
    rs->refs++;
    return new;
}

void operation_unref_and_unlock(struct operation *op)
{
    struct replicas *rs = op->rs;

    LAB_ASSERT(op->refs > 0);
    op->refs--;
    if (op->refs > 0) {
        pthread_mutex_unlock(&rs->mu);
        return;
    }
    record_free(op->rpc->args, op->args);
    free(op->args);
    free(op);
    replicas_unref_and_unlock(rs);
}

void replicas_unref_and_unlock(struct replicas *rs)
{
    LAB_ASSERT(rs->refs > 0);
    rs->refs--;
    bool last = rs->refs == 0;

    pthread_mutex_unlock(&rs->mu);
    if (last) {
        pthread_cond_destroy(&rs->replied);
        pthread_mutex_destroy(&rs->mu);
        free(rs->servers);
        free(rs);
    }
}
