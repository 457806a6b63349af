/* transfer.c - a snapshot on its way to another node, in parts.
 * Layer: traft. traft/README.md, "Snapshots".
 *
 * The receiver says how much it has, the sender sends what follows: so either
 * may forget. One snapshot goes out at a time, and one comes in. Its set of
 * slots and the sender name the bytes: no node makes two states of one set.
 * A position counts the bytes of the state, and after them the records. */
#include <stdlib.h>
#include <string.h>

#include "traft/core.h"

/* ---- Out -----------------------------------------------------------------*/

static size_t end_of(const struct tr_snapshot *snapshot)
{
    return snapshot->state.size + snapshot->records.count;
}

/* Return the part from this position on. The last one brings the configuration.
 */
static struct tr_snapshot *cut(const struct tr_node *node,
                               struct tr_snapshot *whole, size_t at)
{
    size_t left = at < whole->state.size ? whole->state.size - at : 0;
    size_t size = left < node->config.part ? left : node->config.part;
    size_t bytes = size, end = at + size;
    struct tr_records records = {0};
    while (size == left && end < end_of(whole) &&
           batch_add(node, &records, &bytes,
                     whole->records.at[end - whole->state.size])) {
        end++;
    }

    bool last = end == end_of(whole);
    if (at == 0 && last) {
        tr_records_release(&records);
        return tr_snapshot_share(whole);
    }
    struct bytes state =
        bytes_of(size > 0 ? whole->state.data + at : NULL, size);
    struct tr_snapshot *part =
        tr_snapshot_new(tb_copy(&whole->applied), last ? whole->config : NULL,
                        records, bytes_copy(state));
    part->author = whole->author;
    return part;
}

static void send_part(struct tr_node *node)
{
    struct outgoing *out = &node->outgoing;
    struct tr_message m =
        core_message(node, TR_SNAPSHOT, out->to, node->voted_for);
    m.sent_at = out->sent_at = core_stamp(node);
    m.part_at = out->at;
    m.snapshot = cut(node, out->snapshot, (size_t)out->at);
    m.last = (size_t)out->at + end_of(m.snapshot) == end_of(out->snapshot);
    tr_messages_add(&node->messages, m);
}

static void end_outgoing(struct tr_node *node)
{
    tr_snapshot_drop(node->outgoing.snapshot);
    node->outgoing = (struct outgoing){0};
}

void core_send_snapshot(struct tr_node *node, int64_t to)
{
    struct outgoing *out = &node->outgoing;
    bool under_way =
        out->snapshot && node->now - out->sent_at < node->config.resend;
    if (!node->snapshot || under_way) {
        return;
    }
    /* Who has a part of an older one goes on with that: if snapshots are made
     * faster than they arrive, none would ever be complete. */
    if (!out->snapshot || out->to != to || out->at == 0) {
        end_outgoing(node);
        *out = (struct outgoing){.to = to,
                                 .snapshot = tr_snapshot_share(node->snapshot)};
    }
    send_part(node);
}

bool core_send_rest(struct tr_node *node, const struct tr_message *reply)
{
    struct outgoing *out = &node->outgoing;
    bool is_latest = out->snapshot && reply->from == out->to &&
                     reply->sent_at == out->sent_at;
    /* The receiver is busy with another sender, and will ask again. */
    bool is_refused = reply->part_at == out->at;
    if (is_latest && reply->ok) {
        end_outgoing(node);
    } else if (is_latest && !is_refused &&
               (uint64_t)reply->part_at <= end_of(out->snapshot)) {
        out->at = reply->part_at;
        send_part(node);
    }
    return !reply->ok;
}

/* ---- In ------------------------------------------------------------------*/

static void end_incoming(struct tr_node *node)
{
    tb_release(&node->incoming.applied);
    tr_records_release(&node->incoming.records);
    free(node->incoming.state.data);
    node->incoming = (struct incoming){0};
}

static void append(struct incoming *in, struct bytes part)
{
    size_t size = in->state.size + part.size;
    if (size > in->room) {
        in->room = 2 * size;
        in->state.data = lab_xrealloc(in->state.data, in->room);
    }
    if (part.size > 0) {
        memcpy(in->state.data + in->state.size, part.data, part.size);
    }
    in->state.size = size;
}

static struct tr_snapshot *complete(struct tr_node *node,
                                    const struct tr_snapshot *last)
{
    struct incoming *in = &node->incoming;
    struct tr_snapshot *whole =
        tr_snapshot_new(in->applied, last->config, in->records, in->state);
    whole->author = last->author;
    *in = (struct incoming){0};
    return whole;
}

/* Every voter may offer a snapshot, and would discard the others' parts. So a
 * sender keeps its turn unless the leader wants it. After a loss it goes on
 * with the next campaign, which is therefore awaited. */
static bool may_begin(const struct tr_node *node, int64_t sender)
{
    const struct incoming *in = &node->incoming;
    const struct tr_config *config = &node->config;
    return tb_end(&in->applied) == 0 || sender == in->from ||
           sender == node->voted_for.id ||
           (node->now - in->grew_at) / 2 >= config->lease + config->heartbeat;
}

struct tr_snapshot *core_collect(struct tr_node *node,
                                 const struct tr_message *m, int64_t *has)
{
    struct incoming *in = &node->incoming;
    const struct tr_snapshot *part = m->snapshot;
    *has = 0;
    if (m->part_at == 0 && m->last) {
        end_incoming(node);
        return tr_snapshot_share(m->snapshot);
    }
    bool goes_on =
        in->from == m->from && tb_equal(&in->applied, &part->applied);
    if (!goes_on && m->part_at == 0 && may_begin(node, m->from)) {
        end_incoming(node);
        in->from = m->from;
        in->applied = tb_copy(&part->applied);
        goes_on = true;
    }
    if (!goes_on) {
        return NULL;
    }
    if ((uint64_t)m->part_at == in->state.size + in->records.count) {
        append(in, part->state);
        for (size_t i = 0; i < part->records.count; i++) {
            tr_records_add(&in->records, part->records.at[i]);
        }
        in->grew_at = node->now;
        if (m->last) {
            return complete(node, part);
        }
    }
    *has = (int64_t)(in->state.size + in->records.count);
    return NULL;
}

void core_forget_transfers(struct tr_node *node)
{
    end_outgoing(node);
    end_incoming(node);
}
