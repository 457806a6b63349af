/* libraft.c - the adapter of canonical/raft 0.15, Debian's libraft-dev.
 * Layer: examples. docs/hosting.md explains it. */
#include <raft.h>
#include <stdlib.h>
#include <string.h>

#include "hostkit/hostkit.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

const unsigned raft_traits = RAFT_ONE_CHANGE;
FILE *stderr; /* for tracing, which is off; the archive cannot import libc's */

static struct raft r;
static raft_io_tick_cb on_tick;
static raft_io_recv_cb on_message;

const struct host_message_type library_messages[] = {
    HOST_MESSAGE(RequestVote, RAFT_IO_REQUEST_VOTE, struct raft_request_vote,
                 term, candidate_id, last_log_index, last_log_term,
                 disrupt_leader, pre_vote),
    HOST_MESSAGE(RequestVoteResult, RAFT_IO_REQUEST_VOTE_RESULT,
                 struct raft_request_vote_result, term, vote_granted, pre_vote),
    HOST_MESSAGE(AppendEntries, RAFT_IO_APPEND_ENTRIES,
                 struct raft_append_entries, term, prev_log_index,
                 prev_log_term, leader_commit),
    HOST_MESSAGE(AppendEntriesResult, RAFT_IO_APPEND_ENTRIES_RESULT,
                 struct raft_append_entries_result, term, rejected,
                 last_log_index),
    HOST_MESSAGE(InstallSnapshot, RAFT_IO_INSTALL_SNAPSHOT,
                 struct raft_install_snapshot, term, last_index, last_term),
    HOST_MESSAGE(TimeoutNow, RAFT_IO_TIMEOUT_NOW, struct raft_timeout_now, term,
                 last_log_index, last_log_term),
    HOST_END};

static struct host_entry to_kit(raft_index index, const struct raft_entry *e)
{
    return (struct host_entry){index, e->term, e->type, e->type == RAFT_COMMAND,
                               bytes_of(e->buf.base, e->buf.len)};
}

/* The library frees the entries that it is given as one batch. */
static struct raft_entry *from_kit(const struct host_entry *in, size_t n)
{
    size_t size = 0;
    for (size_t i = 0; i < n; i++) {
        size += in[i].data.size;
    }
    struct raft_entry *out = n ? raft_calloc(n, sizeof(*out)) : NULL;
    char *batch = n ? raft_malloc(size + 1) : NULL, *at = batch;
    for (size_t i = 0; i < n; at += in[i++].data.size) {
        memcpy(at, in[i].data.data, in[i].data.size);
        out[i] = (struct raft_entry){
            in[i].term, in[i].kind, {at, in[i].data.size}, batch};
    }
    return out;
}

static raft_index configure(struct raft_configuration *c,
                            struct host_snapshot s)
{
    raft_configuration_init(c);
    for (struct host_member *m = s.members; m < s.members + s.count; m++) {
        raft_configuration_add(c, m->id, host_address(m->id),
                               m->is_voter ? RAFT_VOTER : m->extra);
    }
    return s.members_index;
}

static struct raft_snapshot *load_snapshot(struct host_snapshot about)
{
    struct bytes content = host_content();
    struct raft_snapshot *s = raft_malloc(sizeof(*s));
    *s = (struct raft_snapshot){about.index, about.term, .n_bufs = 1};
    s->configuration_index = configure(&s->configuration, about);
    s->bufs = raft_malloc(sizeof(*s->bufs));
    s->bufs[0] = (struct raft_buffer){content.data, content.size};
    return s;
}

static int io_init(struct raft_io *io, raft_id id, const char *address)
{
    return 0;
}

static void io_close(struct raft_io *io, raft_io_close_cb done)
{
    done(io);
}

static int io_load(struct raft_io *io, raft_term *term, raft_id *vote,
                   struct raft_snapshot **snapshot, raft_index *start,
                   struct raft_entry **entries, size_t *n)
{
    struct host_saved saved = host_saved();
    struct host_entry *all = host_entries(n);
    *term = saved.term;
    *vote = saved.vote;
    *snapshot = saved.snapshot.index ? load_snapshot(saved.snapshot) : NULL;
    *start = saved.snapshot.index + 1;
    *entries = from_kit(all, *n);
    free(all);
    return 0;
}

static int io_start(struct raft_io *io, unsigned ms, raft_io_tick_cb tick,
                    raft_io_recv_cb receive)
{
    on_tick = tick;
    on_message = receive;
    return 0;
}

static int io_bootstrap(struct raft_io *io, const struct raft_configuration *c)
{
    struct raft_entry first = {.term = 1, .type = RAFT_CHANGE};
    int error = raft_configuration_encode(c, &first.buf);
    host_append(to_kit(1, &first));
    host_vote(1, 0);
    raft_free(first.buf.base);
    return error;
}

static int io_set_term(struct raft_io *io, raft_term term)
{
    host_vote(term, 0);
    return 0;
}

static int io_set_vote(struct raft_io *io, raft_id id)
{
    host_vote(host_saved().term, id);
    return 0;
}

static int io_send(struct raft_io *io, struct raft_io_send *request,
                   const struct raft_message *m, raft_io_send_cb done)
{
    const struct raft_append_entries *a = &m->append_entries; /* in a union */
    const struct raft_buffer *data = &m->install_snapshot.data;
    size_t n = m->type == RAFT_IO_APPEND_ENTRIES ? a->n_entries : 0;
    struct host_entry *all = lab_xcalloc(n + 1, sizeof(*all));
    struct host_message out = {m->type, m->server_id, a, all, .count = n};
    for (size_t i = 0; i < n; i++) {
        all[i] = to_kit(a->prev_log_index + 1 + i, &a->entries[i]);
    }
    if (m->type == RAFT_IO_INSTALL_SNAPSHOT) {
        out.data = bytes_of(data->base, data->len);
    }
    host_send(&out);
    host_defer((host_done *)done, request);
    free(all);
    return 0;
}

static int io_append(struct raft_io *io, struct raft_io_append *request,
                     const struct raft_entry entries[], unsigned n,
                     raft_io_append_cb done)
{
    for (unsigned i = 0; i < n; i++) {
        host_append(to_kit(0, &entries[i]));
    }
    return host_write((host_done *)done, request) ? 0 : RAFT_CANCELED;
}

static int io_truncate(struct raft_io *io, raft_index index)
{
    host_truncate(index - 1);
    return 0;
}

static int io_put(struct raft_io *io, unsigned trailing,
                  struct raft_io_snapshot_put *request,
                  const struct raft_snapshot *s, raft_io_snapshot_put_cb done)
{
    struct host_snapshot about = {s->index, s->term, s->configuration_index,
                                  .count = s->configuration.n};
    for (size_t i = 0; i < about.count; i++) {
        struct raft_server m = s->configuration.servers[i];
        about.members[i] =
            (struct host_member){m.id, m.role == RAFT_VOTER, m.role};
    }
    if (trailing == 0) { /* it is the leader's */
        host_install(bytes_of(s->bufs[0].base, s->bufs[0].len));
    } else {
        host_compacted(&about);
    }
    return host_write((host_done *)done, request) ? 0 : RAFT_CANCELED;
}

static int io_get(struct raft_io *io, struct raft_io_snapshot_get *request,
                  raft_io_snapshot_get_cb done)
{
    done(request, load_snapshot(host_saved().snapshot), 0);
    return 0;
}

static raft_time io_time(struct raft_io *io)
{
    return host_now_ms();
}

static int io_random(struct raft_io *io, int least, int most)
{
    return least + rand() % (most - least);
}

/* The kit applies the commands and fills the snapshots. */
static int fsm_apply(struct raft_fsm *f, const struct raft_buffer *b, void **to)
{
    *to = NULL;
    return 0;
}

static int fsm_snapshot(struct raft_fsm *f, struct raft_buffer **b, unsigned *n)
{
    raft_set_snapshot_threshold(&r, ~0U);
    *b = raft_calloc(*n = 1, sizeof(**b));
    return 0;
}

static int fsm_restore(struct raft_fsm *f, struct raft_buffer *b)
{
    raft_free(b->base);
    return 0;
}

static void check(bool ok)
{
    if (!ok) {
        host_fail(*r.errmsg ? r.errmsg : "the library has shut itself down");
    }
}

void library_new(uint64_t id)
{
    static struct raft_io io = {1,
                                .init = io_init,
                                io_close,
                                io_load,
                                io_start,
                                io_bootstrap,
                                .set_term = io_set_term,
                                io_set_vote,
                                io_send,
                                io_append,
                                io_truncate,
                                io_put,
                                io_get,
                                io_time,
                                io_random};
    static struct raft_fsm fsm = {1, .apply = fsm_apply, fsm_snapshot,
                                  fsm_restore};
    check(raft_init(&r, &io, &fsm, id, host_address(id)) == 0);
    if (host_saved().is_founder) {
        struct raft_configuration first;
        configure(&first, host_saved().snapshot);
        check(raft_bootstrap(&r, &first) == 0);
        raft_configuration_close(&first);
    }
    raft_set_election_timeout(&r, 500);
    raft_set_install_snapshot_timeout(&r, 1000);
    raft_set_snapshot_threshold(&r, ~0U);
    raft_set_snapshot_trailing(&r, 1);
    raft_set_pre_vote(&r, true);
    check(raft_start(&r) == 0);
}

void library_free(void)
{
    raft_close(&r, NULL);
}

void library_tick(void)
{
    on_tick(r.io);
}

void library_receive(const struct host_message *in)
{
    struct raft_message m = {in->type, in->peer,
                             .server_address = host_address(in->peer)};
    struct raft_install_snapshot *s = &m.install_snapshot;
    host_fields(in, &m.append_entries);
    if (m.type == RAFT_IO_APPEND_ENTRIES) {
        m.append_entries.entries = from_kit(in->entries, in->count);
        m.append_entries.n_entries = (unsigned)in->count;
    } else if (m.type == RAFT_IO_INSTALL_SNAPSHOT) {
        s->conf_index = configure(&s->conf, host_describe(in->data));
        s->data =
            (struct raft_buffer){bytes_copy(in->data).data, in->data.size};
    }
    on_message(r.io, &m);
}

static void applied(struct raft_apply *request, int status, void *result)
{
    free(request);
}

bool library_propose(struct bytes command)
{
    if (r.transfer) {
        return false;
    }
    struct raft_buffer buffer = {bytes_copy(command).data, command.size};
    struct raft_apply *request = lab_xmalloc(sizeof(*request));
    check(raft_apply(&r, request, &buffer, 1, applied) == 0);
    return true;
}

void library_compact(uint64_t index)
{
    raft_set_snapshot_threshold(&r, 1); /* when it next applies an entry */
}

struct library_state library_flush(void)
{
    check(raft_state(&r) != RAFT_UNAVAILABLE);
    return (struct library_state){r.current_term, raft_last_applied(&r),
                                  raft_state(&r) == RAFT_LEADER,
                                  raft_state(&r) == RAFT_CANDIDATE};
}

/* A server joins as a spare, and becomes a voter only if it has caught up. The
 * steps before the last one count as refusals. */
bool library_change(uint64_t id, enum host_role role)
{
    static struct raft_change request;
    int to = role == HOST_VOTER ? RAFT_VOTER : RAFT_STANDBY;
    int error = role == HOST_ABSENT ? raft_remove(&r, &request, id, NULL)
                                    : raft_assign(&r, &request, id, to, NULL);
    if (error == RAFT_NOTFOUND) {
        raft_add(&r, &request, id, host_address(id), NULL);
    } else if (error == RAFT_BADROLE && role == HOST_LEARNER) {
        raft_assign(&r, &request, id, RAFT_SPARE, NULL);
    } else if (error == 0 && r.leader_state.promotee_id != 0) {
        r.leader_state.change = NULL; /* give up, as after a timeout */
        r.leader_state.promotee_id = r.leader_state.round_number = 0;
        r.leader_state.round_index = r.leader_state.round_start = 0;
        raft_assign(&r, &request, id, RAFT_STANDBY, NULL);
        return false;
    }
    return error == 0;
}

void library_transfer(uint64_t id)
{
    static struct raft_transfer request;
    raft_transfer(&r, &request, id, NULL);
}
