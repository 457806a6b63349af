/* wire.h - messages and saved states as bytes, in the schema of traft.proto.
 * Layer: traft. Any thread, for values that no other uses. docs/traft.md.
 *
 *     struct bytes sent = tr_wire_encode(&message);
 *     ...
 *     struct tr_message m;
 *     if (!tr_wire_decode(type, received, &m)) { ... drop it ... }
 *
 * The type of a message goes beside its bytes, as the method of a call. Bytes
 * may be anything: those that are malformed are refused, and decoding takes at
 * most some dozen times their size in memory. What a message says may still be
 * wrong; tr_node_step() refuses that. A saved state must pass tr_saved_check().
 *
 * A saved state may have any size, but Protocol Buffers limit its snapshot to
 * 2 GiB, and the encoder ends the program rather than write a larger one. For
 * such a snapshot, encode a copy of the struct with an empty state, store the
 * state's bytes yourself, and put them back after decoding. */
#ifndef TRAFT_WIRE_H
#define TRAFT_WIRE_H

#include "traft/saved.h"

#ifdef __cplusplus
extern "C" {
#endif

enum { TR_WIRE_MAX = 64 << 20 }; /* bytes of a message; more are refused */

/* The caller frees the result by bytes_free(). */
struct bytes tr_wire_encode(const struct tr_message *message);
struct bytes tr_wire_encode_saved(const struct tr_saved *saved, int64_t id);

/* A saved state may be written in parts: first one with all records that there
 * are and the snapshot, then one with the records of each change, at last a
 * saved state without records and snapshot. The bytes of all, one behind the
 * other, decode to the whole. The closing state must occur only once, so each
 * change replaces it. Begin anew when a change brings a snapshot. */
struct bytes tr_wire_encode_part(const struct tr_records *records,
                                 const struct tr_snapshot *snapshot);

/* false: refused, and there is nothing to release. */
bool tr_wire_decode(enum tr_message_type type, struct bytes bytes,
                    struct tr_message *message);
bool tr_wire_decode_saved(struct bytes bytes, struct tr_saved *saved);

#ifdef __cplusplus
}
#endif

#endif
