/* step.c - messages: which are refused, and who handles the others.
 * Layer: traft. docs/traft.md.
 *
 * What no right node can have sent is refused before it changes anything. The
 * checks cost no more than the message is long. */
#include "traft/check.h"
#include "traft/core.h"

struct tr_message core_message(const struct tr_node *node,
                               enum tr_message_type type, int64_t to,
                               struct tr_ballot ballot)
{
    return (struct tr_message){
        .type = type,
        .cluster_id = node->config.cluster_id,
        .from = node->config.id,
        .to = to,
        .ballot = ballot,
    };
}

struct tr_message core_reply(const struct tr_node *node,
                             enum tr_message_type type,
                             const struct tr_message *request)
{
    struct tr_message m =
        core_message(node, type, request->from, request->ballot);
    m.pre = request->pre;
    m.sent_at = request->sent_at;
    m.voted_for = node->voted_for;
    m.committer = node->committer;
    m.accepted = tb_copy(&node->log.accepted);
    m.committed = tb_copy(&node->log.committed);
    return m;
}

/* ---- What is refused -----------------------------------------------------*/

static enum tr_error check(const struct tr_node *node,
                           const struct tr_message *m)
{
    bool request = m->type == TR_ELECT || m->type == TR_FORWARD;
    struct tr_ballot promised = m->type == TR_ELECT ? m->ballot : m->voted_for;
    int64_t owner = request ? m->from : m->to;
    if (m->cluster_id != node->config.cluster_id || m->to != node->config.id ||
        m->from == m->to) {
        return TR_STRANGER;
    }
    if (m->type != TR_SNAPSHOT && m->type != TR_SNAPSHOT_REPLY &&
        m->ballot.id != owner) {
        return TR_MALFORMED;
    }
    if (!is_sound_ballot(m->ballot) || !is_sound_ballot(m->voted_for) ||
        !is_promised(m->committer, promised)) {
        return TR_MALFORMED;
    }
    /* A follower has nothing that its leader has not. */
    if (m->type == TR_FORWARD_REPLY && m->ok && node->role == TR_LEADER &&
        tr_ballot_equal(m->ballot, node->committer) &&
        (tb_end(&m->accepted) > tb_end(&node->log.accepted) ||
         m->sent_at > node->stamp)) {
        return TR_MALFORMED;
    }
    if (m->type == TR_SNAPSHOT) {
        return check_snapshot(m->snapshot, TR_REACH);
    }
    return check_records(&m->records,
                         tb_first_hole(&node->log.committed) + TR_REACH,
                         m->type == TR_ELECT_REPLY);
}

static void hear_of_term(struct tr_node *node, int64_t term)
{
    node->greatest_term =
        term > node->greatest_term ? term : node->greatest_term;
}

enum tr_error tr_node_step(struct tr_node *node, int64_t now,
                           const struct tr_message *m)
{
    enum tr_error error = check(node, m);
    if (error) {
        return error;
    }
    core_set_time(node, now);
    hear_of_term(node, m->voted_for.term);
    hear_of_term(node, m->pre ? 0 : m->ballot.term);
    switch (m->type) {
    case TR_ELECT:
        core_vote(node, m);
        return TR_OK;
    case TR_ELECT_REPLY:
        core_take_vote(node, m);
        return TR_OK;
    case TR_FORWARD:
        return core_follow(node, m);
    case TR_FORWARD_REPLY:
        core_acknowledge(node, m);
        return TR_OK;
    case TR_SNAPSHOT:
        core_take_snapshot(node, m);
        return TR_OK;
    case TR_SNAPSHOT_REPLY:
        core_snapshot_taken(node, m);
        return TR_OK;
    }
    return TR_MALFORMED;
}
