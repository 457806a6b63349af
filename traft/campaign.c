/* campaign.c - a candidate: asks for votes, collects records, wins.
 * Layer: traft. traft/README.md, "Elections". */
#include "traft/core.h"

/* ---- Winning -------------------------------------------------------------*/

static uint64_t votes(const struct tr_node *node)
{
    uint64_t set = node->own_bit;
    for (size_t i = 0; i < node->peer_count; i++) {
        set |= node->peers[i]->granted ? node->peers[i]->bit : 0;
    }
    return set;
}

/* Take records that voters hold under the same ballot as this node. */
static void merge_records(struct tr_node *node)
{
    struct log *log = &node->log;
    for (size_t i = 0; i < node->peer_count; i++) {
        struct tr_records *found = &node->peers[i]->found;
        for (size_t j = 0; j < found->count; j++) {
            struct tr_record *r = found->at[j];
            if (r->command.kind != TR_PLACEHOLDER && r->slot >= log->offset &&
                !tb_has(&log->accepted, r->slot)) {
                log_put(log, r);
            }
        }
        tr_records_release(found);
    }
}

/* Put no-ops where no voter has anything: nothing was committed there, nor ever
 * can be under an older ballot. A client's command may not come there: later
 * records were made without knowing it. */
static void fill_holes(struct tr_node *node)
{
    struct log *log = &node->log;
    struct tr_command noop = {.kind = TR_NOOP};
    int64_t end = tb_end(&log->accepted);
    int64_t base = tb_first_hole(&log->applied);
    int64_t k = tb_next_hole(&log->accepted, log->offset);
    for (; k < end; k = tb_next_hole(&log->accepted, k + 1)) {
        struct tr_record *r = tr_record_new(node->ballot, k, base, &noop);
        log_put(log, r);
        tr_record_drop(r);
    }
}

/* What voters know to be final is final in this log as well: they hold theirs
 * under its ballot or an older one, and no greater one has decided anything. */
static void learn_from_voters(struct tr_node *node)
{
    for (size_t i = 0; i < node->peer_count; i++) {
        const struct peer *peer = node->peers[i];
        if (peer->granted) {
            log_learn(&node->log, &peer->committed);
        }
    }
}

static void lead(struct tr_node *node)
{
    if (RULE(FILL)) {
        fill_holes(node);
    }
    learn_from_voters(node);
    node->committer = node->ballot;
    node->dirty = true;
    node->role = TR_LEADER;
    node->expires = node->now + node->config.lease;
    core_start_forwarding(node);
}

static void ask_for_votes(struct tr_node *node, bool pre);

static void check_votes(struct tr_node *node)
{
    if (!core_is_quorum(node, votes(node)) && RULE(VOTES)) {
        return;
    }
    if (node->pre) {
        ask_for_votes(node, false);
        return;
    }
    merge_records(node);
    core_use_config(node);
    /* The records may hold a newer configuration, which decides now. */
    if (core_is_quorum(node, votes(node)) || !RULE(RECOUNT) || !RULE(VOTES)) {
        lead(node);
    }
}

/* ---- Asking --------------------------------------------------------------*/

static void await_votes(struct tr_node *node)
{
    int64_t wait = RULE(RETRY) ? node->config.lease : 24 * 3600000 * TR_MS;
    node->campaign_at =
        node->now + wait + core_draw(node, node->config.heartbeat);
}

/* The records that the peer has sent count as accepted, so that it sends the
 * next ones. They fill holes, and do not make the log look longer. */
static void ask(struct tr_node *node, const struct peer *peer)
{
    struct tr_message m = core_message(node, TR_ELECT, peer->id, node->ballot);
    m.pre = node->pre;
    m.committer = node->committer;
    m.accepted = tb_copy(&node->log.accepted);
    for (size_t i = 0; i < peer->found.count; i++) {
        bool fits = tb_set(&m.accepted, peer->found.at[i]->slot);
        LAB_ASSERT(fits);
    }
    tr_messages_add(&node->messages, m);
}

static void ask_for_votes(struct tr_node *node, bool pre)
{
    node->pre = pre;
    node->role = TR_CANDIDATE;
    if (!pre) {
        node->voted_for = node->ballot;
        node->dirty = true;
    }
    await_votes(node);
    for (size_t i = 0; i < node->peer_count; i++) {
        struct peer *peer = node->peers[i];
        peer->granted = false;
        tr_records_release(&peer->found);
        tb_release(&peer->committed);
        ask(node, peer);
    }
    if (RULE(ALONE)) {
        check_votes(node);
    }
}

void core_campaign(struct tr_node *node)
{
    if (!core_is_voter(node)) {
        node->campaign_at = node->now + node->config.lease;
        return;
    }
    int64_t term = node->voted_for.term;
    if (node->greatest_term > term && RULE(HIGHEST)) {
        term = node->greatest_term;
    }
    node->ballot = (struct tr_ballot){term + 1, node->config.id};
    ask_for_votes(node, node->config.pre_vote);
}

/* The voter's records did not fit into one message. They come by ascending
 * slot, so a repeated reply brings nothing new. */
static void take_part_of_vote(struct tr_node *node, struct peer *peer,
                              const struct tr_records *records)
{
    struct tr_records *found = &peer->found;
    size_t before = found->count;
    for (size_t i = 0; i < records->count; i++) {
        if (before == 0 || records->at[i]->slot > found->at[before - 1]->slot) {
            tr_records_add(found, records->at[i]);
        }
    }

    if (found->count == before) {
        return;
    }

    /* The rest may take longer than a lease. Those who have voted are asked
     * again too, or they would campaign themselves. */
    await_votes(node);
    for (size_t i = 0; i < node->peer_count; i++) {
        if (node->peers[i] == peer || node->peers[i]->granted) {
            ask(node, node->peers[i]);
        }
    }
}

void core_take_vote(struct tr_node *node, const struct tr_message *reply)
{
    struct peer *peer = core_peer(node, reply->from);
    if (node->role != TR_CANDIDATE || !peer || reply->pre != node->pre ||
        !tr_ballot_equal(reply->ballot, node->ballot)) {
        return;
    }
    if (!reply->ok && reply->need == TR_NEED_SYNC && !peer->granted) {
        take_part_of_vote(node, peer, &reply->records);
        return;
    }
    if (!reply->ok && RULE(GRANTED)) {
        if (tr_ballot_compare(reply->voted_for, node->ballot) > 0) {
            core_retry(node);
        }
        return;
    }
    if (peer->granted) {
        return;
    }
    peer->granted = true;
    tb_release(&peer->committed);
    peer->committed = tb_copy(&reply->committed);
    /* Under an older ballot it has nothing that this node needs. */
    if (tr_ballot_equal(reply->committer, node->committer) || !RULE(NEWEST)) {
        for (size_t i = 0; i < reply->records.count; i++) {
            tr_records_add(&peer->found, reply->records.at[i]);
        }
    }
    check_votes(node);
}
