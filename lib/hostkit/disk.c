/* disk.c - queued writes, and the callbacks that wait for them.
 * Layer: hostkit.
 *
 * The saved state is one kit_state, with the entries in front. Records can be
 * concatenated, so a write replaces only the changed entries and the rest. */
#include <errno.h>
#include <stdlib.h>
#include <time.h>

#include "hostkit/inner.h"

enum { DOUBTFUL_WRITES = 8 }; /* after each one that has failed */

void kit_load(struct host *host)
{
    struct kit_state *s = &host->state;
    struct bytes packed = persister_state(host->config.persister);
    enum lab_err error = UNPACK(kit_state, packed, s);
    LAB_ASSERT(error == LAB_OK);
    bytes_free(&packed);
    s->service = persister_snapshot(host->config.persister);
    if (s->id == 0) { /* nothing has been saved */
        s->id = (uint64_t)host->config.me + 1;
        s->members = lab_xcalloc(HOST_MAX_MEMBERS, sizeof(*s->members));
        for (int i = 0; i < host->config.count; i++) {
            if (lab_first_voters() >> i & 1) {
                s->members[s->members_count++] =
                    (struct kit_member){(uint64_t)i + 1, true, 0};
            }
        }
    }
    index_map_reset(&host->map, s->base_index, s->base_number);
    for (size_t i = 0; i < s->log_count; i++) {
        const struct kit_entry *e = &s->log[i];
        index_map_put(&host->map, e->index, e->is_command || e->rider.size);
        kit_note_rider(host, e);
    }
}

void kit_begin_write(struct host *host)
{
    struct kit_state rest = host->state;
    if (!host->dirty) {
        return;
    }
    struct persister_write write = {
        .tag = ++host->begun,
        .offset = host->written ? host->ends[host->written - 1] : 0,
        .snapshot = host->snapshot_dirty ? &host->state.service : NULL,
    };
    host->ends =
        lab_xrealloc(host->ends, (host->map.room + 1) * sizeof(*host->ends));
    for (; host->written < rest.log_count; host->written++) {
        struct kit_state one = {.log = &rest.log[host->written],
                                .log_count = 1};
        record_pack_onto(&record_kit_state, &one, &write.end);
        host->ends[host->written] = write.offset + write.end.size;
    }
    rest.log_count = 0;
    rest.service = (struct bytes){NULL, 0};
    record_pack_onto(&record_kit_state, &rest, &write.end);
    persister_begin(host->config.persister, write);
    bytes_free(&write.end);
    host->dirty = host->snapshot_dirty = false;
}

void host_vote(uint64_t term, uint64_t vote)
{
    struct host *host = kit_host;
    pthread_mutex_lock(&host->mu);
    if (term != host->state.term || vote != host->state.vote) {
        host->state.term = term;
        host->state.vote = vote;
        host->dirty = true;
        host->barrier = host->begun + 1;
    }
    pthread_mutex_unlock(&host->mu);
}

void host_set_config(struct bytes config)
{
    struct host *host = kit_host;
    pthread_mutex_lock(&host->mu);
    bytes_free(&host->state.config);
    host->state.config = bytes_copy(config);
    host->dirty = true;
    pthread_mutex_unlock(&host->mu);
}

struct bytes host_config(void)
{
    struct host *host = kit_host;
    pthread_mutex_lock(&host->mu);
    struct bytes config = bytes_copy(host->state.config);
    pthread_mutex_unlock(&host->mu);
    return config;
}

void host_sync(void)
{
    struct host *host = kit_host;
    pthread_mutex_lock(&host->mu);
    host->barrier = host->begun + host->dirty;
    pthread_mutex_unlock(&host->mu);
}

/* The kit cannot wait for the disk, so it goes by the disk's recent writes. */
bool host_write_fails(void)
{
    struct host *host = kit_host;
    pthread_mutex_lock(&host->mu);
    bool is_doubtful = host->doubtful > 0;
    host->doubtful -= is_doubtful;
    pthread_mutex_unlock(&host->mu);
    bool fails = is_doubtful && rand() % 2 == 0;
    if (fails) {
        lab_log("host", "a synchronous write fails");
    }
    return fails;
}

static void add(struct kit_callback **list, struct kit_callback callback)
{
    while (*list) {
        list = &(*list)->next;
    }
    *list = lab_xmalloc(sizeof(callback));
    **list = callback;
}

bool host_write(host_done *done, void *argument)
{
    struct host *host = kit_host;
    pthread_mutex_lock(&host->mu);
    bool open = !host->closed;
    if (open) {
        host->dirty = true;
        add(&host->writes,
            (struct kit_callback){NULL, host->begun + 1, done, argument});
    }
    pthread_mutex_unlock(&host->mu);
    return open;
}

void host_defer(host_done *done, void *argument)
{
    struct host *host = kit_host;
    pthread_mutex_lock(&host->mu);
    if (done && !host->closed) {
        add(&host->deferred, (struct kit_callback){NULL, 0, done, argument});
    }
    pthread_mutex_unlock(&host->mu);
}

bool kit_run(struct host *host, struct kit_callback **list, uint64_t write,
             int error)
{
    for (bool any = false;; any = true) {
        pthread_mutex_lock(&host->mu);
        struct kit_callback *first = *list;
        bool due = first && first->write <= write;
        if (due) {
            *list = first->next;
        }
        pthread_mutex_unlock(&host->mu);
        if (!due) {
            return any;
        }
        first->done(first->argument, error);
        free(first);
    }
}

void *kit_disk_thread(void *raft)
{
    struct raft *rf = raft;
    struct host *host = &rf->host;
    struct persister_done done;
    uint64_t repeated = 0; /* the last write that replaces failed ones */
    while (persister_next(host->config.persister, &done)) {
        bool again = !done.ok && done.tag >= repeated;
        kit_enter(rf);
        pthread_mutex_lock(&host->mu);
        if (done.ok) {
            host->durable = done.tag;
        } else if (again) {
            persister_clear_error(host->config.persister);
            host->doubtful = DOUBTFUL_WRITES;
            host->written = 0;
            host->dirty = host->snapshot_dirty = true;
            repeated = host->begun + 1;
        }
        pthread_mutex_unlock(&host->mu);
        kit_run(host, &host->writes, done.tag, done.ok ? 0 : EIO);
        kit_leave(rf);
        if (again) { /* a disk that fails at once must not keep us busy */
            nanosleep(&(struct timespec){0, HOST_TICK_MS * 1000000L}, NULL);
        }
    }
    pthread_mutex_lock(&host->mu);
    return kit_end_thread(host);
}
