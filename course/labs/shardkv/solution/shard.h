/* shard.h - one shard as a group holds it.
 * Layer: shardkv. No lock of its own.
 *
 *     ABSENT --adopt--> AWAITED --install--> SERVING
 *     ABSENT <--delete-- FROZEN <--adopt---- SERVING
 *
 * The old owner freezes a shard before it sends it, and the new one serves it
 * only when it has arrived: so at most one group serves it. */
#ifndef SHARDKV_SHARD_H
#define SHARDKV_SHARD_H

#include "kvraft/sessions.h"
#include "kvraft/store.h"

enum shard_phase { ABSENT, AWAITED, SERVING, FROZEN };

/* Zeroed: absent. Sessions belong to the shard, and move with it: a clerk may
 * repeat at the new owner what the old one has executed. */
struct shard {
    enum shard_phase phase;
    struct store store;
    struct sessions sessions;
};

/* Return keys, values and sessions, the caller's to free. */
struct bytes shard_pack(struct shard *shard);

/* Replace them by such bytes (borrowed); by nothing. The phase stays. */
void shard_load(struct shard *shard, struct bytes packed);
void shard_release(struct shard *shard);

#endif
