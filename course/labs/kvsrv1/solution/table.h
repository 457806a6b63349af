/* table.h - a store whose values have versions.
 * Layer: kvsrv1. No lock: the caller has one, or is the only thread. */
#ifndef KVSRV1_TABLE_H
#define KVSRV1_TABLE_H

#include "kvraft/store.h"
#include "course/labs/kvsrv1/solution/access.h"

/* Execute a get or put. The outcome is the caller's to FREE(). */
struct outcome table_access(struct store *st, const struct access *access);

/* Return all keys, values and versions, the caller's to free. */
struct bytes table_pack(struct store *st);

/* Replace the content by what table_pack() has returned (borrowed). */
void table_unpack(struct store *st, struct bytes packed);

#endif
