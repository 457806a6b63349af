/* rsm.c - the skeleton of this lab, filled in one stage at a time.
 * Stages: no-snapshots RSM */
#include <pthread.h>
#include <stdlib.h>

#include "kvraft/rsm.h"
#include "course/stages/waiters.h"

struct rsm {
    struct rsm_config config; /* raft, max_raft_state, machine */
    struct raft *rf;
    pthread_t executor;

    struct waiters waiters;
};

/* The only thread that touches the machine once rsm_make() has returned. */
static void *execute_log(void *argument)
{
    struct rsm *rsm = argument;
    struct apply_msg msg;
    while (apply_take(rsm->config.raft.apply, &msg)) {
        const struct rsm_machine *machine = &rsm->config.machine;
#if STAGE >= 2
        if (msg.is_snapshot) {
            machine->restore(machine->self, msg.bytes);
            bytes_free(&msg.bytes);
            continue;
        }
#endif
        waiters_deliver(&rsm->waiters, &msg,
                        machine->execute(machine->self, msg.bytes));
#if STAGE >= 2
        if (snapshot_is_due(rsm->config.raft.persister,
                            rsm->config.max_raft_state)) {
            struct bytes snapshot = machine->snapshot(machine->self);
            raft_snapshot(rsm->rf, msg.index, snapshot);
            bytes_free(&snapshot);
        }
#endif
        bytes_free(&msg.bytes);
    }
    return NULL;
}

struct rsm *rsm_make(const struct rsm_config *config)
{
    struct rsm *rsm = lab_xcalloc(1, sizeof(*rsm));
    rsm->config = *config;
    waiters_init(&rsm->waiters);
#if STAGE >= 2
    struct bytes snapshot = persister_snapshot(config->raft.persister);
    if (snapshot.size > 0) {
        config->machine.restore(config->machine.self, snapshot);
    }
    bytes_free(&snapshot);
#endif
    rsm->rf = raft_make(&config->raft);
    pthread_create(&rsm->executor, NULL, execute_log, rsm);
    return rsm;
}

bool rsm_submit(struct rsm *rsm, struct bytes command, struct bytes *result)
{
    return waiters_submit(&rsm->waiters, rsm->rf, command, result);
}

void rsm_kill(struct rsm *rsm)
{
    pthread_join(rsm->executor, NULL); /* the apply channel is closed */
    waiters_close(&rsm->waiters);
    raft_kill(rsm->rf);
    free(rsm);
}
