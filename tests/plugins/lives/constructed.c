/* constructed.c - aborts if anything that a constructor made survives a crash.
 * Layer: tests. tests/e2e/lives.sh links it with a correct Raft whose
 * raft_make() is renamed to inner_make(). */
#include <pthread.h>
#include <stdlib.h>

#include "raftapi/raftapi.h"

__typeof__(raft_make) inner_make;

/* Enough that a test with many crashes would run out if they were not freed. */
enum { KEYS = 100 };

static int constructions;
static int *starts;

__attribute__((constructor)) static void construct(void)
{
    constructions++;
    starts = calloc(1, sizeof(*starts));
    for (int i = 0; i < KEYS; i++) {
        pthread_key_t key;
        if (pthread_key_create(&key, NULL) != 0) {
            abort();
        }
    }
}

struct raft *raft_make(const struct raft_config *config)
{
    if (constructions != 1 || ++*starts != 1) {
        abort();
    }
    return inner_make(config);
}
