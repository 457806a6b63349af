/* vote.c - a voter: whom it promises to follow.
 * Layer: traft. traft/README.md, "Elections". */
#include "traft/core.h"

/* The log is newer that is held under the greater ballot, then the longer one.
 * Its end counts, not the number of slots in it. */
static bool is_older(const struct tr_message *request,
                     const struct tr_node *node)
{
    int order = tr_ballot_compare(request->committer, node->committer);
    return order < 0 || (order == 0 && tb_end(&request->accepted) <
                                           tb_end(&node->log.accepted));
}

/* Does this node believe in an established leader, other than the candidate?
 * That leader may be answering reads because of it. A mere vote binds nobody:
 * its candidate may have lost. */
static bool is_loyal(const struct tr_node *node, int64_t candidate)
{
    bool follows = tr_ballot_equal(node->committer, node->voted_for) &&
                   node->voted_for.id != candidate;
    return node->now < node->abstain ||
           (follows && node->now < node->expires && RULE(LOYAL));
}

/* Add the records that this node has and the candidate has not. */
static void attach_records(const struct tr_node *node,
                           const struct tr_message *request,
                           struct tr_message *reply)
{
    const struct log *log = &node->log;
    int64_t k =
        tb_next_hole(&request->accepted,
                     RULE(ALL_SLOTS) ? log->offset : log->accepted.offset);
    for (; (k = tb_next_member(&log->accepted, k)) >= 0;
         k = tb_next_hole(&request->accepted, k + 1)) {
        if (tb_has(&request->accepted, k)) {
            continue;
        }
        struct tr_record *r = log_slot(log, k)->record;
        if (r) {
            tr_records_add(&reply->records, r);
            continue;
        }
        struct tr_command nothing = {.kind = TR_PLACEHOLDER};
        int64_t slot = RULE(EMPTY_SLOTS) ? k : 0;
        r = tr_record_new((struct tr_ballot){0, 0}, slot, slot, &nothing);
        tr_records_add(&reply->records, r);
        tr_record_drop(r);
    }
}

/* Keep those records that fit into a message, with or without placeholders.
 * Return true if all do. */
static bool fit(const struct tr_node *node, const struct tr_records *all,
                bool placeholders, struct tr_records *kept)
{
    size_t bytes = 0;
    tr_records_release(kept);
    for (size_t i = 0; i < all->count; i++) {
        bool is_wanted =
            placeholders || all->at[i]->command.kind != TR_PLACEHOLDER;
        if (is_wanted && !batch_add(node, kept, &bytes, all->at[i])) {
            return false;
        }
    }
    return true;
}

/* A vote counts only with its last record, so the candidate must ask for the
 * rest. It needs no placeholders, and no records of an older log. */
static void limit_records(const struct tr_node *node,
                          const struct tr_message *request,
                          struct tr_message *reply)
{
    struct tr_records all = reply->records;
    reply->records = (struct tr_records){0};
    if (!fit(node, &all, true, &reply->records) &&
        !fit(node, &all, false, &reply->records) &&
        tr_ballot_equal(request->committer, node->committer)) {
        reply->ok = false;
        reply->need = TR_NEED_SYNC;
    }
    tr_records_release(&all);
}

void core_vote(struct tr_node *node, const struct tr_message *request)
{
    bool ok = tr_ballot_compare(request->ballot, node->voted_for) >= 0 &&
              !is_loyal(node, request->from) && !is_older(request, node);
    enum tr_need need = TR_NEED_NOTHING;
    if (ok && tb_first_hole(&request->accepted) < node->log.offset) {
        /* This node cannot help it to what it lacks. */
        need = TR_NEED_SNAPSHOT;
        ok = false;
        core_send_snapshot(node, request->from);
    }
    if (ok && !request->pre) {
        core_promise(node, request->ballot);
    }
    struct tr_message reply = core_reply(node, TR_ELECT_REPLY, request);
    reply.ok = ok;
    reply.need = need;
    if (ok && !request->pre) {
        attach_records(node, request, &reply);
        limit_records(node, request, &reply);
    }
    tr_messages_add(&node->messages, reply);
}
