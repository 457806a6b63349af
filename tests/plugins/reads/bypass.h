/* bypass.h - the pieces of a service that answers reads without logging them.
 * The patches in tests/mutants/services-right include it in a reference's
 * server.c, after defining BYPASS_RPC and BYPASS_SERVER as that lab's macro for
 * RPCs and the tag of its server. Each patch writes may_read() from these
 * pieces, and its mutants leave one out. */
#ifndef TESTS_PLUGINS_READS_BYPASS_H
#define TESTS_PLUGINS_READS_BYPASS_H

#include <stdatomic.h>

#include "kvraft/clock.h"
#include "kvraft/rsm_leader.h"

/* A position is a number of executed commands. */
RECORD(bypass_probe, BOOL(barrier) U64(term) U64(position));
RECORD(bypass_saved, U64(position) BYTES(machine));
BYPASS_RPC(Probe, bypass_probe, bypass_probe);

/* Each server has its own copy of the plug-in, and so of this. */
static struct {
    struct rsm *rsm;
    struct rsm_config config;
    pthread_mutex_t mu; /* guards the machine and the position */
    uint64_t position;
    _Atomic uint64_t known_term; /* in which a barrier has been executed */
    atomic_int users;            /* handlers that bypass_kill() waits for */
} bypass = {.mu = PTHREAD_MUTEX_INITIALIZER};

/* May the state of this server answer a read that began before the call? */
static bool may_read(void);

/* ---- The machine, with a lock and a position ------------------------------*/

static struct bytes bypass_execute(void *self, struct bytes command)
{
    struct bytes result = {NULL, 0};
    pthread_mutex_lock(&bypass.mu);
    bypass.position++;
    if (command.size > 0) { /* else it is a barrier */
        result = bypass.config.machine.execute(self, command);
    }
    pthread_mutex_unlock(&bypass.mu);
    return result;
}

static struct bytes bypass_snapshot(void *self)
{
    pthread_mutex_lock(&bypass.mu);
    struct bypass_saved saved = {bypass.position,
                                 bypass.config.machine.snapshot(self)};
    pthread_mutex_unlock(&bypass.mu);
    struct bytes packed = PACK(bypass_saved, &saved);
    FREE(bypass_saved, &saved);
    return packed;
}

static void bypass_restore(void *self, struct bytes packed)
{
    struct bypass_saved saved = {0};
    enum lab_err err = UNPACK(bypass_saved, packed, &saved);
    LAB_ASSERT(err == LAB_OK);
    pthread_mutex_lock(&bypass.mu);
    bypass.position = saved.position;
    bypass.config.machine.restore(self, saved.machine);
    pthread_mutex_unlock(&bypass.mu);
    FREE(bypass_saved, &saved);
}

static inline uint64_t bypass_position(void)
{
    pthread_mutex_lock(&bypass.mu);
    uint64_t position = bypass.position;
    pthread_mutex_unlock(&bypass.mu);
    return position;
}

/* ---- Pieces of may_read() -------------------------------------------------*/

/* Commit an empty command, and wait until this server has executed it. */
static inline bool pass_barrier(void)
{
    struct bytes nothing = {NULL, 0};
    return rsm_submit(bypass.rsm, nothing, &nothing);
}

/* Has this leader executed all commands of the terms before? */
static inline bool has_caught_up(uint64_t term)
{
    if (bypass.known_term != term && pass_barrier()) {
        bypass.known_term = term;
    }
    return bypass.known_term == term;
}

/* Has a majority, asked now, not gone beyond this term? */
static inline bool is_confirmed(uint64_t term)
{
    const struct raft_config *raft = &bypass.config.raft;
    int votes = rsm_raft_state(bypass.rsm).term == term;
    for (int i = 0; i < raft->count && 2 * votes <= raft->count; i++) {
        struct bypass_probe reply = {0};
        votes +=
            i != raft->me &&
            call_Probe(raft->peers[i], &(struct bypass_probe){0}, &reply) &&
            reply.term == term;
    }
    return 2 * votes > raft->count;
}

/* Let whichever server leads pass a barrier, and learn its position. */
static inline bool ask_leader(uint64_t *position)
{
    const struct raft_config *raft = &bypass.config.raft;
    struct bypass_probe ask = {.barrier = true}, reply = {0};
    for (int i = 0; i < raft->count && !reply.barrier; i++) {
        reply = (struct bypass_probe){0};
        if (i != raft->me && call_Probe(raft->peers[i], &ask, &reply)) {
            *position = reply.position;
        }
    }
    return reply.barrier;
}

/* False: the applier has not got there within so many milliseconds. */
static inline bool await_position(uint64_t position, int ms)
{
    for (; bypass_position() < position && ms > 0; ms--) {
        clock_sleep_ms(1);
    }
    return bypass_position() >= position;
}

/* ---- For the service ------------------------------------------------------*/

void on_Probe(struct BYPASS_SERVER *server, const struct bypass_probe *ask,
              struct bypass_probe *reply)
{
    (void)server;
    bypass.users++;
    reply->barrier = ask->barrier && pass_barrier();
    reply->term = rsm_raft_state(bypass.rsm).term;
    reply->position = bypass_position();
    bypass.users--;
}

/* As rsm_submit(), for a command that changes nothing. */
static bool bypass_read(struct bytes command, struct bytes *result)
{
    const struct rsm_machine *machine = &bypass.config.machine;
    bypass.users++;
    bool done = may_read();
    if (done) {
        pthread_mutex_lock(&bypass.mu);
        *result = machine->execute(machine->self, command);
        pthread_mutex_unlock(&bypass.mu);
    }
    bypass.users--;
    return done;
}

static struct rsm *bypass_make(const struct rsm_config *config)
{
    struct rsm_config below = bypass.config = *config;
    below.machine = (struct rsm_machine){config->machine.self, bypass_execute,
                                         bypass_snapshot, bypass_restore};
    bypass.rsm = rsm_make(&below);
    return bypass.rsm;
}

static void bypass_kill(struct rsm *rsm)
{
    rsm_refuse(rsm);
    while (bypass.users > 0) {
        clock_sleep_ms(1);
    }
    rsm_kill(rsm);
}

#endif
