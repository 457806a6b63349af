/* config.h - which shard a key is in, and which group holds a shard.
 * Layer: shardkv1; public to labs. The tester makes all configurations. */
#ifndef SHARDKV1_CONFIG_H
#define SHARDKV1_CONFIG_H

#include "base/record.h"

#ifdef RAFTAPI_CXX_RECORDS_HPP /* the tester needs the structs of C */
#error "include the lab's header before raftapi/raftapi.hpp"
#endif

enum { SHARDKV1_SHARDS = 12, SHARDKV1_FIRST_GID = 1 };

/* An assignment is one configuration. Number 1 gives all shards to group
 * SHARDKV1_FIRST_GID. shards has an element for each shard. A group may leave
 * and join again, with the same servers; directory_find() gives the end to a
 * server's name. A gid is any positive int, and a group has one server or more.
 * Several groups may join and leave in one configuration. */
RECORD(owner, INT(gid));
RECORD(replica, INT(gid) TEXT(name));
RECORD(assignment, U64(number) LIST(owner, shards) LIST(replica, servers));

/* The hash is FNV-1a with 32 bits. */
static inline int shardkv1_shard_of(struct bytes key)
{
    uint32_t hash = 2166136261U;

    for (size_t i = 0; i < key.size; i++) {
        hash = (hash ^ key.data[i]) * 16777619U;
    }
    return (int)(hash % SHARDKV1_SHARDS);
}

#endif
