/* read.c - raft_read(), for an adapter that has library_read().
 * Layer: hostkit. */
#include <stdlib.h>

#include "hostkit/inner.h"

/* Libraries drop reads silently, for example when they lose the lead. */
enum { PATIENCE_MS = 2000 };

void host_read_done(uint64_t ticket, bool ok, uint64_t index)
{
    struct host *host = kit_host;
    pthread_mutex_lock(&host->mu);
    for (struct kit_read *read = host->reads; read; read = read->next) {
        if (read->ticket == ticket && !read->ended) {
            read->ended = true;
            read->ok = ok && index <= index_map_last(&host->map);
            read->number = kit_number(host, index);
            pthread_cond_broadcast(&host->changed);
        }
    }
    pthread_mutex_unlock(&host->mu);
}

bool raft_read(struct raft *rf, uint64_t *index)
{
    struct host *host = &rf->host;
    uint64_t deadline_ms = host_now_ms() + PATIENCE_MS;
    kit_enter(rf);
    pthread_mutex_lock(&host->mu);
    if (host->last_ticket == 0) { /* one of an earlier life must not fit */
        host->last_ticket = (uint64_t)rand() << 20;
    }
    struct kit_read read = {.next = host->reads, .ticket = ++host->last_ticket};
    host->reads = &read;
    pthread_mutex_unlock(&host->mu);
    bool begun = rf->is.is_leader && library_read(read.ticket);
    kit_leave(rf);

    pthread_mutex_lock(&host->mu);
    while (begun && !read.ended && host_now_ms() < deadline_ms) {
        pthread_cond_wait(&host->changed, &host->mu); /* each tick wakes it */
    }
    struct kit_read **link = &host->reads;
    while (*link != &read) {
        link = &(*link)->next;
    }
    *link = read.next;
    pthread_mutex_unlock(&host->mu);
    *index = read.number;
    return read.ok;
}
