/* access.h - a get or put as a message, and what its outcome tells a clerk.
 * Layer: kvsrv1. The services of kvraft1 and shardkv1 use it, too. */
#ifndef KVSRV1_ACCESS_H
#define KVSRV1_ACCESS_H

#include "base/record.h"
#include "kvsrv1/versioned.h"

/* A get has only a key. */
RECORD(access, BOOL(put) BYTES(key) BYTES(value) U64(version));

/* status: an enum kv_status. done: as kvraft/replicas.h needs it. */
RECORD(outcome, BOOL(done) INT(status) BYTES(value) U64(version));

/* Hand the value of a get over to *found. */
static inline enum kv_status outcome_of_get(struct outcome outcome,
                                            struct versioned *found)
{
    *found = (struct versioned){outcome.value, outcome.version};
    return outcome.status;
}

/* Of several copies of a put, one whose reply was lost may have raised the
 * version. It would also have left the key there: KV_NO_KEY is certain. */
static inline enum kv_status outcome_of_put(struct outcome outcome, int copies)
{
    bool in_doubt = outcome.status == KV_WRONG_VERSION && copies > 1;

    return in_doubt ? KV_MAYBE : outcome.status;
}

#endif
