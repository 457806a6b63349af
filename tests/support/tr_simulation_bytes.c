/* tr_simulation_bytes.c - random clusters of traft: whatever a node saves or
 * sends can be read. Layer: tests. */
#include <string.h>

#include "tests/support/tr_simulation_state.h"
#include "traft/wire.h"

/* Takes the part. */
static void append(struct bytes *all, struct bytes part)
{
    if (part.size > 0) {
        all->data = lab_xrealloc(all->data, all->size + part.size);
        memcpy(all->data + all->size, part.data, part.size);
        all->size += part.size;
    }
    bytes_free(&part);
}

void simulation_save(struct simulation *sim, struct host *host,
                     const struct tr_change *change)
{
    tr_saved_write(&host->saved, change);
    if (!tr_saved_check(&host->saved)) {
        simulation_broken(sim, "bytes: a node saves an impossible state");
    }

    if (host->saves_parts && change->snapshot) {
        bytes_free(&host->parts);
        host->parts =
            tr_wire_encode_part(&host->saved.records, change->snapshot);
    } else if (host->saves_parts) {
        append(&host->parts, tr_wire_encode_part(&change->records, NULL));
    }
}

void simulation_reload(struct simulation *sim, struct host *host)
{
    struct tr_saved last = host->saved, back;
    struct bytes disk = bytes_copy(host->parts);
    if (host->saves_parts) {
        last.records = (struct tr_records){0};
        last.snapshot = NULL;
    }
    append(&disk, tr_wire_encode_saved(&last, host->config.id));

    bool is_read = tr_wire_decode_saved(disk, &back);
    struct bytes before = tr_wire_encode_saved(&host->saved, 0);
    struct bytes after = tr_wire_encode_saved(&back, 0);
    if (!is_read || !bytes_equal(before, after)) {
        simulation_broken(sim, "bytes: a saved state does not come back");
    }

    tr_saved_release(&host->saved);
    host->saved = back;
    bytes_free(&disk);
    bytes_free(&before);
    bytes_free(&after);
}

void simulation_check_size(struct simulation *sim, const struct host *host,
                           const struct tr_message *m)
{
    const struct tr_config *config = &host->config;
    const struct tr_records *records =
        m->snapshot ? &m->snapshot->records : &m->records;
    size_t state = m->snapshot ? m->snapshot->state.size : 0;
    sim->result.parts += m->snapshot && !m->last;
    if (config->part > 0 && state > config->part) {
        simulation_broken(sim, "bytes: a message exceeds config.part");
    }
    if (config->batch == 0 || (state == 0 && records->count <= 1)) {
        return;
    }

    struct bytes bytes = tr_wire_encode_part(records, NULL);
    if (state + bytes.size > config->batch) {
        simulation_broken(sim, "bytes: a message exceeds config.batch");
    }
    bytes_free(&bytes);
}
