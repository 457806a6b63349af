/* shardkv.h - a key/value service whose keys are divided among Raft groups.
 * Layer: shardkv; public to labs. Servers, clerks and ownership of memory are
 * as in kvraft/kvraft.h. The same plug-in contains the controller.
 *
 * A group serves the shards that the configuration gives it, and refuses the
 * others. When the configuration changes, groups hand shards to each other by
 * RPC. A group that has left keeps running, and may join again; the last one
 * never leaves. */
#ifndef SHARDKV_SHARDKV_H
#define SHARDKV_SHARDKV_H

#include "shardctrler/shardctrler.h"

#ifdef __cplusplus
extern "C" {
#endif

static inline int shard_of_key(struct bytes key)
{
    return key.size > 0 ? key.data[0] % SHARD_COUNT : 0;
}

/* ---- You write these: the server ----------------------------------------*/

struct shardkv_config {
    struct raft_config raft; /* of this group */
    int64_t max_raft_state;
    int gid;
    /* For ctrler_clerk_make(), with a new id at each start. Its directory has
     * the ends to the servers that configurations name. */
    struct clerk_config ctrler;
};

struct shardkv;
struct shardkv *shardkv_make(const struct shardkv_config *config);
void shardkv_kill(struct shardkv *kv);

/* The RPCs of clerks, and those of other groups. */
#define SHARDKV_RPC(method, args, reply)                                       \
    LABRPC_METHOD(shardkv, ShardKV, method, args, reply)
#define SHARDKV_RPCS(...)                                                      \
    const struct labrpc_method *const shardkv_rpcs[] = {__VA_ARGS__, NULL}
extern const struct labrpc_method *const shardkv_rpcs[];

/* ---- You write these: the clerk -----------------------------------------*/

/* config->servers are those of the controller, so pass config on to
 * ctrler_clerk_make(); config->directory leads to the groups. */
struct shardkv_clerk;
struct shardkv_clerk *shardkv_clerk_make(const struct clerk_config *config);
void shardkv_clerk_free(struct shardkv_clerk *ck);

/* Each takes effect exactly once, also if its shard moves meanwhile. */
struct bytes shardkv_get(struct shardkv_clerk *ck, struct bytes key);
void shardkv_put(struct shardkv_clerk *ck, struct bytes key,
                 struct bytes value);
void shardkv_append(struct shardkv_clerk *ck, struct bytes key,
                    struct bytes value);

#ifdef __cplusplus
}
#endif

#endif
