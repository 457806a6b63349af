/* shardkv1.h - a sharded key/value service with versions: lab 5 since 2025.
 * Layer: shardkv1; public to labs. docs/labs.md §10.5.
 *
 * Groups of servers hold the shards. A controller is a client: it keeps the
 * configuration in a kvsrv1 server, and moves shards by calling groups. The
 * plug-in contains your kvsrv1 and your rsm too. Ownership as in kvraft.h. */
#ifndef SHARDKV1_SHARDKV1_H
#define SHARDKV1_SHARDKV1_H

#include "kvsrv1/kvsrv1.h"
#include "shardkv1/config.h"

#ifdef __cplusplus
extern "C" {
#endif

/* ---- You write these: the server -----------------------------------------*/

struct shardkv1_config {
    struct kv_config kv;
    int gid; /* SHARDKV1_FIRST_GID begins with all shards, others with none */
};

struct shardkv1; /* yours */

/* As kv_make() and kv_kill(), for one server of a group. */
struct shardkv1 *shardkv1_make(const struct shardkv1_config *config);
void shardkv1_kill(struct shardkv1 *kv);

/* The RPCs that it handles, as in kvraft.h. */
#define SHARDKV1_RPC(method, args, reply)                                      \
    LABRPC_METHOD(shardkv1, Group, method, args, reply)
#define SHARDKV1_RPCS(...)                                                     \
    const struct labrpc_method *const shardkv1_rpcs[] = {__VA_ARGS__, NULL}
extern const struct labrpc_method *const shardkv1_rpcs[];

/* ---- You write these: the clerk ------------------------------------------*/

struct shardkv1_clerk; /* yours */

/* config fits kvsrv1_clerk_make(); its directory leads to the groups. */
struct shardkv1_clerk *shardkv1_clerk_make(const struct clerk_config *config);
void shardkv1_clerk_free(struct shardkv1_clerk *ck);

/* See kvsrv1/versioned.h. A shard that stays never waits for another. */
enum kv_status shardkv1_get(struct shardkv1_clerk *ck, struct bytes key,
                            struct versioned *found);
enum kv_status shardkv1_put(struct shardkv1_clerk *ck, struct bytes key,
                            struct bytes value, uint64_t version);

/* ---- You write these: the controller -------------------------------------*/

struct shardkv1_controller; /* yours; made like a clerk */
struct shardkv1_controller *
shardkv1_controller_make(const struct clerk_config *config);
void shardkv1_controller_free(struct shardkv1_controller *ct);

/* Configurations are packed (config.h). Store number 1, before any clerk or
 * other controller exists; return the current one, the caller's to free. */
void shardkv1_init(struct shardkv1_controller *ct, struct bytes first);
struct bytes shardkv1_query(struct shardkv1_controller *ct);

/* Move the shards, delete them where they were, make next the current one. next
 * has no effect if its number does not follow the current one, or if another
 * controller has begun a change to that number. A controller may be cut off at
 * any point, and go on when others have made later changes. It then returns,
 * even if a group that has left no longer answers. */
void shardkv1_change(struct shardkv1_controller *ct, struct bytes next);

/* Finish the change that another controller has begun, if there is one. */
void shardkv1_recover(struct shardkv1_controller *ct);

#ifdef __cplusplus
}
#endif

#endif
