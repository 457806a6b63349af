/* snapshot.c - the beginning of the log as one value.
 * Layer: traft. traft/README.md, "Snapshots". */
#include "traft/core.h"

/* Return the newest configuration in a state, borrowed; NULL: the first. */
static struct tr_record *applied_config(const struct tr_node *node,
                                        const struct tail_bitmap *applied)
{
    const struct log *log = &node->log;
    for (size_t i = log->config_count; i > 0; i--) {
        if (tb_has(applied, log->configs[i - 1])) {
            return log_slot(log, log->configs[i - 1])->record;
        }
    }
    return node->snapshot ? node->snapshot->config : NULL;
}

static void keep(struct tr_node *node, struct tr_snapshot *snapshot)
{
    struct tr_snapshot *old = node->snapshot;
    node->snapshot = snapshot;
    node->new_snapshot = node->dirty = true;
    core_use_config(node);
    tr_snapshot_drop(old);
}

/* Return the author of the last record that is in a state. */
static struct tr_ballot last_author(const struct tr_node *node,
                                    const struct tail_bitmap *applied)
{
    const struct tr_record *last = log_coverer(&node->log, tb_end(applied) - 1);
    struct tr_ballot nobody = {0, 0};
    return last             ? last->author
           : node->snapshot ? node->snapshot->author
                            : nobody;
}

static struct tr_snapshot *make_snapshot(const struct tr_node *node,
                                         struct tail_bitmap applied,
                                         struct bytes state)
{
    const struct log *log = &node->log;
    int64_t end = log->offset + (int64_t)log->count;
    struct tr_records records = {0};
    for (int64_t k = tb_first_hole(&applied); k < end; k++) {
        struct tr_record *r = log_slot(log, k)->record;
        if (r && tb_has(&applied, k)) {
            tr_records_add(&records, r);
        }
    }
    struct tr_snapshot *made = tr_snapshot_new(
        applied, applied_config(node, &applied), records, state);
    made->author = last_author(node, &applied);
    return made;
}

static void compact(struct tr_node *node, struct tail_bitmap applied,
                    struct bytes state, int64_t last)
{
    struct tr_snapshot *made = make_snapshot(node, applied, state);
    int64_t offset = tb_first_hole(&made->applied) - last;
    if (node->snapshot && tb_equal(&node->snapshot->applied, &made->applied)) {
        tr_snapshot_drop(made); /* transfer.c relies on that */
    } else {
        keep(node, made);
    }
    if (offset > node->log.offset) {
        log_purge(&node->log, offset);
        core_use_config(node);
    }
}

void tr_node_compact(struct tr_node *node, struct bytes state, int64_t last)
{
    LAB_ASSERT(node->log.execute.count == 0);
    compact(node, tb_copy(&node->log.applied), state, last);
}

void tr_node_compact_below(struct tr_node *node, int64_t end,
                           struct bytes state, int64_t last)
{
    LAB_ASSERT(end >= node->log.offset);
    LAB_ASSERT(end <= tb_first_hole(&node->log.applied));
    compact(node, tb_below(end), state, last);
}

static void install(struct tr_node *node, struct tr_snapshot *snapshot)
{
    tr_snapshot_drop(node->restore);
    node->restore = tr_snapshot_share(snapshot);
    log_restore(&node->log, &snapshot->applied);
    for (size_t i = 0; i < snapshot->records.count; i++) {
        log_put_final(&node->log, snapshot->records.at[i]);
    }
    keep(node, snapshot);
}

/* Any node may send one, under any ballot: it holds only what is final. The
 * ballot of the log stays; a leader's records still have to follow. */
void core_take_snapshot(struct tr_node *node, const struct tr_message *m)
{
    bool wanted =
        node->role != TR_LEADER && tb_first_hole(&m->snapshot->applied) >
                                       tb_first_hole(&node->log.applied);
    int64_t has = 0;
    struct tr_snapshot *whole = wanted ? core_collect(node, m, &has) : NULL;
    if (whole) {
        install(node, whole);
    }
    struct tr_message reply = core_reply(node, TR_SNAPSHOT_REPLY, m);
    reply.ok = whole || !wanted;
    reply.part_at = has;
    tr_messages_add(&node->messages, reply);
}

void core_snapshot_taken(struct tr_node *node, const struct tr_message *reply)
{
    struct peer *peer = core_peer(node, reply->from);
    if (core_send_rest(node, reply)) {
        return;
    }
    if (node->role == TR_LEADER && peer && !peer->synced) {
        tb_release(&peer->committed);
        peer->committed = tb_copy(&reply->committed);
        core_sync(node, peer);
    }
}
