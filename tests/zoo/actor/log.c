/* log.c - the log in memory, as a ring or as a table of chunks. */
#include "tests/zoo/actor/actor.h"

enum { CHUNK = 8 };

static struct cell *cell(const struct log *log, size_t offset)
{
    size_t at = log->head + offset;
    if (LOG_CHUNKS) {
        return &log->chunks[at / CHUNK][at % CHUNK];
    }
    return &log->ring[at % log->room];
}

static void add_chunk(struct log *log)
{
    size_t count = log->room / CHUNK;
    log->chunks = lab_xrealloc(log->chunks, (count + 1) * sizeof(void *));
    log->chunks[count] = lab_xcalloc(CHUNK, sizeof(struct cell));
    log->room += CHUNK;
}

static void widen_ring(struct log *log)
{
    size_t room = 2 * log->room + CHUNK;
    struct cell *ring = lab_xcalloc(room, sizeof(*ring));
    for (size_t i = 0; i < log->used; i++) {
        ring[i] = *cell(log, i);
    }
    free(log->ring);
    log->ring = ring;
    log->room = room;
    log->head = 0;
}

static void push_back(struct log *log, struct cell value)
{
    if (LOG_CHUNKS && log->head + log->used == log->room) {
        add_chunk(log);
    } else if (!LOG_CHUNKS && log->used == log->room) {
        widen_ring(log);
    }
    *cell(log, log->used++) = value;
}

static void pop_front(struct log *log)
{
    FREE(entry, &cell(log, 0)->entry);
    log->used--;
    log->head++;
    if (LOG_CHUNKS && log->head == CHUNK) {
        free(log->chunks[0]);
        log->head = 0;
        log->room -= CHUNK;
        memmove(log->chunks, log->chunks + 1,
                log->room / CHUNK * sizeof(void *));
    }
}

void log_init(struct log *log, uint64_t base, uint64_t term, uint64_t index)
{
    struct cell edge = {.entry.TERM = term, .index = index};
    *log = (struct log){.base = base, .last = base};
    if (LOG_DUMMY) {
        push_back(log, edge);
    } else {
        log->edge = edge;
    }
}

void log_free(struct log *log)
{
    while (log->used > 0) {
        pop_front(log);
    }
    for (size_t i = 0; LOG_CHUNKS && i < log->room / CHUNK; i++) {
        free(log->chunks[i]);
    }
    free(log->chunks);
    free(log->ring);
}

const struct cell *log_at(const struct log *log, uint64_t position)
{
    if (LOG_DUMMY) {
        return cell(log, position - log->base);
    }
    return position == log->base ? &log->edge
                                 : cell(log, position - log->base - 1);
}

uint64_t log_term(const struct log *log, uint64_t position)
{
    return log_at(log, position)->entry.TERM;
}

void log_append(struct log *log, const struct entry *entry)
{
    struct cell value = {*entry, log_at(log, log->last)->index + !entry->blank};
    value.entry.command = bytes_copy(entry->command);
    push_back(log, value);
    log->last++;
}

void log_keep_until(struct log *log, uint64_t position)
{
    for (; log->last > position; log->last--) {
        FREE(entry, &cell(log, --log->used)->entry);
    }
}

void log_rebase(struct log *log, uint64_t position)
{
    struct cell edge = {.entry.TERM = log_term(log, position),
                        .index = log_at(log, position)->index};
    for (; log->base < position; log->base++) {
        pop_front(log);
    }
    if (LOG_DUMMY) {
        bytes_free(&cell(log, 0)->entry.command);
    } else {
        log->edge = edge;
    }
}

struct entry *log_borrow(const struct log *log, uint64_t first, size_t count)
{
    if (count == 0) {
        return NULL;
    }
    struct entry *entries = lab_xcalloc(count, sizeof(*entries));
    for (size_t i = 0; i < count; i++) {
        entries[i] = log_at(log, first + i)->entry;
    }
    return entries;
}
