/* kvraft1.h - a replicated key/value service with versions: parts 4B and 4C
 * since 2025.
 * Layer: kvraft1; public to labs. docs/labs.md §10.4.
 *
 * Build it on your rsm (kvraft/rsm.h), in one plug-in with that. The plug-in
 * may contain a Raft too; otherwise the reference Raft runs below it.
 * Ownership as in kvraft.h. */
#ifndef KVRAFT1_KVRAFT1_H
#define KVRAFT1_KVRAFT1_H

#include "kvraft/kvraft.h"
#include "kvsrv1/versioned.h"

#ifdef __cplusplus
extern "C" {
#endif

/* ---- You write these: the server -----------------------------------------*/

struct kvraft1; /* yours */

/* As kv_make() and kv_kill(). */
struct kvraft1 *kvraft1_make(const struct kv_config *config);
void kvraft1_kill(struct kvraft1 *kv);

/* The RPCs that it handles, as in kvraft.h. */
#define KVRAFT1_RPC(method, args, reply)                                       \
    LABRPC_METHOD(kvraft1, KV, method, args, reply)
#define KVRAFT1_RPCS(...)                                                      \
    const struct labrpc_method *const kvraft1_rpcs[] = {__VA_ARGS__, NULL}
extern const struct labrpc_method *const kvraft1_rpcs[];

/* ---- You write these: the clerk ------------------------------------------*/

struct kvraft1_clerk; /* yours */

/* As clerk_make() and clerk_free(). */
struct kvraft1_clerk *kvraft1_clerk_make(const struct clerk_config *config);
void kvraft1_clerk_free(struct kvraft1_clerk *ck);

/* See kvsrv1/versioned.h. */
enum kv_status kvraft1_get(struct kvraft1_clerk *ck, struct bytes key,
                           struct versioned *found);
enum kv_status kvraft1_put(struct kvraft1_clerk *ck, struct bytes key,
                           struct bytes value, uint64_t version);

#ifdef __cplusplus
}
#endif

#endif
