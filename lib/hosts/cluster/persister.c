/* persister.c - persister.h on a journal.
 * Layer: hosts/cluster. A write that fails ends the server. */
#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <utlist.h>

#include "base/owned.h"
#include "hosts/cluster/cluster.h"
#include "hosts/cluster/journal.h"

/* A journal is rewritten once it is this much larger than twice its content. */
enum { SLACK_BYTES = 4 << 20 };

struct open_write {
    struct open_write *prev, *next;
    uint64_t tag;
    bool durable;
};

struct persister {
    pthread_mutex_t disk; /* guards the journal; taken before mu */
    struct journal journal;

    pthread_mutex_t mu; /* guards the rest; never held over I/O */
    pthread_cond_t begun;
    struct saved saved;      /* what is durable; changed under both locks */
    struct open_write *open; /* the oldest first */
    size_t planned_bytes;    /* the size of the state after these */
    struct change batch;     /* all that the disk has not seen, merged */
    int batch_writes;
};

[[noreturn]] static void cannot_write(const struct persister *ps)
{
    give_up("cannot save %s/%s: %s", cluster.dir, ps->journal.name,
            strerror(errno));
}

/* What a killed process has left may be torn or not yet synced, so each start
 * writes a new file. */
struct persister *persister_open(void)
{
    char why[128];
    struct persister *ps = lab_xcalloc(1, sizeof(*ps));
    pthread_mutex_init(&ps->disk, NULL);
    pthread_mutex_init(&ps->mu, NULL);
    pthread_cond_init(&ps->begun, NULL);
    ps->journal = journal_of(cluster.folder, cluster.me);
    if (!journal_load(&ps->journal, &ps->saved, why, sizeof(why))) {
        give_up("%s/%s %s", cluster.dir, ps->journal.name, why);
    }
    if (!journal_rewrite(&ps->journal, &ps->saved)) {
        cannot_write(ps);
    }
    return ps;
}

/* ---- Saving --------------------------------------------------------------*/

/* Most Rafts pass their whole state, of which only the end is new. Returns
 * false if nothing is. */
static bool drop_unchanged(const struct saved *saved, struct change *change)
{
    enum { STRIDE = 64 };
    struct bytes *end = &change->end;
    while (end->size >= STRIDE &&
           change->offset + STRIDE <= saved->state.size &&
           memcmp(saved->state.data + change->offset, end->data, STRIDE) == 0) {
        change->offset += STRIDE;
        *end = bytes_of(end->data + STRIDE, end->size - STRIDE);
    }
    if (bytes_equal(change->snapshot, saved->snapshot)) {
        change->has_snapshot = false;
        change->snapshot = (struct bytes){NULL, 0};
    }
    return change->has_snapshot ||
           !bytes_equal(*end, bytes_of(saved->state.data + change->offset,
                                       saved->state.size - change->offset));
}

static void store(struct persister *ps, struct change change)
{
    pthread_mutex_lock(&ps->disk);
    if (change.offset > ps->saved.state.size) {
        give_up("persister_save_end: offset %zu is beyond the saved state, "
                "which has %zu bytes",
                (size_t)change.offset, ps->saved.state.size);
    }
    size_t content = ps->saved.state.size + ps->saved.snapshot.size;
    bool is_bloated = ps->journal.used > 2 * content + SLACK_BYTES;
    change.servers = ps->saved.servers;
    if (drop_unchanged(&ps->saved, &change)) {
        if ((is_bloated && !journal_rewrite(&ps->journal, &ps->saved)) ||
            !journal_append(&ps->journal, &change)) {
            cannot_write(ps);
        }
        cluster.gauges[cluster.me].saves++;
        pthread_mutex_lock(&ps->mu);
        saved_apply(&ps->saved, &change);
        pthread_mutex_unlock(&ps->mu);
    }
    pthread_mutex_unlock(&ps->disk);
}

static void save(struct persister *ps, struct change change)
{
    pthread_mutex_lock(&ps->mu);
    if (ps->open) {
        give_up("a save was called while a write of persister_begin() is open");
    }
    pthread_mutex_unlock(&ps->mu);
    store(ps, change);
}

void persister_save(struct persister *ps, struct bytes state,
                    struct bytes snapshot)
{
    save(ps, (struct change){
                 .end = state, .has_snapshot = true, .snapshot = snapshot});
}

void persister_save_state(struct persister *ps, struct bytes state)
{
    save(ps, (struct change){.end = state});
}

void persister_save_end(struct persister *ps, size_t offset, struct bytes end)
{
    save(ps, (struct change){.offset = offset, .end = end});
}

/* ---- Reading -------------------------------------------------------------*/

static struct bytes copy_of(struct persister *ps, const struct bytes *part)
{
    pthread_mutex_lock(&ps->mu);
    struct bytes copy = bytes_copy(*part);
    pthread_mutex_unlock(&ps->mu);
    return copy;
}

static size_t size_of(struct persister *ps, const struct bytes *part)
{
    pthread_mutex_lock(&ps->mu);
    size_t size = part->size;
    pthread_mutex_unlock(&ps->mu);
    return size;
}

struct bytes persister_state(struct persister *ps)
{
    return copy_of(ps, &ps->saved.state);
}

struct bytes persister_snapshot(struct persister *ps)
{
    return copy_of(ps, &ps->saved.snapshot);
}

size_t persister_state_bytes(struct persister *ps)
{
    return size_of(ps, &ps->saved.state);
}

size_t persister_snapshot_bytes(struct persister *ps)
{
    return size_of(ps, &ps->saved.snapshot);
}

/* ---- Queued writes: all that begin during one sync share the next --------*/

static void merge(struct persister *ps, const struct persister_write *write)
{
    struct change *batch = &ps->batch;
    if (ps->batch_writes == 0 || write->offset < batch->offset) {
        batch->offset = write->offset;
    }
    size_t kept = write->offset - batch->offset;
    batch->end.size = kept + write->end.size;
    batch->end.data = lab_xrealloc(batch->end.data, batch->end.size + 1);
    if (write->end.size > 0) {
        memcpy(batch->end.data + kept, write->end.data, write->end.size);
    }
    if (write->snapshot) {
        bytes_free(&batch->snapshot);
        batch->snapshot = bytes_copy(*write->snapshot);
        batch->has_snapshot = true;
    }
    ps->batch_writes++;
}

/* Each running handler has a client who will soon write again. With half of
 * them in a batch, one half is served while the other is synced. */
static bool is_batch_full(const struct persister *ps)
{
    return ps->batch_writes >= cluster.gauges[cluster.me].handlers / 2;
}

void persister_begin(struct persister *ps, struct persister_write write)
{
    struct open_write *open = lab_xcalloc(1, sizeof(*open));
    open->tag = write.tag;
    pthread_mutex_lock(&ps->mu);
    size_t size = ps->open ? ps->planned_bytes : ps->saved.state.size;
    if (write.offset > size) {
        give_up("persister_begin: offset %zu is beyond the state, which has "
                "%zu bytes after the open writes",
                write.offset, size);
    }
    merge(ps, &write);
    ps->planned_bytes = write.offset + write.end.size;
    DL_APPEND(ps->open, open);
    bool wakes = ps->batch_writes == 1 || is_batch_full(ps);
    pthread_mutex_unlock(&ps->mu);
    if (wakes) {
        pthread_cond_signal(&ps->begun);
    }
}

/* As with PostgreSQL's commit_delay, a busy server waits for a larger batch. */
static void await_batch(struct persister *ps)
{
    enum { BATCH_WAIT_NS = 2000000, NS_PER_S = 1000000000 };
    struct timespec until;
    clock_gettime(CLOCK_MONOTONIC, &until);
    until.tv_nsec += BATCH_WAIT_NS;
    until.tv_sec += until.tv_nsec / NS_PER_S;
    until.tv_nsec %= NS_PER_S;
    while (!is_batch_full(ps) &&
           pthread_cond_clockwait(&ps->begun, &ps->mu, CLOCK_MONOTONIC,
                                  &until) == 0) {
    }
}

/* Needs ps->mu, and releases it meanwhile. */
static void store_batch(struct persister *ps)
{
    struct change batch = ps->batch;
    struct open_write *last = ps->open->prev;
    LAB_ASSERT(ps->batch_writes > 0);
    ps->batch = (struct change){0};
    ps->batch_writes = 0;
    pthread_mutex_unlock(&ps->mu);
    store(ps, batch);
    FREE(change, &batch);
    pthread_mutex_lock(&ps->mu);
    for (struct open_write *at = ps->open; !last->durable; at = at->next) {
        at->durable = true;
    }
}

bool persister_next(struct persister *ps, struct persister_done *done)
{
    pthread_mutex_lock(&ps->mu);
    while (!ps->open) {
        pthread_cond_wait(&ps->begun, &ps->mu);
    }
    OWNED struct open_write *oldest = ps->open;
    if (!oldest->durable) {
        await_batch(ps);
        store_batch(ps);
    }
    DL_DELETE(ps->open, oldest);
    pthread_mutex_unlock(&ps->mu);
    *done = (struct persister_done){oldest->tag, true};
    return true;
}

void persister_clear_error(struct persister *ps)
{
    (void)ps; /* no server outlives an error */
}
