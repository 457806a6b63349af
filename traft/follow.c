/* follow.c - a follower takes records from a leader.
 * Layer: traft. traft/README.md, "Taking over a log". */
#include "traft/core.h"

/* ---- What is refused -----------------------------------------------------*/

/* A slot has one record under one ballot, and one final record for ever. */
static bool conflicts(const struct tr_node *node, const struct tr_message *m)
{
    bool same_log = tr_ballot_equal(node->committer, m->ballot);
    for (size_t i = 0; i < m->records.count; i++) {
        const struct tr_record *r = m->records.at[i];
        const struct slot *at = log_slot(&node->log, r->slot);
        bool fixed = same_log || tb_has(&node->log.committed, r->slot);
        if (at && at->record && fixed && !tr_record_equal(at->record, r)) {
            return true;
        }
    }
    return false;
}

/* ---- From another leader's log to this one's -----------------------------*/

/* Take the final records, under any ballot: a follower far behind catches up in
 * parts. A configuration only with all slots before it. */
static void take_final(struct tr_node *node, const struct tr_message *m)
{
    struct log *log = &node->log;
    for (size_t i = 0; i < m->records.count; i++) {
        struct tr_record *r = m->records.at[i];
        if (r->slot < log->offset || !tb_has(&m->committed, r->slot)) {
            continue;
        }
        bool needs_prefix =
            log->ordered || (r->command.kind == TR_CONFIG && RULE(BARRIER));
        if (needs_prefix && tb_first_hole(&log->committed) < r->slot) {
            return;
        }
        log_put_final(log, r);
    }
}

/* Would this node have all that the leader found when it was elected? Only then
 * may it hold its log under the leader's ballot: the next election looks for
 * that ballot alone. */
static bool is_complete(const struct log *log, const struct tr_message *m)
{
    struct tail_bitmap covered = tb_copy(&log->committed);
    for (size_t i = 0; i < m->records.count; i++) {
        const struct tr_record *r = m->records.at[i];
        for (int64_t k = log_first_covered(log, r); k >= 0;
             k = log_next_covered(r, k)) {
            tb_set(&covered, k);
        }
    }
    bool complete = tb_has_range(&covered, m->log_offset, m->sync_end);
    tb_release(&covered);
    return complete;
}

/* Drop what is neither final nor in the message. */
static void drop_others(struct log *log, const struct tr_message *m)
{
    int64_t end = log->offset + (int64_t)log->count;
    int64_t k = tb_next_hole(&log->committed, log->offset);
    size_t i = 0;
    for (; k < end; k = tb_next_hole(&log->committed, k + 1)) {
        while (i < m->records.count && m->records.at[i]->slot < k) {
            i++;
        }
        const struct tr_record *held = log_slot(log, k)->record;
        bool kept = held && i < m->records.count &&
                    tr_record_equal(held, m->records.at[i]);
        if (held && !kept) {
            log_remove(log, k);
        }
    }
    log_recount(log);
}

/* ---- Under this leader's ballot ------------------------------------------*/

/* Does the record come before others that this log must have first? None passes
 * a configuration, nor any other in an ordered log: did a no-op take the place
 * of one before it, it would no longer be the command with that number. */
static bool is_early(const struct log *log, const struct tr_message *m,
                     const struct tr_record *r)
{
    if (log->ordered) {
        return tb_first_hole(&log->accepted) < r->slot;
    }
    bool early = r->command.kind == TR_CONFIG
                     ? tb_first_hole(&log->accepted) < r->slot
                     : m->config_end > 0 && r->slot >= m->config_end &&
                           !tb_has(&log->accepted, m->config_end - 1);
    return early && RULE(BARRIER);
}

/* Take records in any order that is allowed. Return what is missing. */
static enum tr_need take_records(struct tr_node *node,
                                 const struct tr_message *m)
{
    struct log *log = &node->log;
    enum tr_need need = TR_NEED_NOTHING;
    for (size_t i = 0; i < m->records.count; i++) {
        struct tr_record *r = m->records.at[i];
        const struct slot *at = log_slot(log, r->slot);
        if ((r->slot < log->offset && RULE(LATE)) || (at && at->record)) {
            continue;
        }
        if (is_early(log, m, r)) {
            need = TR_NEED_PREFIX;
        } else {
            log_put(log, r);
        }
    }
    return need;
}

/* Merge a message's records into those offered before. Earlier ones that are in
 * the log by now are dropped. */
static void add_offered(struct tr_node *node, const struct tr_records *fresh)
{
    struct tr_records *old = &node->offered, all = {0};
    size_t i = 0;
    for (size_t k = 0; k <= fresh->count; k++) {
        int64_t next = k < fresh->count ? fresh->at[k]->slot : INT64_MAX;
        for (; i < old->count && old->at[i]->slot <= next; i++) {
            if (old->at[i]->slot < next &&
                !tb_has(&node->log.committed, old->at[i]->slot)) {
                tr_records_add(&all, old->at[i]);
            }
        }
        if (k < fresh->count) {
            tr_records_add(&all, fresh->at[k]);
        }
    }
    tr_records_release(old);
    *old = all;
}

/* The log changes its committer in one step, however many messages bring it. */
static enum tr_need change_log(struct tr_node *node, const struct tr_message *m)
{
    take_final(node, m);
    add_offered(node, &m->records);
    struct tr_message whole = *m;
    whole.records = node->offered;
    if (RULE(SYNC) && !is_complete(&node->log, &whole)) {
        return TR_NEED_SYNC;
    }

    drop_others(&node->log, &whole);
    node->committer = m->ballot;
    node->dirty = true;
    enum tr_need need = take_records(node, &whole);
    tr_records_release(&node->offered);
    return need;
}

/* Return what is missing before this node can take over the leader's log. */
static enum tr_need take_over(struct tr_node *node, const struct tr_message *m)
{
    struct log *log = &node->log;
    bool same_log = tr_ballot_equal(node->committer, m->ballot);
    if (same_log) {
        log_learn(log, &m->committed);
    }
    if (m->log_offset > tb_first_hole(&log->applied) && RULE(PURGED)) {
        return TR_NEED_SNAPSHOT;
    }
    return same_log ? take_records(node, m) : change_log(node, m);
}

enum tr_error core_follow(struct tr_node *node, const struct tr_message *m)
{
    /* A promise never expires, only the belief that its owner is alive. */
    bool ok = tr_ballot_compare(m->ballot, node->voted_for) >= 0 ||
              (!RULE(PROMISE) && node->now >= node->expires);
    enum tr_need need = TR_NEED_NOTHING;
    if (ok) {
        if (conflicts(node, m) && RULE(CONFLICT)) {
            return TR_CONFLICT;
        }
        core_promise(node, m->ballot);
        need = take_over(node, m);
        ok = tr_ballot_equal(node->committer, m->ballot);
        if (ok) {
            log_learn(&node->log, &m->committed);
        }
        core_use_config(node);
        if (core_has_retired(node, m->ballot.id, m->config_end)) {
            node->expires = node->now;
            node->campaign_at =
                node->now + core_draw(node, node->config.heartbeat);
        }
    }
    struct tr_message reply = core_reply(node, TR_FORWARD_REPLY, m);
    reply.ok = ok;
    reply.need = need;
    tr_messages_add(&node->messages, reply);
    return TR_OK;
}
