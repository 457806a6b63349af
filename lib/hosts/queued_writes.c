/* queued_writes.c - raftcore's asynchronous storage writes on
 * persister_begin(). Layer: hosts. Linking it turns them on. See lab_core.h.
 *
 * A write changes the log in memory at once, as it would a file's cached pages.
 * Only its responses wait until it is durable. After a failure the whole state
 * is written again, and they go on waiting. */
#include <stdlib.h>
#include <string.h>

#include "hosts/lab_core.h"
#include "raftapi/traits.h"

const unsigned raft_traits = RAFT_WRITES_MAY_FAIL;

struct writes {
    uint64_t begun, durable; /* numbers of writes */
    uint64_t repeated;       /* the last that has replaced failed ones */
    struct bytes snapshot;   /* the service's latest, durable or not */
    struct waiting {
        uint64_t write;
        struct rc_message message;
    } *waiting;            /* in order */
    size_t count, applies; /* all of these, and those for RC_APPLY_THREAD */
};

static void begin(struct raft *rf, struct saved_state head,
                  const struct bytes *snapshot)
{
    struct writes *writes = rf->writes;
    struct persister_write write = {++writes->begun, .snapshot = snapshot};
    if (snapshot && snapshot != &writes->snapshot) {
        bytes_free(&writes->snapshot);
        writes->snapshot = bytes_copy(*snapshot);
    }
    write.end =
        saved_log_take_end(&rf->log, head, snapshot != NULL, &write.offset);
    persister_begin(rf->persister, write);
    bytes_free(&write.end);
}

static struct bytes snapshot_of(struct raft *rf)
{
    return bytes_copy(rf->writes->snapshot);
}

static void finish(struct raft *rf, const struct rc_message *m)
{
    const struct rc_messages *responses = &rc_extra(m)->responses;
    if (m->to == RC_APPLY_THREAD) {
        note_committed(rf, &m->entries);
    }
    for (size_t i = 0; i < responses->count; i++) {
        struct rc_message response = rc_message_share(&responses->at[i]);
        if (response.to == (uint64_t)rf->me + 1) {
            enum rc_error error = rc_rawnode_step(rf->node, &response);
            LAB_ASSERT(error != RC_MALFORMED);
            rc_message_release(&response);
        } else {
            peers_queue(rf, response);
        }
    }
}

/* A commit index alone needs none, because a server learns it again. */
static bool needs_write(const struct raft *rf, const struct rc_ready *work)
{
    return work->entries.count > 0 ||
           (!rc_hard_state_empty(work->hard_state) &&
            (work->hard_state.term != rf->hard_state.term ||
             work->hard_state.vote != rf->hard_state.vote));
}

/* A change takes effect only when its commit index is durable. */
static void take(struct raft *rf, struct rc_message m)
{
    struct writes *writes = rf->writes;
    struct rc_ready work = {.committed_entries = m.entries};
    uint64_t before = writes->begun;
    bool applies = m.to == RC_APPLY_THREAD;
    if (!applies) {
        work = (struct rc_ready){
            .hard_state = {m.term, rc_extra(&m)->vote, m.commit},
            .entries = m.entries,
            .snapshot = rc_extra(&m)->snapshot,
        };
        work.must_sync = needs_write(rf, &work);
    }
    storage_write(rf, &work);
    note_committed(rf, &(struct rc_entries){.count = 0}); /* for a snapshot */
    /* A response may rest on any earlier write. */
    if (applies ? writes->begun == before && writes->applies == 0
                : writes->durable == writes->begun ||
                      rc_extra(&m)->responses.count == 0) {
        finish(rf, &m);
        rc_message_release(&m);
        return;
    }
    writes->waiting = lab_xrealloc(
        writes->waiting, (writes->count + 1) * sizeof(*writes->waiting));
    writes->waiting[writes->count++] = (struct waiting){writes->begun, m};
    writes->applies += applies;
}

/* Entries that are proposed during one sync share a call. The news of a commit
 * waits for the next entries. */
static bool may_hold(const struct raft *rf, const struct rc_message *m)
{
    return m->type == RC_MSG_APP &&
           (m->entries.count == 0 || rf->writes->durable < rf->writes->begun);
}

static void finish_durable(struct raft *rf)
{
    struct writes *writes = rf->writes;
    size_t done = 0;
    for (;
         done < writes->count && writes->waiting[done].write <= writes->durable;
         done++) {
        struct rc_message *m = &writes->waiting[done].message;
        writes->applies -= m->to == RC_APPLY_THREAD;
        finish(rf, m);
        rc_message_release(m);
    }
    writes->count -= done;
    if (done > 0) {
        memmove(writes->waiting, writes->waiting + done,
                writes->count * sizeof(*writes->waiting));
    }
}

static void *disk_thread(void *argument)
{
    struct raft *rf = argument;
    struct writes *writes = rf->writes;
    struct persister_done done;
    while (persister_next(rf->persister, &done)) {
        pthread_mutex_lock(&rf->crew.mu);
        if (done.ok) {
            writes->durable = done.tag;
            finish_durable(rf);
            peers_release_held(rf);
            drive(rf, -1, NULL);
            peers_start_calls(rf);
        } else if (done.tag >= writes->repeated) {
            persister_clear_error(rf->persister);
            storage_save(rf, &writes->snapshot);
            writes->repeated = writes->begun;
            /* A disk that fails at once must not keep this thread busy. */
            crew_wait(&rf->crew, &rf->tick_wanted,
                      crew_now_ns() + TICK_MS * NS_PER_MS);
        }
        pthread_mutex_unlock(&rf->crew.mu);
    }
    pthread_mutex_lock(&rf->crew.mu);
    crew_quit(&rf->crew);
    return NULL;
}

static void start(struct raft *rf)
{
    rf->writes = lab_xcalloc(1, sizeof(*rf->writes));
    rf->writes->snapshot = persister_snapshot(rf->persister);
    pthread_mutex_lock(&rf->crew.mu);
    crew_start(&rf->crew, disk_thread, rf);
    pthread_mutex_unlock(&rf->crew.mu);
}

static void release(struct raft *rf)
{
    for (size_t i = 0; i < rf->writes->count; i++) {
        rc_message_release(&rf->writes->waiting[i].message);
    }
    free(rf->writes->waiting);
    bytes_free(&rf->writes->snapshot);
    free(rf->writes);
}

const struct queued_writes *const queued_writes = &(const struct queued_writes){
    start, begin, take, may_hold, snapshot_of, release};
