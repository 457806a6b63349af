/* messages.h - the RPCs between clerks and the server.
 * Layer: kvsrv. */
#ifndef KVSRV_MESSAGES_H
#define KVSRV_MESSAGES_H

#include "kvsrv/kvsrv.h"

/* client and seq identify a write: each clerk counts its own from 1, and one
 * that is sent again keeps its number. A second read does no harm. */
RECORD(read_args, BYTES(key));
RECORD(write_args, U64(client) U64(seq) BOOL(append) BYTES(key) BYTES(value));
RECORD(value_reply, BYTES(value));

KVSRV_RPC(Read, read_args, value_reply);
KVSRV_RPC(Write, write_args, value_reply);

#endif
