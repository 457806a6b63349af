/* shard.h - what a group does with one shard.
 * Layer: shardkv1. No lock: the applier owns it.
 *
 * A move is freeze at the old owner, install at the new one, delete at the old
 * one. Any step may come again, from any controller and much later; the number
 * of the configuration is the fencing token that makes it harmless then. */
#ifndef SHARDKV1_SHARD_H
#define SHARDKV1_SHARD_H

#include "course/labs/kvsrv1/solution/table.h"
#include "course/labs/shardkv1/solution/messages.h"

struct shard {
    uint64_t number; /* of the last configuration that moved it here or away */
    bool serving;
    struct store store;
};

/* Results are the caller's to free. */
struct outcome shard_serve(struct shard *shard, const struct access *access);
struct bytes shard_freeze(struct shard *shard, uint64_t number);
void shard_install(struct shard *shard, uint64_t number, struct bytes table);
void shard_delete(struct shard *shard, uint64_t number);

#endif
