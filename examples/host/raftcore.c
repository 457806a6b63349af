/* raftcore.c - the adapter of raftcore: the file to replace for another
 * library. Layer: examples; sees raftcore as it is installed. Server i is node
 * i + 1. */
#include <raftcore/raftcore.h>
#include <stdlib.h>

#include "base/assert.h"
#include "examples/host/library.h"

struct library {
    struct host *host;
    const struct host_saved *saved;
    int count;
    struct rc_memory_storage *storage;
    struct rc_rawnode *node;
};

static struct rc_bytes to_core(struct bytes bytes)
{
    return rc_bytes_of(bytes.data, bytes.size);
}

static struct bytes from_core(struct rc_bytes bytes)
{
    return (struct bytes){bytes.data, bytes.size};
}

/* rand() follows from the seed of the run, and differs between servers. */
static uint64_t draw(void *unused, uint64_t bound)
{
    (void)unused;
    return (uint64_t)rand() % bound;
}

static enum rc_error get_snapshot(void *self, struct rc_snapshot **snapshot)
{
    struct library *library = self;
    struct bytes data = host_snapshot(library->host);
    struct rc_snapshot *made = *snapshot = rc_snapshot_new();
    made->index = library->saved->base_index;
    made->term = library->saved->base_term;
    made->data = rc_payload_of(to_core(data));
    for (int i = 0; i < library->count; i++) {
        rc_ids_append(&made->conf_state.voters, (uint64_t)i + 1);
    }
    bytes_free(&data);
    return RC_OK;
}

static void fill_storage(struct library *library)
{
    const struct host_saved *s = library->saved;
    struct rc_snapshot *base;
    get_snapshot(library, &base);
    (void)rc_memory_storage_apply_snapshot(library->storage, base);
    rc_snapshot_drop(base);
    rc_memory_storage_set_source(library->storage, get_snapshot, library);
    rc_memory_storage_set_hard_state(
        library->storage,
        (struct rc_hard_state){s->term, s->vote, s->base_index});
    for (size_t i = 0; i < s->log_count; i++) {
        struct rc_entry entry = {.term = s->log[i].term,
                                 .index = s->base_index + 1 + i};
        if (s->log[i].is_command) {
            entry.data = rc_payload_of(to_core(s->log[i].data));
        }
        rc_memory_storage_append(library->storage,
                                 &(struct rc_entries){NULL, &entry, 1});
        rc_payload_drop(entry.data);
    }
}

struct library *library_new(struct host *host, int me, int count,
                            const struct host_saved *saved)
{
    struct library *library = lab_xmalloc(sizeof(*library));
    *library =
        (struct library){host, saved, count, rc_memory_storage_new(), NULL};
    fill_storage(library);
    struct rc_config config = {
        .id = (uint64_t)me + 1,
        .election_tick = 500 / HOST_TICK_MS,
        .heartbeat_tick = 100 / HOST_TICK_MS,
        .storage = rc_memory_storage_interface(library->storage),
        .applied = saved->base_index,
        .max_size_per_msg = RC_NO_LIMIT,
        .max_inflight_msgs = 256,
        .pre_vote = true,
        .random = draw,
    };
    const char *wrong;
    library->node = rc_rawnode_new(&config, &wrong);
    if (!library->node) {
        LAB_BUG("%s", wrong);
    }
    return library;
}

void library_free(struct library *library)
{
    rc_rawnode_free(library->node);
    rc_memory_storage_free(library->storage);
    free(library);
}

void library_tick(struct library *library)
{
    rc_rawnode_tick(library->node);
}

void library_receive(struct library *library, struct bytes message)
{
    struct rc_message m;
    enum rc_error error = rc_wire_decode_message(to_core(message), &m);
    LAB_ASSERT(error == RC_OK);
    (void)rc_rawnode_step(library->node, &m); /* a refusal is like a loss */
    rc_message_release(&m);
}

bool library_propose(struct library *library, struct bytes command)
{
    return rc_rawnode_propose(library->node, to_core(command)) == RC_OK;
}

void library_compact(struct library *library, uint64_t index)
{
    (void)rc_memory_storage_compact(library->storage, index);
}

static void store(struct library *library, const struct rc_ready *ready)
{
    if (ready->snapshot) {
        host_install(library->host,
                     from_core(rc_payload_bytes(ready->snapshot->data)));
        (void)rc_memory_storage_apply_snapshot(library->storage,
                                               ready->snapshot);
    }
    for (size_t i = 0; i < ready->entries.count; i++) {
        const struct rc_entry *entry = &ready->entries.at[i];
        struct bytes data = from_core(rc_payload_bytes(entry->data));
        host_append(
            library->host, entry->index,
            (struct host_entry){entry->term, entry->data != NULL, data});
    }
    rc_memory_storage_append(library->storage, &ready->entries);
}

/* The core sends nothing behind a snapshot until it is told the outcome. If the
 * snapshot is lost, the follower refuses the next append, and gets another. */
static void send_message(struct library *library, const struct rc_message *m)
{
    struct bytes packed = from_core(rc_wire_encode_message(m));
    host_send(library->host, (int)m->to - 1, packed);
    bytes_free(&packed);
    if (m->type == RC_MSG_SNAP) {
        rc_rawnode_report_snapshot(library->node, m->to, true);
    }
}

struct library_state library_flush(struct library *library)
{
    while (rc_rawnode_has_ready(library->node)) {
        struct rc_ready ready = {.snapshot = NULL};
        rc_rawnode_ready(library->node, &ready);
        store(library, &ready);
        for (size_t i = 0; i < ready.messages.count; i++) {
            send_message(library, &ready.messages.at[i]);
        }
        rc_ready_release(&ready);
        rc_rawnode_advance(library->node);
    }
    if (rc_rawnode_failure(library->node) != RC_OK) {
        LAB_BUG("%s", rc_rawnode_why(library->node));
    }
    struct rc_basic_status is = rc_rawnode_basic_status(library->node);
    return (struct library_state){
        .term = is.hard_state.term,
        .vote = is.hard_state.vote,
        .commit = is.hard_state.commit,
        .is_leader = is.soft_state.state == RC_LEADER,
        .is_candidate = is.soft_state.state == RC_CANDIDATE,
    };
}
