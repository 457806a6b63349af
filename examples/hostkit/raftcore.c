/* raftcore.c - the adapter of raftcore, with members, transfers and reads.
 * Layer: examples. docs/hosting.md explains it. */
#include <raftcore/raftcore.h>
#include <stdlib.h>
#include <string.h>

#include "hostkit/hostkit.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

const unsigned raft_traits = RAFT_WRITES_MAY_FAIL | RAFT_ONE_CHANGE;

static struct rc_memory_storage *storage;
static struct rc_rawnode *node;
static uint64_t me, applied;

struct wire {
    struct rc_message m;
    uint64_t hint;
};
#define ROW(name, type, ...) HOST_MESSAGE(name, type, struct wire, __VA_ARGS__)
const struct host_message_type library_messages[] = {
    ROW(PreVote, RC_MSG_PRE_VOTE, m.term, m.index, m.log_term, m.commit, hint),
    ROW(PreVoteResp, RC_MSG_PRE_VOTE_RESP, m.term, m.reject, m.commit, hint),
    ROW(Vote, RC_MSG_VOTE, m.term, m.index, m.log_term, m.commit, hint),
    ROW(VoteResp, RC_MSG_VOTE_RESP, m.term, m.reject, m.commit, hint),
    ROW(App, RC_MSG_APP, m.term, m.index, m.log_term, m.commit),
    ROW(AppResp, RC_MSG_APP_RESP, m.term, m.index, m.reject, hint, m.log_term),
    ROW(Heartbeat, RC_MSG_HEARTBEAT, m.term, m.commit),
    ROW(HeartbeatResp, RC_MSG_HEARTBEAT_RESP, m.term),
    ROW(Snap, RC_MSG_SNAP, m.term),
    ROW(TimeoutNow, RC_MSG_TIMEOUT_NOW, m.term),
    HOST_END};

static struct bytes bytes_in(const struct rc_payload *payload)
{
    struct rc_bytes b = rc_payload_bytes(payload);
    return bytes_of(b.data, b.size);
}

static struct rc_payload *payload_of(struct bytes b)
{
    return rc_payload_of(rc_bytes_of(b.data, b.size));
}

static struct host_entry to_kit(const struct rc_entry *e)
{
    return (struct host_entry){e->index, e->term, (int)e->type,
                               e->type == RC_ENTRY_NORMAL && e->data,
                               bytes_in(e->data)};
}

static void add_entry(struct rc_entries *to, struct host_entry e)
{
    struct rc_entry entry = {e.term, e.index, NULL, e.kind};
    entry.data = e.is_command || e.data.size ? payload_of(e.data) : NULL;
    rc_entries_append(to, &entry, 1);
    rc_payload_drop(entry.data);
}

static struct rc_snapshot *snapshot_of(struct host_snapshot about)
{
    struct rc_snapshot *s = rc_snapshot_new();
    struct rc_conf_state *cs = &s->conf_state;
    s->index = about.index;
    s->term = about.term;
    for (size_t i = 0; i < about.count; i++) {
        struct host_member m = about.members[i];
        rc_ids_append(m.is_voter ? &cs->voters : &cs->learners, m.id);
    }
    return s;
}

void library_compact(uint64_t index)
{
    struct host_snapshot s = {.index = applied};
    struct rc_conf_state cs = rc_rawnode_conf_state(node);
    for (size_t i = 0; i < cs.voters.count; i++) {
        s.members[s.count++] = (struct host_member){cs.voters.at[i], true, 0};
    }
    for (size_t i = 0; i < cs.learners.count; i++) {
        s.members[s.count++].id = cs.learners.at[i];
    }
    host_compacted(&s);
    (void)rc_memory_storage_create_snapshot(storage, applied, &cs, NULL, NULL);
    (void)rc_memory_storage_compact(storage, applied);
    rc_conf_state_release(&cs);
}

static uint64_t draw(void *unused, uint64_t bound)
{
    return (uint64_t)rand() % bound;
}

void library_new(uint64_t id)
{
    struct host_saved s = host_saved();
    struct rc_snapshot *base = snapshot_of(s.snapshot);
    storage = rc_memory_storage_new();
    applied = s.snapshot.index;
    (void)rc_memory_storage_apply_snapshot(storage, base);
    rc_snapshot_drop(base);
    rc_memory_storage_set_hard_state(
        storage, (struct rc_hard_state){s.term, s.vote, applied});
    struct rc_entries log = {NULL, NULL, 0};
    for (uint64_t i = applied + 1; i <= s.last_index; i++) {
        add_entry(&log, host_at(i));
    }
    rc_memory_storage_append(storage, &log);
    rc_entries_release(&log);
    struct rc_config config = {
        .id = me = id,
        .election_tick = 500 / HOST_TICK_MS,
        .heartbeat_tick = 100 / HOST_TICK_MS,
        .storage = rc_memory_storage_interface(storage),
        .applied = applied,
        .max_size_per_msg = RC_NO_LIMIT,
        .max_inflight_msgs = 256,
        .pre_vote = true,
        .check_quorum = true,
        .commit_in_votes = true,
        .random = draw,
        .step_down_on_removal = true,
        .report_refused_changes = true,
        .disable_proposal_forwarding = true,
    };
    const char *wrong;
    if (!(node = rc_rawnode_new(&config, &wrong))) {
        host_fail(wrong);
    }
}

void library_free(void)
{
    rc_rawnode_free(node);
    rc_memory_storage_free(storage);
}

void library_tick(void)
{
    rc_rawnode_tick(node);
}

void library_receive(const struct host_message *in)
{
    struct wire w = {.m = {in->type, .to = me, .from = in->peer}};
    host_fields(in, &w);
    for (size_t i = 0; i < in->count; i++) {
        add_entry(&w.m.entries, in->entries[i]);
    }
    rc_extend(&w.m)->reject_hint = w.hint;
    if (in->type == RC_MSG_SNAP) {
        w.m.extra->snapshot = snapshot_of(host_describe(in->data));
        w.m.extra->snapshot->data = payload_of(in->data);
    } else if (in->data.size > 0) {
        w.m.context = payload_of(in->data);
    }
    (void)rc_rawnode_step(node, &w.m); /* a refusal is like a loss */
    rc_message_release(&w.m);
}

static void send_message(const struct rc_message *m)
{
    struct wire w = {*m, rc_extra(m)->reject_hint};
    struct host_entry *all = lab_xcalloc(m->entries.count + 1, sizeof(*all));
    struct host_message out = {m->type, m->to, &w, all, .count = 0};
    for (; out.count < m->entries.count; out.count++) {
        all[out.count] = to_kit(&m->entries.at[out.count]);
    }
    out.data = bytes_copy(bytes_in(m->context));
    if (m->type == RC_MSG_SNAP) { /* if it is lost, the next append fails */
        out.data = host_content();
        rc_rawnode_report_snapshot(node, m->to, true);
    }
    host_send(&out);
    bytes_free(&out.data);
    free(all);
}

/* A change takes effect when it is applied. The snapshot makes that durable. */
static void apply(const struct rc_entry *entry)
{
    struct rc_conf_change cc = {.changes = NULL};
    applied = entry->index;
    if (entry->type != RC_ENTRY_NORMAL &&
        rc_conf_change_decode(entry, &cc) == RC_OK) {
        struct rc_conf_state cs = rc_rawnode_apply_conf_change(node, &cc);
        rc_conf_state_release(&cs);
        rc_conf_change_release(&cc);
        library_compact(applied);
    }
}

static void handle(const struct rc_ready *ready)
{
    if (ready->snapshot) {
        host_install(bytes_in(ready->snapshot->data));
        (void)rc_memory_storage_apply_snapshot(storage, ready->snapshot);
        applied = ready->snapshot->index;
    }
    for (size_t i = 0; i < ready->entries.count; i++) {
        host_append(to_kit(&ready->entries.at[i]));
    }
    rc_memory_storage_append(storage, &ready->entries);
    if (!rc_hard_state_empty(ready->hard_state)) {
        host_vote(ready->hard_state.term, ready->hard_state.vote);
    }
    for (size_t i = 0; i < ready->committed_entries.count; i++) {
        apply(&ready->committed_entries.at[i]);
    }
    host_sync();
    for (size_t i = 0; i < ready->messages.count; i++) {
        send_message(&ready->messages.at[i]);
    }
    for (size_t i = 0; i < ready->read_states.count; i++) {
        const struct rc_read_state *read = &ready->read_states.at[i];
        uint64_t ticket;
        memcpy(&ticket, bytes_in(read->context).data, sizeof(ticket));
        host_read_done(ticket, true, read->index);
    }
}

struct library_state library_flush(void)
{
    while (rc_rawnode_has_ready(node)) {
        struct rc_ready ready = {.snapshot = NULL};
        rc_rawnode_ready(node, &ready);
        handle(&ready);
        rc_ready_release(&ready);
        rc_rawnode_advance(node);
    }
    if (rc_rawnode_failure(node) != RC_OK) {
        host_fail(rc_rawnode_why(node));
    }
    struct rc_basic_status is = rc_rawnode_basic_status(node);
    return (struct library_state){is.hard_state.term, applied,
                                  is.soft_state.state == RC_LEADER,
                                  is.soft_state.state == RC_CANDIDATE};
}

bool library_propose(struct bytes c)
{
    return rc_rawnode_propose(node, rc_bytes_of(c.data, c.size)) == RC_OK;
}

bool library_change(uint64_t id, enum host_role role)
{
    static const int types[] = {RC_REMOVE_NODE, RC_ADD_LEARNER_NODE,
                                RC_ADD_NODE};
    struct rc_change change = {types[role], id};
    struct rc_conf_change cc = {.changes = &change, .count = 1};
    return rc_rawnode_propose_conf_change(node, &cc, false) == RC_OK;
}

void library_transfer(uint64_t id)
{
    rc_rawnode_transfer_leader(node, id);
}

bool library_read(uint64_t ticket)
{
    return rc_rawnode_read_index(node, rc_bytes_of(&ticket, 8)) == RC_OK;
}
