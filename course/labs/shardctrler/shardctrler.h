/* shardctrler.h - the controller: a replicated list of configurations, each of
 * which says which group of servers owns which shard.
 * Layer: shardctrler; public to labs. Servers, clerks and ownership of memory
 * are as in kvraft/kvraft.h. */
#ifndef SHARDCTRLER_SHARDCTRLER_H
#define SHARDCTRLER_SHARDCTRLER_H

#include "kvraft/kvraft.h"

#ifdef RAFTAPI_CXX_RECORDS_HPP /* the tester needs the structs of C */
#error "include the lab's header before raftapi/raftapi.hpp"
#endif

#ifdef __cplusplus
extern "C" {
#endif

enum { SHARD_COUNT = 10, LATEST = -1 };

/* shards[i].gid owns shard i, for SHARD_COUNT shards; 0 if there is no group,
 * as in configuration 0. Groups may be in any order; their servers stay in the
 * order in which they were given. A gid is any positive int, and a group has
 * one server or more. */
RECORD(member, TEXT(name));
RECORD(replica_group, INT(gid) LIST(member, servers));
RECORD(group_id, INT(gid));
RECORD(configuration,
       INT(number) LIST(group_id, shards) LIST(replica_group, groups));

/* ---- You write these: the server, which takes no snapshots ---------------*/

struct ctrler;
struct ctrler *ctrler_make(const struct kv_config *config);
void ctrler_kill(struct ctrler *ct);

#define CTRLER_RPC(method, args, reply)                                        \
    LABRPC_METHOD(ctrler, Ctrler, method, args, reply)
#define CTRLER_RPCS(...)                                                       \
    const struct labrpc_method *const ctrler_rpcs[] = {__VA_ARGS__, NULL}
extern const struct labrpc_method *const ctrler_rpcs[];

/* ---- You write these: the clerk ------------------------------------------*/

struct ctrler_clerk;
struct ctrler_clerk *ctrler_clerk_make(const struct clerk_config *config);
void ctrler_clerk_free(struct ctrler_clerk *ck);

/* Each adds exactly one configuration. Join and leave divide the shards as
 * evenly as possible, and move as few as that allows; move changes one shard.
 * Only absent groups join; only present ones leave or get a shard. One call
 * may name more groups than there are shards. */
void ctrler_join(struct ctrler_clerk *ck, const struct replica_group *groups,
                 size_t count);
void ctrler_leave(struct ctrler_clerk *ck, const struct group_id *groups,
                  size_t count);
void ctrler_move(struct ctrler_clerk *ck, int shard, int gid);

/* Return this configuration, the caller's to FREE; the latest one for LATEST,
 * or if the number does not exist yet. */
struct configuration ctrler_query(struct ctrler_clerk *ck, int number);

/* The same, but give up when each server has been asked: for the servers of
 * shardkv/shardkv.h, whose threads must end. The tester does not call it. */
bool ctrler_try_query(struct ctrler_clerk *ck, int number,
                      struct configuration *config);

#ifdef __cplusplus
}
#endif

#endif
