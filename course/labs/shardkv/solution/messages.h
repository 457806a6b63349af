/* messages.h - the RPCs of a group, and the commands in its log.
 * Layer: shardkv. */
#ifndef SHARDKV_MESSAGES_H
#define SHARDKV_MESSAGES_H

#include "shardkv/shardkv.h"

enum shard_op {
    SHARD_GET,     /* key */
    SHARD_PUT,     /* key, value; client, seq as in kvraft/messages.h */
    SHARD_APPEND,  /* the same */
    SHARD_ADOPT,   /* value: the next configuration */
    SHARD_INSTALL, /* value: the shard that configuration `number` brings */
    SHARD_DELETE,  /* its owner in configuration `number` has the shard */
    SHARD_NO_OP,
};
RECORD(shard_command, INT(op) U64(client) U64(seq) BYTES(key) BYTES(value)
                          INT(shard) INT(number));

/* done: the command went through the log; if not, ask another server.
 * served: and the group served its shard then; if not, ask the controller. */
RECORD(shard_reply, BOOL(done) BOOL(served) BYTES(value));

SHARDKV_RPC(Operate, shard_command, shard_reply); /* from clerks */
SHARDKV_RPC(Install, shard_command, shard_reply); /* from other groups */

#endif
