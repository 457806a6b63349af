/* traft_storage.c - what a node needs after a crash, as the persister has it.
 * Layer: hosts. The state is a saved state in parts (traft/wire.h): records in
 * the order in which they were written, then votes and sets. So a save costs
 * what is new: it replaces the last part. The bytes of the service's snapshot
 * are the persister's snapshot. */
#include <stdlib.h>
#include <string.h>

#include "hosts/traft_host.h"
#include "traft/wire.h"

bool storage_load(struct traft_host *host, struct tr_saved *saved)
{
    struct bytes state = persister_state(host->persister);
    bool any = state.size > 0;
    *saved = (struct tr_saved){0};
    if (any) {
        bool sound = tr_wire_decode_saved(state, saved);
        LAB_ASSERT(sound);
    }
    if (saved->snapshot) {
        saved->snapshot->state = persister_snapshot(host->persister);
        host->snapshot = tr_snapshot_share(saved->snapshot);
    }
    bytes_free(&state);
    return any;
}

void storage_release(struct traft_host *host)
{
    tr_snapshot_drop(host->snapshot);
}

/* ---- Writing -------------------------------------------------------------*/

/* Return the first part: all records that the node has, and the snapshot. */
static struct bytes encode_all(struct traft_host *host)
{
    struct tr_status is = tr_node_status(host->node);
    struct tr_records all = {0};
    for (int64_t k = is.log_offset; k < is.log_end; k++) {
        struct tr_record *r = tr_node_record(host->node, k);
        if (r) {
            tr_records_add(&all, r);
        }
    }
    struct tr_snapshot without_state = {.references = 0};
    if (host->snapshot) {
        without_state = *host->snapshot;
        without_state.state = (struct bytes){NULL, 0};
    }
    struct bytes part =
        tr_wire_encode_part(&all, host->snapshot ? &without_state : NULL);
    host->saved_records = all.count;
    tr_records_release(&all);
    return part;
}

static struct bytes encode_votes(const struct traft_host *host,
                                 const struct tr_change *change)
{
    struct tr_saved votes = {
        .voted_for = change->voted_for,
        .committer = change->committer,
        .committed = change->committed,
        .log_offset = change->log_offset,
    };
    return tr_wire_encode_saved(&votes, host->me + 1);
}

static struct bytes join(struct bytes a, struct bytes b)
{
    struct bytes both = {lab_xrealloc(a.data, a.size + b.size + 1),
                         a.size + b.size};
    if (b.size > 0) {
        memcpy(both.data + a.size, b.data, b.size);
    }
    bytes_free(&b);
    return both;
}

/* Is more than half of what would be saved replaced? */
static bool is_worn(const struct traft_host *host,
                    const struct tr_change *change)
{
    struct tr_status is = tr_node_status(host->node);
    size_t kept = (size_t)(is.log_end - is.log_offset);
    return host->saved_records + change->records.count > 2 * kept + 64;
}

void storage_write(struct traft_host *host, const struct tr_change *change)
{
    if (change->snapshot) {
        tr_snapshot_drop(host->snapshot);
        host->snapshot = tr_snapshot_share(change->snapshot);
    }
    struct bytes part;
    if (change->snapshot || !host->was_saved || is_worn(host, change)) {
        host->saved_bytes = 0;
        part = encode_all(host);
    } else {
        part = tr_wire_encode_part(&change->records, NULL);
        host->saved_records += change->records.count;
    }
    size_t offset = host->saved_bytes;
    host->saved_bytes += part.size;
    host->was_saved = true;
    struct bytes end = join(part, encode_votes(host, change));
    if (change->snapshot) {
        persister_save(host->persister, end, change->snapshot->state);
    } else {
        persister_save_end(host->persister, offset, end);
    }
    bytes_free(&end);
}
