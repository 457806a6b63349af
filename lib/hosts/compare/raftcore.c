/* raftcore.c - measures raftcore.
 * Layer: hosts/compare. */
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "hosts/compare/protocol.h"
#include "raftcore/memory_storage.h"
#include "raftcore/rawnode.h"

enum { TICK_MS = 10 };

struct core {
    struct rc_memory_storage *ms;
    struct rc_rawnode *node;
    struct rc_ready ready;
    int64_t tick_at;
};

static void *make(int id, int servers, uint64_t seed)
{
    const char *wrong;
    struct core *core = lab_xcalloc(1, sizeof *core);
    struct rc_snapshot *first = rc_snapshot_new();
    core->ms = rc_memory_storage_new();
    for (int i = 1; i <= servers; i++) {
        rc_ids_append(&first->conf_state.voters, (uint64_t)i);
    }
    (void)rc_memory_storage_apply_snapshot(core->ms, first);
    rc_snapshot_drop(first);
    struct rc_config config = {
        .id = (uint64_t)id,
        .election_tick = LEASE_MS / TICK_MS,
        .heartbeat_tick = RESEND_MS / TICK_MS,
        .storage = rc_memory_storage_interface(core->ms),
        .max_size_per_msg = 1 << 20,
        .max_inflight_msgs = 1024,
        .check_quorum = true,
        .pre_vote = true,
        .seed = seed,
    };
    core->node = rc_rawnode_new(&config, &wrong);
    LAB_ASSERT(core->node);
    return core;
}

static void free_core(void *server)
{
    struct core *core = server;
    rc_rawnode_free(core->node);
    rc_memory_storage_free(core->ms);
    rc_ready_release(&core->ready);
    free(core);
}

static void free_message(void *message)
{
    rc_message_release(message);
    free(message);
}

static int64_t deadline(const void *server)
{
    return ((const struct core *)server)->tick_at;
}

static void tick(void *server, int64_t now)
{
    struct core *core = server;
    core->tick_at = now + TICK_MS * MS;
    rc_rawnode_tick(core->node);
}

static void step(void *server, int64_t now, const void *message)
{
    struct core *core = server;
    (void)now;
    enum rc_error error = rc_rawnode_step(core->node, message);
    LAB_ASSERT(error == RC_OK);
}

static bool propose(void *server, int64_t now, int64_t command, int64_t key)
{
    struct core *core = server;
    (void)now;
    (void)key;
    struct rc_bytes data = {(uint8_t *)&command, sizeof command};
    return rc_rawnode_propose(core->node, data) == RC_OK;
}

static bool leads(const void *server)
{
    const struct core *core = server;
    return rc_rawnode_basic_status(core->node).soft_state.state == RC_LEADER;
}

static void send(struct world *world, const struct rc_messages *messages)
{
    for (size_t i = 0; i < messages->count; i++) {
        const struct rc_message *m = &messages->at[i];
        struct rc_message *copy = lab_xmalloc(sizeof *copy);
        *copy = rc_message_share(m);
        world_send(world, (int)m->to, copy, m->entries.count);
    }
}

static void apply(struct world *world, const struct rc_entries *entries)
{
    for (size_t i = 0; i < entries->count; i++) {
        struct rc_bytes data = rc_payload_bytes(entries->at[i].data);
        int64_t command = -1;
        if (data.size > 0) {
            LAB_ASSERT(data.size == sizeof command);
            memcpy(&command, data.data, sizeof command);
        }
        world_apply(world, command);
    }
}

static void perform(void *server, struct world *world)
{
    struct core *core = server;
    struct rc_ready *ready = &core->ready;
    while (rc_rawnode_has_ready(core->node)) {
        rc_rawnode_ready(core->node, ready);
        if (!rc_hard_state_empty(ready->hard_state)) {
            rc_memory_storage_set_hard_state(core->ms, ready->hard_state);
        }
        rc_memory_storage_append(core->ms, &ready->entries);
        send(world, &ready->messages);
        apply(world, &ready->committed_entries);
        rc_ready_clear(ready);
        rc_rawnode_advance(core->node);
    }
}

const struct protocol compare_raftcore = {
    .make = make,
    .free = free_core,
    .free_message = free_message,
    .deadline = deadline,
    .tick = tick,
    .step = step,
    .propose = propose,
    .leads = leads,
    .perform = perform,
};
