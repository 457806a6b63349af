/* server.c - a table as the machine of an rsm.
 * Layer: kvraft1. Paper: §8.
 *
 * Gets and refused puts go through the log too: a deposed leader would answer
 * them from stale data. There are no sessions, because the second copy of a
 * put finds another version. */
#include <stdlib.h>

#include "course/labs/kvraft1/solution/messages.h"
#include "course/labs/kvraft1/solution/submit.h"
#include "course/labs/kvsrv1/solution/table.h"

KVRAFT1_RPCS(&rpc_Access);

struct kvraft1 {
    struct rsm *rsm;
    struct store store; /* no lock: the rsm executes one command at a time */
};

static struct bytes execute(void *store, struct bytes command)
{
    struct access access = {0};

    enum lab_err err = UNPACK(access, command, &access);
    LAB_ASSERT(err == LAB_OK); /* only servers write commands */
    struct outcome outcome = table_access(store, &access);
    FREE(access, &access);
    return result_of(outcome);
}

static struct bytes snapshot(void *store)
{
    return table_pack(store);
}

static void restore(void *store, struct bytes packed)
{
    table_unpack(store, packed);
}

void on_Access(struct kvraft1 *kv, const struct access *args,
               struct outcome *reply)
{
    submit(kv->rsm, PACK(access, args), reply);
}

struct kvraft1 *kvraft1_make(const struct kv_config *config)
{
    struct kvraft1 *kv = lab_xcalloc(1, sizeof(*kv));
    struct rsm_config below = {
        .raft = config->raft,
        .max_raft_state = config->max_raft_state,
        .machine = {&kv->store, execute, snapshot, restore},
    };

    kv->rsm = rsm_make(&below);
    return kv;
}

void kvraft1_kill(struct kvraft1 *kv)
{
    rsm_kill(kv->rsm);
    store_release(&kv->store);
    free(kv);
}
