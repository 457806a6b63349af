/* lock.c - a lock is a key whose value names the holder, or is empty.
 * Layer: kvsrv1. */
#include "kvsrv1/lock.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "kvraft/clock.h"

#define POLL_MS 10

struct kvlock {
    struct kvsrv1_clerk *ck;
    struct bytes name;
    char me[24];
    uint64_t version; /* of the key, while this handle holds the lock */
};

struct kvlock *kvlock_make(struct kvsrv1_clerk *ck, struct bytes name,
                           uint64_t id)
{
    struct kvlock *lock = lab_xcalloc(1, sizeof(*lock));

    lock->ck = ck;
    lock->name = bytes_copy(name);
    snprintf(lock->me, sizeof(lock->me), "%" PRIu64, id);
    return lock;
}

void kvlock_free(struct kvlock *lock)
{
    bytes_free(&lock->name);
    free(lock);
}

/* Of all who see the lock free at one version, one put succeeds. Its status may
 * be KV_MAYBE, so ask the key who has won: only the holder changes it again. */
void kvlock_acquire(struct kvlock *lock)
{
    struct bytes me = bytes_of_text(lock->me);
    bool mine = false;

    while (!mine) {
        struct versioned holder = {0};

        kvsrv1_get(lock->ck, lock->name, &holder);
        lock->version = holder.version;
        if (holder.value.size == 0) {
            kvsrv1_put(lock->ck, lock->name, me, holder.version);
        } else if (bytes_equal(holder.value, me)) {
            mine = true;
        } else {
            clock_sleep_ms(POLL_MS);
        }
        bytes_free(&holder.value);
    }
}

/* Nobody else puts at this version, so here KV_MAYBE means that it is done. */
void kvlock_release(struct kvlock *lock)
{
    kvsrv1_put(lock->ck, lock->name, bytes_of_text(""), lock->version);
}
