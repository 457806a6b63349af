/* messages.h - the RPCs of a group, and the commands in its log.
 * Layer: shardkv1.
 *
 *     shard.c        what a group does with one shard
 *     server.c       the shards as the machine of an rsm
 *     routes.c       how clients find configurations and groups
 *     clerk.c        gets and puts
 *     controller.c   changes of the configuration */
#ifndef SHARDKV1_MESSAGES_H
#define SHARDKV1_MESSAGES_H

#include "shardkv1/shardkv1.h"
#include "course/labs/kvsrv1/solution/access.h"

/* One more status of an outcome: the group does not serve this shard now. */
enum { WRONG_GROUP = KV_MAYBE + 1 };

/* A step in the move of a shard to its owner in configuration `number`. The
 * value in the outcome of a Freeze is the table for the Install. */
RECORD(move, INT(shard) U64(number) BYTES(table));

SHARDKV1_RPC(Serve, access, outcome);
SHARDKV1_RPC(Freeze, move, outcome);
SHARDKV1_RPC(Install, move, outcome);
SHARDKV1_RPC(Delete, move, outcome);

/* args: those of the RPC, packed. */
enum op { OP_SERVE, OP_FREEZE, OP_INSTALL, OP_DELETE };
RECORD(command, INT(op) BYTES(args));

#endif
