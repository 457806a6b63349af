/* content.h - what a caller or a handler puts into a message.
 * Layer: labrpc, internal. Between sim_enter() and sim_leave().
 *
 * All of it passes the door (sim/door.h). A puppet gives NULL for each name,
 * type and record, and its messages are never unpacked. */
#ifndef LABRPC_CONTENT_H
#define LABRPC_CONTENT_H

#include "labrpc/call.h"

/* Return the entry of the method. A replay gets the type of its reply, for
 * observers. */
const struct method_name *content_method(struct labrpc_network *net,
                                         const char *method,
                                         struct record_type **reply_type);

/* As record_packed_size() and record_numbers(). */
size_t content_size(struct record_type *type, const void *record);
size_t content_numbers(struct record_type *type, const void *record,
                       uint64_t to[NUMBERS_SEEN]);

/* Make the record, which has this size, the content of the call. */
void content_pack(struct call *call, struct record_type *type,
                  const void *record, size_t size);

#endif
