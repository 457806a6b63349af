/* frame.h - the messages of labrpc on a stream of bytes.
 * Layer: hosts/cluster. No I/O; one thread at a time for each reader.
 *
 * A caller first sends the secret. Then a request and its reply alternate, each
 * as a little-endian size of 32 bits and a packed `frame`. */
#ifndef HOSTS_CLUSTER_FRAME_H
#define HOSTS_CLUSTER_FRAME_H

#include "base/record.h"

enum { FRAME_BYTES_MAX = 64 << 20 };

RECORD(frame, TEXT(method) BYTES(body)); /* a reply has no method */

/* Return the bytes to send, the caller's to free; none if they are too many. */
struct bytes frame_pack(const char *method, struct record_type *type,
                        const void *record);

/* Stores 1 to `most` bytes and returns their number; 0: the stream has ended.
 */
typedef size_t frame_source(void *source, void *to, size_t most);

/* Read a frame of any origin into an empty *frame, which the caller then owns.
 * False: the stream has ended, or its frame is too large or malformed, or it
 * went on without waiting for an answer. */
[[nodiscard]] bool frame_read(frame_source *pull, void *source,
                              struct frame *frame);

#endif
