/* server.h - the state of a server of a group.
 * Layer: shardkv.
 *
 *     machine.c    what commands do: all changes of the replicated state
 *     migrate.c    the threads by which a leader proposes them
 *     server.c     handlers; creating and ending
 *
 * A group adopts every configuration, in order, and the next one only when all
 * moves of this one are over. So the number of a configuration identifies a
 * move of a shard, and a higher number proves that the move is complete. */
#ifndef SHARDKV_SERVER_H
#define SHARDKV_SERVER_H

#include <pthread.h>

#include "kvraft/rsm_leader.h"
#include "course/labs/shardkv/solution/messages.h"
#include "course/labs/shardkv/solution/shard.h"

/* A thread for each shard: a group that is down holds up only its own. */
struct sender {
    struct shardkv *kv;
    int shard;
    pthread_t thread;
};

struct shardkv {
    /* Never change. */
    int gid;
    struct directory directory;
    struct rsm *rsm;
    struct ctrler_clerk *ctrler; /* the poller's */
    pthread_t poller;
    struct sender senders[SHARD_COUNT];

    pthread_mutex_t mu;     /* never held over a call to the rsm or a server */
    pthread_cond_t changed; /* the configuration, or killed */
    bool killed;
    /* Replicated. */
    struct configuration config;
    struct shard shards[SHARD_COUNT];
};

/* ---- machine.c -----------------------------------------------------------*/

struct rsm_machine shardkv_machine(struct shardkv *kv);

/* Is no shard awaited or frozen? Needs kv->mu. */
bool shardkv_is_settled(const struct shardkv *kv);

/* ---- migrate.c -----------------------------------------------------------*/

/* Start the threads; end them and wait for that. */
void migrate_begin(struct shardkv *kv);
void migrate_end(struct shardkv *kv);

/* ---- server.c ------------------------------------------------------------*/

/* Wait until the command is executed or lost. The caller owns the reply. */
struct shard_reply shardkv_submit(struct shardkv *kv,
                                  const struct shard_command *command);

#endif
