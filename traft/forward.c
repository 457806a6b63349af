/* forward.c - a leader sends records.
 * Layer: traft. traft/README.md, "Replication". */
#include "traft/core.h"

enum {
    BATCH = 256,  /* records in a message, of those that may come in parts */
    OVERTAKEN = 3 /* slots behind a missing one that tell that it is lost */
};

static struct tr_message new_forward(struct tr_node *node,
                                     const struct peer *peer)
{
    struct tr_message m =
        core_message(node, TR_FORWARD, peer->id, node->committer);
    m.sent_at = core_stamp(node); /* its answer tells what came before it */
    m.committed = tb_copy(RULE(TELL) ? &node->log.committed : NULL);
    m.sync_end = node->sync_end;
    m.log_offset = node->log.offset;
    m.config_end = node->config_slot + 1;
    return m;
}

/* ---- To a member that holds another leader's log -------------------------*/

static size_t count_final(const struct tr_node *node, const struct peer *peer)
{
    size_t count = 0;
    int64_t k = tb_next_hole(&peer->committed, node->log.offset);
    for (; k < node->sync_end && count <= BATCH;
         k = tb_next_hole(&peer->committed, k + 1)) {
        count +=
            log_slot(&node->log, k)->record && tb_has(&node->log.committed, k);
    }
    return count;
}

void core_sync(struct tr_node *node, struct peer *peer)
{
    const struct log *log = &node->log;
    int64_t k = tb_next_hole(&peer->committed, log->offset);
    /* Few records may cover more slots than it takes at once. */
    int64_t end = k + TR_REACH < node->sync_end ? k + TR_REACH : node->sync_end;
    bool in_parts = end < node->sync_end || count_final(node, peer) > BATCH;
    struct tr_message m = new_forward(node, peer);
    size_t bytes = 0;
    while (k < end && !(in_parts && m.records.count == BATCH)) {
        struct tr_record *r = log_slot(log, k)->record;
        bool is_due = r && (!in_parts || tb_has(&log->committed, k));
        if (!is_due || batch_add(node, &m.records, &bytes, r)) {
            k = tb_next_hole(&peer->committed, k + 1);
            continue;
        }
        if (in_parts) {
            break;
        }

        /* The rest follows at once. It calls nothing committed, because the
         * peer would take such records ahead of a configuration in a lost
         * message. */
        tr_messages_add(&node->messages, m);
        m = new_forward(node, peer);
        tb_release(&m.committed);
        bytes = 0;
    }
    peer->sync_sent = m.sent_at;
    tr_messages_add(&node->messages, m);
}

/* ---- To a member that holds this leader's log ----------------------------*/

/* Return where to stop: within its window, and not past a configuration that it
 * lacks. That one it takes when it has all slots before it. */
static int64_t send_limit(const struct tr_node *node, const struct peer *peer)
{
    const struct log *log = &node->log;
    int64_t hole = tb_first_hole(&peer->accepted);
    int64_t limit = tb_end(&log->accepted);
    limit = hole + PEER_WINDOW < limit ? hole + PEER_WINDOW : limit;
    for (size_t i = log->config_count; i > 0; i--) {
        int64_t config = log->configs[i - 1];
        if (config < hole) {
            break;
        }
        if (!tb_has(&peer->accepted, config) && RULE(BARRIER)) {
            int64_t barrier = config == hole ? config + 1 : config;
            limit = barrier < limit ? barrier : limit;
        }
    }
    return limit;
}

static bool send_new(struct tr_node *node, struct peer *peer)
{
    int64_t limit = send_limit(node, peer);
    bool sent = peer->next < limit;
    while (peer->next < limit) {
        struct tr_message m = new_forward(node, peer);
        size_t bytes = 0;
        for (; peer->next < limit && m.records.count < BATCH; peer->next++) {
            /* Without a record of its own the slot is covered by a later one,
             * which the peer lacks too. */
            int64_t k = peer->next;
            const struct slot *at = log_slot(&node->log, k);
            if (at && at->record && !tb_has(&peer->accepted, k)) {
                if (!batch_add(node, &m.records, &bytes, at->record)) {
                    break;
                }
                peer->sent[k % PEER_WINDOW] = m.sent_at;
            }
        }
        tr_messages_add(&node->messages, m);
    }
    return sent;
}

/* Send again what the peer lacks before `end` and was last sent before
 * `time`.*/
static void resend(struct tr_node *node, struct peer *peer, int64_t end,
                   int64_t time)
{
    struct tr_records due = {0};
    size_t bytes = 0;
    int64_t k = tb_next_hole(&peer->accepted, node->log.offset);
    for (; k < end && due.count < BATCH;
         k = tb_next_hole(&peer->accepted, k + 1)) {
        const struct slot *at = log_slot(&node->log, k);
        if (at->record && peer->sent[k % PEER_WINDOW] < time &&
            !batch_add(node, &due, &bytes, at->record)) {
            break;
        }
    }
    if (due.count == 0) {
        return;
    }
    struct tr_message m = new_forward(node, peer);
    m.records = due;
    for (size_t i = 0; i < due.count; i++) {
        peer->sent[due.at[i]->slot % PEER_WINDOW] = m.sent_at;
    }
    tr_messages_add(&node->messages, m);
}

void core_resend_lost(struct tr_node *node, struct peer *peer,
                      const struct tr_message *reply)
{
    if (reply->need == TR_NEED_PREFIX) {
        /* It refuses all behind the first hole. That goes in one message, so
         * that nothing overtakes again; once, however many it has refused. */
        int64_t hole = tb_next_hole(&peer->accepted, node->log.offset);
        if (peer->sent[hole % PEER_WINDOW] <= reply->sent_at) {
            resend(node, peer, peer->next, INT64_MAX);
        }
        return;
    }
    int64_t end = tb_end(&peer->accepted) - OVERTAKEN;
    if (tb_first_hole(&peer->accepted) < end) {
        resend(node, peer, end, reply->sent_at);
    }
}

/* ---- When ----------------------------------------------------------------*/

void core_start_forwarding(struct tr_node *node)
{
    node->sync_end = tb_end(&node->log.accepted);
    node->established = false;
    node->lease_from = -1;
    node->beat_at = node->resend_at = node->now;
    for (size_t i = 0; i < node->peer_count; i++) {
        struct peer *peer = node->peers[i];
        peer->synced = false;
        tb_release(&peer->accepted);
        peer->next = node->sync_end;
        peer->acked = peer->sync_sent = -1;
        if (peer->granted) {
            core_sync(node, peer); /* its vote told what it has */
        }
    }
    core_count_all(node);
    core_renew_lease(node);
}

/* Is the answer to what it was sent to take over this log still due? */
static bool is_syncing(const struct tr_node *node, const struct peer *peer)
{
    return !peer->synced && peer->sync_sent >= 0 &&
           node->now - peer->sync_sent < node->config.resend;
}

/* Has it this leader's log, and answered of late? Others get heartbeats only,
 * until one is answered. */
static bool is_following(const struct tr_node *node, const struct peer *peer)
{
    return peer->synced && node->now - peer->acked < node->config.lease;
}

static void forward_to(struct tr_node *node, struct peer *peer, bool beat)
{
    bool follows = is_following(node, peer);
    if (follows && node->now >= node->resend_at && RULE(RESEND)) {
        resend(node, peer, peer->next, node->now - node->config.resend + 1);
    }
    bool sent = follows && send_new(node, peer);
    if (beat && !sent && !is_syncing(node, peer)) {
        tr_messages_add(&node->messages, new_forward(node, peer));
    }
}

void core_forward(struct tr_node *node)
{
    bool beat = node->beat || node->now >= node->beat_at;
    bool waiting = false;
    for (size_t i = 0; i < node->peer_count; i++) {
        struct peer *peer = node->peers[i];
        forward_to(node, peer, beat);
        waiting = waiting || (is_following(node, peer) &&
                              tb_first_hole(&peer->accepted) < peer->next);
    }
    if (beat) {
        node->beat_at = node->now + node->config.heartbeat;
        node->beat = false;
    }
    /* Looks four times as often as it sends: a record waits little longer than
     * it has to. */
    if (!waiting) {
        node->resend_at = INT64_MAX;
    } else if (node->resend_at <= node->now || node->resend_at == INT64_MAX) {
        node->resend_at = node->now + node->config.resend / 4;
    }
}
