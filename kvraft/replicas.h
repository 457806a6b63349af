/* replicas.h - calls a replicated service without knowing which server leads.
 * Layer: kvraft. Paper: §8. One call at a time on each struct replicas. */
#ifndef KVRAFT_REPLICAS_H
#define KVRAFT_REPLICAS_H

#include "raftapi/raftapi.h"

struct replicas;

/* Copies the list. Outstanding RPCs use the ends even after replicas_free(),
 * which does not wait for them. */
struct replicas *replicas_new(int count, struct labrpc_end *const *servers);
void replicas_free(struct replicas *rs);

struct request {
    const char *method; /* "KV.Get"; static text */
    /* Its reply begins with BOOL(done); false means: ask another server. */
    const struct labrpc_method *rpc;
    const void *args; /* borrowed for the call */
    int rounds;       /* give up after asking each server so often; 0: never */
    int copies;       /* on return: how many were sent. Any may be executed */
};

/* Ask one server after the other, the last successful one first. Return true
 * with the first reply that is done, the caller's to free; *reply is empty
 * before, and after false. */
bool replicas_call(struct replicas *rs, struct request *request, void *reply);

#endif
