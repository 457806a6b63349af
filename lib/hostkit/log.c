/* log.c - the log and the snapshot, in memory. Layer: hostkit. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "hostkit/inner.h"

static void require_index(const char *function, uint64_t index, uint64_t least,
                          uint64_t most)
{
    if (index < least || index > most) {
        LAB_BUG("%s() got index %" PRIu64 ", but the log allows only %" PRIu64
                " to %" PRIu64,
                function, index, least, most);
    }
}

static void replace(struct bytes *owned, struct bytes by)
{
    struct bytes copy = bytes_copy(by);
    bytes_free(owned);
    *owned = copy;
}

struct kit_entry *kit_at(struct host *host, uint64_t index)
{
    LAB_ASSERT(index > host->state.base_index);
    LAB_ASSERT(index <= index_map_last(&host->map));
    return &host->state.log[index - host->state.base_index - 1];
}

uint64_t kit_number(const struct host *host, uint64_t index)
{
    uint64_t base = host->map.base_index, last = index_map_last(&host->map);
    index = index < base ? base : index;
    return index_map_number(&host->map, index > last ? last : index);
}

static uint64_t term_at(struct host *host, uint64_t index)
{
    return index == host->state.base_index ? host->state.base_term
                                           : kit_at(host, index)->term;
}

/* ---- Riders --------------------------------------------------------------*/

struct bytes kit_rider(const struct host *host, uint64_t index, uint64_t term)
{
    for (size_t i = host->rider_count; i-- > 0;) {
        if (host->riders[i].index == index && host->riders[i].term == term) {
            return host->riders[i].rider;
        }
    }
    return (struct bytes){NULL, 0};
}

void kit_note_rider(struct host *host, const struct kit_entry *entry)
{
    if (entry->is_command ||
        bytes_equal(entry->rider, kit_rider(host, entry->index, entry->term))) {
        return;
    }
    host->riders =
        lab_xrealloc(host->riders, (host->rider_count + 1) * sizeof(*entry));
    host->riders[host->rider_count++] =
        (struct kit_entry){.index = entry->index,
                           .term = entry->term,
                           .rider = bytes_copy(entry->rider)};
}

/* ---- Entries -------------------------------------------------------------*/

static void cut(struct host *host, uint64_t last)
{
    struct kit_state *s = &host->state;
    while (s->base_index + s->log_count > last) {
        FREE(kit_entry, &s->log[--s->log_count]);
    }
    if (s->log_count == 0) {
        index_map_reset(&host->map, s->base_index, s->base_number);
    } else {
        const struct kit_entry *end = &s->log[s->log_count - 1];
        index_map_put(&host->map, last, end->is_command || end->rider.size);
    }
    if (host->written > s->log_count) {
        host->written = s->log_count;
    }
    host->dirty = true;
}

void kit_put(struct host *host, const struct kit_entry *entry)
{
    struct kit_state *s = &host->state;
    struct kit_entry copy = {0}; /* first: it may be the one that is cut */
    record_copy(&record_kit_entry, entry, &copy);
    cut(host, copy.index - 1);
    index_map_put(&host->map, copy.index, copy.is_command || copy.rider.size);
    s->log = lab_xrealloc(s->log, host->map.room * sizeof(copy));
    s->log[s->log_count++] = copy;
    kit_note_rider(host, &copy);
}

void kit_set_last_rider(struct host *host, struct bytes rider)
{
    struct kit_entry *last = kit_at(host, index_map_last(&host->map));
    bytes_free(&last->rider);
    last->rider = rider;
    index_map_put(&host->map, last->index, true);
    kit_note_rider(host, last);
    if (host->written == host->state.log_count) {
        host->written--;
    }
    host->dirty = true;
}

void host_append(struct host_entry e)
{
    struct host *host = kit_host;
    pthread_mutex_lock(&host->mu);
    e.index = e.index ? e.index : index_map_last(&host->map) + 1;
    require_index(__func__, e.index, host->state.index + 1,
                  index_map_last(&host->map) + 1);
    struct kit_entry entry = {e.index,      e.term, e.kind,
                              e.is_command, e.data, {NULL, 0}};
    if (!e.is_command) {
        entry.rider = kit_rider(host, e.index, e.term);
    }
    kit_put(host, &entry);
    pthread_mutex_unlock(&host->mu);
}

void host_truncate(uint64_t last)
{
    struct host *host = kit_host;
    pthread_mutex_lock(&host->mu);
    require_index(__func__, last, host->state.index,
                  index_map_last(&host->map));
    cut(host, last);
    pthread_mutex_unlock(&host->mu);
}

struct host_entry host_at(uint64_t index)
{
    struct host *host = kit_host;
    pthread_mutex_lock(&host->mu);
    require_index(__func__, index, host->state.index + 1,
                  index_map_last(&host->map));
    struct kit_entry e = *kit_at(host, index);
    pthread_mutex_unlock(&host->mu);
    return (struct host_entry){index, e.term, e.kind, e.is_command, e.data};
}

struct host_entry *host_entries(size_t *count)
{
    struct host *host = kit_host;
    pthread_mutex_lock(&host->mu);
    *count = (size_t)(index_map_last(&host->map) - host->state.index);
    struct host_entry *all = lab_xcalloc(*count + 1, sizeof(*all));
    for (size_t i = 0; i < *count; i++) {
        struct kit_entry e = *kit_at(host, host->state.index + 1 + i);
        all[i] =
            (struct host_entry){e.index, e.term, e.kind, e.is_command, e.data};
    }
    pthread_mutex_unlock(&host->mu);
    return all;
}

/* ---- Snapshots -----------------------------------------------------------*/

static struct host_snapshot snapshot_in(const struct kit_state *s)
{
    size_t behind = (size_t)(s->index - s->base_index);
    struct host_snapshot about = {
        .index = s->index,
        .term = behind ? s->log[behind - 1].term : s->base_term,
        .members_index = s->members_index,
        .count = s->members_count,
    };
    for (size_t i = 0; i < about.count; i++) {
        struct kit_member m = s->members[i];
        about.members[i] = (struct host_member){m.id, m.is_voter, m.extra};
    }
    return about;
}

static void set_members(struct kit_state *s, const struct host_snapshot *about)
{
    LAB_ASSERT(about->count <= HOST_MAX_MEMBERS);
    s->index = about->index;
    s->members_index = about->members_index;
    s->members_count = about->count;
    s->members =
        lab_xrealloc(s->members, (about->count + 1) * sizeof(*s->members));
    for (size_t i = 0; i < about->count; i++) {
        struct host_member m = about->members[i];
        s->members[i] = (struct kit_member){m.id, m.is_voter, m.extra};
    }
}

struct host_saved host_saved(void)
{
    struct host *host = kit_host;
    const struct kit_state *s = &host->state;
    pthread_mutex_lock(&host->mu);
    struct host_saved saved = {s->term, s->vote, index_map_last(&host->map),
                               snapshot_in(s), false};
    saved.is_founder = saved.term == 0 && saved.last_index == 0 &&
                       s->id == (uint64_t)host->config.me + 1 &&
                       (lab_first_voters() >> host->config.me & 1);
    pthread_mutex_unlock(&host->mu);
    return saved;
}

static bool offer_fits(const struct host *host)
{
    return host->offer_index > host->state.base_index &&
           host->offer_index <= host->state.index;
}

static void take_offer(struct host *host)
{
    struct kit_state *s = &host->state;
    uint64_t index = host->offer_index;
    if (!offer_fits(host)) {
        return;
    }
    size_t gone = (size_t)(index - s->base_index);
    s->base_term = term_at(host, index);
    for (size_t i = 0; i < gone; i++) {
        if (s->log[i].rider.size > 0) {
            replace(&s->base_rider, s->log[i].rider);
        }
        FREE(kit_entry, &s->log[i]);
    }
    s->log_count -= gone;
    memmove(s->log, s->log + gone, s->log_count * sizeof(*s->log));
    index_map_compact(&host->map, index);
    s->base_index = index;
    s->base_number = host->map.base_number;
    replace(&s->service, host->offer);
    host->written = 0;
    host->dirty = host->snapshot_dirty = true;
}

static struct bytes pack_content(const struct host *host)
{
    struct kit_state part = host->state;
    part.log_count = (size_t)(part.index - part.base_index);
    part.term = part.vote = part.id = 0;
    part.config = (struct bytes){NULL, 0};
    return PACK(kit_state, &part);
}

/* The library's snapshot stays, and it may be sending the content in parts. */
void kit_take_late_offer(struct host *host)
{
    if (offer_fits(host) && host->content.size == 0) {
        host->content = pack_content(host);
    }
    take_offer(host);
}

void host_compacted(const struct host_snapshot *snapshot)
{
    struct host *host = kit_host;
    pthread_mutex_lock(&host->mu);
    require_index(__func__, snapshot->index, host->state.index,
                  index_map_last(&host->map));
    set_members(&host->state, snapshot);
    host->dirty = true;
    bytes_free(&host->content);
    take_offer(host);
    pthread_mutex_unlock(&host->mu);
}

struct bytes host_content(void)
{
    struct host *host = kit_host;
    pthread_mutex_lock(&host->mu);
    struct bytes packed =
        host->content.size > 0 ? bytes_copy(host->content) : pack_content(host);
    pthread_mutex_unlock(&host->mu);
    return packed;
}

static struct kit_state unpack_content(const char *function,
                                       struct bytes content)
{
    struct kit_state in = {0};
    if (UNPACK(kit_state, content, &in) != LAB_OK ||
        in.index != in.base_index + in.log_count || in.index == 0 ||
        in.members_count > HOST_MAX_MEMBERS) {
        LAB_BUG(
            "%s() needs the bytes that host_content() returned for a snapshot",
            function);
    }
    return in;
}

struct host_snapshot host_describe(struct bytes content)
{
    struct kit_state in = unpack_content(__func__, content);
    struct host_snapshot about = snapshot_in(&in);
    FREE(kit_state, &in);
    return about;
}

void host_install(struct bytes content)
{
    struct host *host = kit_host;
    struct kit_state in = unpack_content(__func__, content), *s = &host->state;
    pthread_mutex_lock(&host->mu);
    /* The service's own snapshot stays if it is the newer one. */
    if (in.base_index > s->base_index || in.index < s->base_index) {
        cut(host, s->base_index);
        s->base_index = in.base_index;
        s->base_term = in.base_term;
        s->base_number = in.base_number;
        replace(&s->base_rider, in.base_rider);
        replace(&s->service, in.service);
        host->snapshot_dirty = true;
    }
    cut(host, s->base_index);
    for (size_t i = s->base_index - in.base_index; i < in.log_count; i++) {
        kit_put(host, &in.log[i]);
    }
    struct host_snapshot about = snapshot_in(&in);
    set_members(s, &about);
    bytes_free(&host->content);
    take_offer(host);
    pthread_mutex_unlock(&host->mu);
    FREE(kit_state, &in);
}
