/* shard.c - a shard as bytes, for other groups and for snapshots.
 * Layer: shardkv. */
#include "course/labs/shardkv/solution/shard.h"

#include <stdlib.h>

RECORD(shard_content, LIST(item, items) LIST(session, sessions));

struct bytes shard_pack(struct shard *shard)
{
    struct shard_content content = {0};

    content.items = store_list(&shard->store, &content.items_count);
    content.sessions = sessions_list(&shard->sessions, &content.sessions_count);
    struct bytes packed = PACK(shard_content, &content);
    free(content.items);
    free(content.sessions);
    return packed;
}

void shard_load(struct shard *shard, struct bytes packed)
{
    struct shard_content content = {0};

    enum lab_err err = UNPACK(shard_content, packed, &content);
    LAB_ASSERT(err == LAB_OK);
    shard_release(shard);
    store_load(&shard->store, content.items, content.items_count);
    sessions_load(&shard->sessions, content.sessions, content.sessions_count);
    FREE(shard_content, &content);
}

void shard_release(struct shard *shard)
{
    store_release(&shard->store);
    sessions_release(&shard->sessions);
}
