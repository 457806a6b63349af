/* ack.c - a leader counts: what is committed, and who still follows.
 * Layer: traft. traft/README.md, "Replication". */
#include "traft/core.h"

/* A slot is committed when a quorum covers it under this leader's ballot. Any
 * ballot may have made the record: who has taken over this log holds all of it
 * under the new one. */
void core_count(struct tr_node *node, int64_t slot)
{
    const struct slot *at = log_slot(&node->log, slot);
    if (!at || !at->record || tb_has(&node->log.committed, slot)) {
        return;
    }
    uint64_t set = node->own_bit;
    for (size_t i = 0; i < node->peer_count; i++) {
        const struct peer *peer = node->peers[i];
        if (peer->synced && tb_has(&peer->accepted, slot)) {
            set |= peer->bit;
        }
    }
    if (core_is_quorum(node, set)) {
        log_commit(&node->log, slot);
    }
}

void core_count_all(struct tr_node *node)
{
    const struct log *log = &node->log;
    int64_t end = tb_end(&log->accepted);
    int64_t k = tb_next_hole(&log->committed, log->offset);
    for (; k < end; k = tb_next_hole(&log->committed, k + 1)) {
        core_count(node, k);
    }
}

/* Return the earliest time behind `from` since when a quorum follows; -1: there
 * is none. */
static int64_t next_lease(const struct tr_node *node, int64_t from)
{
    uint64_t set = node->own_bit;
    int64_t next = INT64_MAX;
    for (size_t i = 0; i < node->peer_count; i++) {
        const struct peer *peer = node->peers[i];
        if (peer->synced && peer->acked > from) {
            set |= peer->bit;
            next = peer->acked < next ? peer->acked : next;
        }
    }
    return next < INT64_MAX && core_is_quorum(node, set) ? next : -1;
}

/* Each step passes what somebody has answered, so that there are no more steps
 * than answers. */
void core_renew_lease(struct tr_node *node)
{
    bool alone = core_is_quorum(node, node->own_bit);
    int64_t from = alone ? node->now : node->lease_from;
    for (int64_t next; (next = next_lease(node, from)) >= 0;) {
        from = next;
    }
    node->lease_from = from;
    if (from >= 0 && from + node->config.lease > node->expires && RULE(RENEW)) {
        node->expires = from + node->config.lease;
    }
}

void core_check_established(struct tr_node *node)
{
    node->established = node->established ||
                        (node->lease_from >= 0 &&
                         tb_first_hole(&node->log.applied) >= node->sync_end);
}

/* ---- Replies -------------------------------------------------------------*/

static void accept(struct tr_node *node, struct peer *peer,
                   const struct tr_message *reply)
{
    const struct tail_bitmap *committed = &node->log.committed;
    struct tail_bitmap before = peer->accepted;
    peer->accepted = tb_copy(&reply->accepted);
    tb_union(&peer->accepted, &before);
    node->beat = node->beat || (!peer->synced && node->read_count > 0);
    peer->synced = true;
    peer->acked = reply->sent_at > peer->acked ? reply->sent_at : peer->acked;
    /* Mostly the first new slot is the only one. */
    int64_t k = tb_first_outside(&reply->accepted, &before, committed);
    while (k >= 0) {
        if (!tb_has(&before, k)) {
            core_count(node, k);
        }
        k = tb_next_member(&reply->accepted, tb_next_hole(committed, k + 1));
    }
    tb_release(&before);
}

static void help(struct tr_node *node, struct peer *peer,
                 const struct tr_message *reply)
{
    /* Answers to older messages ask for what is on its way. */
    if (reply->sent_at < peer->sync_sent) {
        return;
    }
    if (reply->need == TR_NEED_SNAPSHOT) {
        core_send_snapshot(node, peer->id);
        peer->sync_sent = node->stamp + 1;
    } else if (reply->need == TR_NEED_SYNC) {
        /* It replaces what was known: a restarted node may know less. */
        tb_release(&peer->committed);
        peer->committed = tb_copy(&reply->committed);
        core_sync(node, peer);
    }
}

void core_acknowledge(struct tr_node *node, const struct tr_message *reply)
{
    struct peer *peer = core_peer(node, reply->from);
    if (node->role != TR_LEADER || !peer ||
        !tr_ballot_equal(reply->ballot, node->committer)) {
        return;
    }
    if (tr_ballot_compare(reply->voted_for, node->committer) > 0) {
        /* It will never follow this ballot again. */
        core_step_down(node);
        core_retry(node);
        return;
    }
    if (reply->ok) {
        accept(node, peer, reply);
    }
    if (!reply->ok || reply->need == TR_NEED_SNAPSHOT) {
        help(node, peer, reply);
    } else {
        core_renew_lease(node);
        core_resend_lost(node, peer, reply);
    }
    if (reply->ok) {
        core_retire(node);
    }
}
