/* kvsrv1.h - a single key/value server with versions: lab 2 since 2025.
 * Layer: kvsrv1; public to labs. docs/labs.md §10.2.
 *
 * There is no Raft, and the server does not crash, but the network loses
 * requests and replies. Each handler runs on a thread of its own. The server
 * keeps nothing for a clerk. Ownership as in kvraft.h. */
#ifndef KVSRV1_KVSRV1_H
#define KVSRV1_KVSRV1_H

#include "kvraft/kvraft.h"
#include "kvsrv1/versioned.h"

#ifdef __cplusplus
extern "C" {
#endif

/* ---- You write these: the server -----------------------------------------*/

struct kvsrv1; /* yours */

/* Create a server without keys; it needs nothing of config. Free all of it. */
struct kvsrv1 *kvsrv1_make(const struct kv_config *config);
void kvsrv1_kill(struct kvsrv1 *kv);

/* The RPCs that it handles, as in kvraft.h. */
#define KVSRV1_RPC(method, args, reply)                                        \
    LABRPC_METHOD(kvsrv1, KVSrv, method, args, reply)
#define KVSRV1_RPCS(...)                                                       \
    const struct labrpc_method *const kvsrv1_rpcs[] = {__VA_ARGS__, NULL}
extern const struct labrpc_method *const kvsrv1_rpcs[];

/* ---- You write these: the clerk ------------------------------------------*/

struct kvsrv1_clerk; /* yours */

/* As clerk_make() and clerk_free(); the server is config->servers[0]. */
struct kvsrv1_clerk *kvsrv1_clerk_make(const struct clerk_config *config);
void kvsrv1_clerk_free(struct kvsrv1_clerk *ck);

/* See kvsrv1/versioned.h. */
enum kv_status kvsrv1_get(struct kvsrv1_clerk *ck, struct bytes key,
                          struct versioned *found);
enum kv_status kvsrv1_put(struct kvsrv1_clerk *ck, struct bytes key,
                          struct bytes value, uint64_t version);

#ifdef __cplusplus
}
#endif

#endif
