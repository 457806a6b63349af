/* answers.c - what the result of a clerk's operation rests on.
 * Layer: tester/debug/diagnose. See ledger.h. Paper: section 8. */
#include "kvsrv1/versioned.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/debug/diagnose/ledger.h"

static void put_without_entry(const struct ledger *ledger, struct text *text,
                              const struct order *order,
                              const struct exchange *copy)
{
    uint64_t latest = copy->taken;
    while (ledger_committed(ledger, copy->to, latest + 1)->at != 0 &&
           ledger_committed(ledger, copy->to, latest + 1)->at <
               order->called_at) {
        latest++;
    }
    text_put(text, " of server %d, which %sadded no entry to the log for it",
             copy->to, copy->by_leader ? "" : "was not the leader and ");
    if (latest > copy->taken) {
        text_put(text,
                 "; it had applied only up to index %" PRIu64
                 ", when index %" PRIu64 " was committed",
                 copy->taken, latest);
    }
}

bool put_unfounded(const struct ledger *ledger, struct text *text,
                   const struct order *order)
{
    const struct exchange *first = next_execution(ledger, order, NULL);
    const struct exchange *copy = accepted_copy(ledger, order);
    size_t sent = 0;
    if (ledger->has_strays ||
        (first && copy && executed_at(ledger, first) <= order->returned_at)) {
        return false;
    }
    for (const struct exchange *each = order->first; each; each = each->next) {
        sent += each->sent_at <= order->returned_at;
    }
    put_order(text, order);
    text_put(text, " returned at %.3f s after %zu %s",
             seconds(order->returned_at), sent,
             sent == 1 ? "request" : "requests");
    if (!copy ||
        (order->kind != DOES_OTHER && !stores_keys(ledger, copy->to))) {
        text_put(text, ", although its clerk had received no reply%s",
                 copy ? " from a group" : "");
        return true;
    }
    text_put(text, "; its clerk accepted the reply");
    put_message(text, copy->reply);
    if (copy->index == 0) {
        put_without_entry(ledger, text, order, copy);
        return true;
    }
    const struct committed *entry =
        ledger_committed(ledger, copy->to, copy->index);
    text_put(text,
             entry->at != 0 && entry->at <= copy->answered_at
                 ? ", which server %d had given when another command was "
                   "committed at the index of its entry, %" PRIu64
                 : ", which server %d had given before its entry at index "
                   "%" PRIu64 " was committed",
             copy->to, copy->index);
    return true;
}

/* A retry may have been refused because the first copy had succeeded, or may
 * have got another result than the first copy. */
static bool put_retry(const struct ledger *ledger, struct text *text,
                      const struct order *order)
{
    const struct exchange *first = next_execution(ledger, order, NULL);
    const struct exchange *copy = accepted_copy(ledger, order);
    if (!first || !copy || first == copy || order->kind == GETS ||
        (order->status != KV_WRONG_VERSION &&
         (!order->has_result || !first->reply.type ||
          bytes_equal(first->reply.bytes, copy->reply.bytes)))) {
        return false;
    }
    put_order(text, order);
    text_put(text,
             " was first executed at %.3f s, but its clerk got the reply to a "
             "retry,",
             seconds(executed_at(ledger, first)));
    put_message(text, copy->reply);
    if (order->status == KV_WRONG_VERSION) {
        text_put(text, ", and returned KV_WRONG_VERSION instead of KV_MAYBE");
    } else {
        text_put(text, ", which differs from the reply to the first copy,");
        put_message(text, first->reply);
    }
    return true;
}

/* Another put on the key may have denied a write that it had made, which makes
 * this operation look wrong. */
static bool put_denied_write(const struct ledger *ledger, struct text *text,
                             const struct order *order)
{
    for (size_t i = ledger->orders.count; i > 0; i--) {
        const struct order *other = ledger->orders.at[i - 1];
        const struct exchange *first = next_execution(ledger, other, NULL);
        const struct exchange *copy = accepted_copy(ledger, other);
        if (other->status == KV_WRONG_VERSION && first && copy &&
            first->reply.type && other->called_at < order->returned_at &&
            bytes_equal(other->key, order->key) &&
            !bytes_equal(first->reply.bytes, copy->reply.bytes) &&
            put_retry(ledger, text, other)) {
            return true;
        }
    }
    return false;
}

/* Every other check follows the return of its operation at once. */
static const struct order *failed_order(const struct ledger *ledger)
{
    struct refuted refuted = history_refuted(ledger->w->lab);
    const struct order *best = NULL;
    for (size_t i = 0; i < ledger->orders.count; i++) {
        const struct order *order = ledger->orders.at[i];
        bool is_checked = order->kind != DOES_OTHER ||
                          ledger->w->lab->test->service == ROLE_CTRLER;
        if (is_checked && order->returned_at != NEVER &&
            (!refuted.found || (order->returned_at <= refuted.returned_at &&
                                bytes_equal(order->key, refuted.key))) &&
            (!best || order->returned_at >= best->returned_at)) {
            best = order;
        }
    }
    return best;
}

bool explain_answer(const struct ledger *ledger, bool of_value,
                    struct claim *claim)
{
    const struct order *order = failed_order(ledger);
    if (!order || ledger->incomplete) {
        return false;
    }
    const struct exchange *copy = accepted_copy(ledger, order);
    struct text text = claim_begin(ledger->w, claim, copy ? copy->to : 0, NULL);
    claim->at = order->returned_at;
    claim->site.frame_count = 0;
    snprintf(claim->handler, METHOD_BYTES, "%s", copy ? copy->method : "");
    if (!of_value) {
        return put_unfounded(ledger, &text, order);
    }
    if (copy && order->status > KV_MAYBE) {
        put_order(&text, order);
        text_put(
            &text,
            " returned a status that only the service knows, after the reply");
        put_message(&text, copy->reply);
        text_put(&text, " of server %d", copy->to);
        return true;
    }
    /* A service may read without the log, if it does so correctly. */
    bool may_be_fresh =
        order->kind == GETS && copy && copy->index == 0 && copy->by_leader;
    return (may_be_fresh && put_wrong_value(ledger, &text, order)) ||
           put_unfounded(ledger, &text, order) ||
           (order->has_result && put_wrong_value(ledger, &text, order)) ||
           put_retry(ledger, &text, order) ||
           put_denied_write(ledger, &text, order);
}

bool explain_divergence(const struct ledger *ledger, struct claim *claim)
{
    /* Take the first snapshot, or else the first restart. */
    const struct restore *found = NULL;
    for (size_t i = 0;
         i < ledger->restores.count && (!found || found->index == 0); i++) {
        const struct restore *restore = ledger->restores.at[i];
        found = !found || restore->index > 0 ? restore : found;
    }
    if (!found || ledger->incomplete) {
        return false;
    }
    struct text text = claim_begin(ledger->w, claim, found->server, NULL);
    claim->at = found->at;
    if (found->index > 0) {
        put_restore(ledger, &text, found);
    } else {
        text_put(
            &text,
            "server %d restarted at %.3f s and had to execute its log again",
            found->server, seconds(found->at));
    }
    text_put(&text, "; its counter is now %" PRIu64 ", after index %" PRIu64,
             ledger->w->lab->servers[found->server].counter,
             ledger->w->servers[found->server].delivered);
    return true;
}
