/* kvsrv.h - a single key/value server with appends: lab 2 of 2024.
 * Layer: kvsrv; public to labs. docs/labs.md §10.1.
 *
 * There is no Raft, and the server does not crash, but the network loses
 * requests and replies. Each handler runs on a thread of its own. Ownership as
 * in kvraft.h. */
#ifndef KVSRV_KVSRV_H
#define KVSRV_KVSRV_H

#include "kvraft/kvraft.h"

#ifdef __cplusplus
extern "C" {
#endif

/* ---- You write these: the server -----------------------------------------*/

struct kvsrv; /* yours */

/* Create a server without keys; it needs nothing of config. Free all of it. */
struct kvsrv *kvsrv_make(const struct kv_config *config);
void kvsrv_kill(struct kvsrv *kv);

/* The RPCs that it handles, as in kvraft.h. */
#define KVSRV_RPC(method, args, reply)                                         \
    LABRPC_METHOD(kvsrv, KVSrv, method, args, reply)
#define KVSRV_RPCS(...)                                                        \
    const struct labrpc_method *const kvsrv_rpcs[] = {__VA_ARGS__, NULL}
extern const struct labrpc_method *const kvsrv_rpcs[];

/* ---- You write these: the clerk ------------------------------------------*/

struct kvsrv_clerk; /* yours */

/* As clerk_make() and clerk_free(); the server is config->servers[0], and
 * config->id is any 64-bit number. */
struct kvsrv_clerk *kvsrv_clerk_make(const struct clerk_config *config);
void kvsrv_clerk_free(struct kvsrv_clerk *ck);

/* Each waits until it has taken effect, exactly once. Get returns the value,
 * Append the value before it: empty if there is none, the caller's to free.
 * For a clerk the server may keep the result of its latest Append and 200
 * bytes; for a Get nothing. Keys and values may be empty or large, and contain
 * zero bytes. */
struct bytes kvsrv_get(struct kvsrv_clerk *ck, struct bytes key);
void kvsrv_put(struct kvsrv_clerk *ck, struct bytes key, struct bytes value);
struct bytes kvsrv_append(struct kvsrv_clerk *ck, struct bytes key,
                          struct bytes value);

#ifdef __cplusplus
}
#endif

#endif
