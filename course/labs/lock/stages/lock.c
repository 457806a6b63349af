/* lock.c - the skeleton of this lab, filled in one stage at a time.
 * Stages: reliable lock
 * The first stage treats KV_MAYBE as a refusal. */
#include <stdlib.h>
#include <time.h>

#include "kvsrv1/lock.h"

struct kvlock {
    struct kvsrv1_clerk *ck;
    struct bytes name;
    uint64_t id;
    uint64_t version; /* of the key, while we hold the lock */
};

struct kvlock *kvlock_make(struct kvsrv1_clerk *ck, struct bytes name,
                           uint64_t id)
{
    struct kvlock *lock = lab_xmalloc(sizeof(*lock));
    *lock = (struct kvlock){.ck = ck, .name = bytes_copy(name), .id = id};
    return lock;
}

void kvlock_free(struct kvlock *lock)
{
    bytes_free(&lock->name);
    free(lock);
}

void kvlock_acquire(struct kvlock *lock)
{
    struct bytes me = bytes_of(&lock->id, sizeof(lock->id));
    for (;;) {
        struct versioned found = {0};
        kvsrv1_get(lock->ck, lock->name, &found);
        bool mine = false;
        if (found.value.size == 0) {
            mine = kvsrv1_put(lock->ck, lock->name, me, found.version) == KV_OK;
            lock->version = found.version + 1;
        }
#if STAGE >= 2
        mine = mine || bytes_equal(found.value, me);
#endif
        bytes_free(&found.value);
        if (mine) {
            return;
        }
        nanosleep(&(struct timespec){.tv_nsec = 10 * 1000000L}, NULL);
    }
}

void kvlock_release(struct kvlock *lock)
{
    /* Only the holder writes this version, so KV_MAYBE means success. */
    kvsrv1_put(lock->ck, lock->name, (struct bytes){0}, lock->version);
}
