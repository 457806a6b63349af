/* shard.c - what a group does with one shard.
 * Layer: shardkv1. */
#include "course/labs/shardkv1/solution/shard.h"

/* Decided in log order: a freeze may be ahead of a request that has arrived. */
struct outcome shard_serve(struct shard *shard, const struct access *access)
{
    if (!shard->serving) {
        return (struct outcome){.done = true, .status = WRONG_GROUP};
    }
    return table_access(&shard->store, access);
}

/* Until the delete, each freeze returns the same table. After it the table does
 * not matter: the install has happened, and another one has no effect. */
struct bytes shard_freeze(struct shard *shard, uint64_t number)
{
    if (number > shard->number) {
        shard->number = number;
        shard->serving = false;
    }
    return table_pack(&shard->store);
}

void shard_install(struct shard *shard, uint64_t number, struct bytes table)
{
    if (number > shard->number) {
        table_unpack(&shard->store, table);
        shard->number = number;
        shard->serving = true;
    }
}

void shard_delete(struct shard *shard, uint64_t number)
{
    if (number == shard->number) {
        LAB_ASSERT(!shard->serving);
        store_release(&shard->store);
    }
}
