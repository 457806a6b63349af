/* messages.h - the RPC between clerks and servers of the controller.
 * Layer: shardctrler. Its arguments are also the command in the log. */
#ifndef SHARDCTRLER_MESSAGES_H
#define SHARDCTRLER_MESSAGES_H

#include "shardctrler/shardctrler.h"

enum ctrler_op { CTRLER_QUERY, CTRLER_JOIN, CTRLER_LEAVE, CTRLER_MOVE };

/* client and seq identify a change, as in kvraft/messages.h. The reply to a
 * query has a packed configuration. */
RECORD(ctrler_args, INT(op) U64(client) U64(seq) INT(number) INT(shard) INT(gid)
                        LIST(replica_group, joining) LIST(group_id, leaving));
RECORD(ctrler_reply, BOOL(done) BYTES(config));

CTRLER_RPC(Configure, ctrler_args, ctrler_reply);

#endif
