/* versioned.h - values with versions: what the clerks of kvsrv1, kvraft1 and
 * shardkv1 offer.
 * Layer: kvsrv1; public to labs.
 *
 * A key has a value and a version, the number of puts that have changed it.
 *
 * get(ck, key, &found) returns KV_OK and fills in found, whose value is the
 * caller's to free; or KV_NO_KEY. found is zeroed at the call.
 *
 * put(ck, key, value, version) takes effect only if the key has this version;
 * version 0 creates the key. So a second copy of a request changes nothing, and
 * servers need no state for a client. But a clerk whose second copy is refused
 * cannot know whether its first copy or another clerk has changed the key.
 * That is the only case for KV_MAYBE: a retry does not change the answers KV_OK
 * and KV_NO_KEY.
 *
 * Both wait, and send again, until a server has answered. Keys and values are
 * borrowed for the call. They may be empty or large, and contain zero bytes. */
#ifndef KVSRV1_VERSIONED_H
#define KVSRV1_VERSIONED_H

#include "base/bytes.h"

enum kv_status {
    KV_OK,
    KV_NO_KEY,        /* the key does not exist; a put had no effect */
    KV_WRONG_VERSION, /* it has another version; the put had no effect */
    KV_MAYBE, /* it has another version, perhaps by an earlier copy of the put
               */
};

struct versioned {
    struct bytes value;
    uint64_t version;
};

#endif
