/* configurations.c - why a query of the controller had a wrong result.
 * Layer: tester/debug/diagnose. See ledger.h. */
#include "tester/cluster/harness/clients/ctrler_history.h"
#include "tester/debug/diagnose/ledger.h"

static bool is_change(const struct order *order)
{
    return is_call(order, "ctrler_join") || is_call(order, "ctrler_leave") ||
           is_call(order, "ctrler_move");
}

static const struct order *query_of(const struct ledger *ledger,
                                    struct map_sighting sighting)
{
    for (size_t i = ledger->orders.count; i > 0; i--) {
        const struct order *order = ledger->orders.at[i - 1];
        if (is_call(order, "ctrler_query") &&
            order->client == sighting.client &&
            order->returned_at == sighting.at) {
            return order;
        }
    }
    return NULL;
}

/* ---- A change is missing --------------------------------------------------*/

static bool put_stale(const struct ledger *ledger, struct text *text,
                      const struct exchange *read)
{
    const struct committed *next =
        ledger_committed(ledger, read->to, read->taken + 1);
    if (read->index > 0 || next->at == 0 || next->at > read->order->called_at) {
        return false;
    }
    text_put(text,
             "server %d answered the query without adding an entry to the log, "
             "when it had applied only up to index %" PRIu64,
             read->to, read->taken);
    return true;
}

/* Only a change that no earlier query has shown can be the missing one. */
static bool put_missing(const struct ledger *ledger, struct text *text,
                        const struct exchange *read, sim_ns since)
{
    const struct order *suspect = NULL;
    int suspects = 0;
    for (size_t i = 0; i < ledger->orders.count; i++) {
        const struct order *order = ledger->orders.at[i];
        if (is_change(order) && order->returned_at > since &&
            order->returned_at <= read->order->called_at) {
            if (put_unfounded(ledger, text, order)) {
                return true;
            }
            suspect = order;
            suspects++;
        }
    }
    const struct exchange *done =
        suspects == 1 ? next_execution(ledger, suspect, NULL) : NULL;
    if (!done) {
        return false;
    }
    put_order(text, suspect);
    text_put(text,
             " was committed at index %" PRIu64
             " and returned at %.3f s, but the result of server %d does not "
             "include it",
             done->index, seconds(suspect->returned_at), read->to);
    if (!put_restored(ledger, text, read->to, done->sent_at,
                      read->answered_at) &&
        !put_mistaken(ledger, text, done, read->to, true)) {
        text_put(text, ", so either it made no configuration, or the query "
                       "does not return the latest");
    }
    return true;
}

/* ---- There are too many ---------------------------------------------------*/

static bool put_surplus(const struct ledger *ledger, struct text *text,
                        const struct exchange *read, sim_ns since)
{
    const struct exchange *first = NULL, *second = NULL;
    const struct order *latest = NULL;
    int changes = 0;
    for (size_t i = 0; i < ledger->orders.count; i++) {
        const struct order *order = ledger->orders.at[i];
        const struct exchange *one = next_execution(ledger, order, NULL);
        const struct exchange *two =
            one ? next_execution(ledger, order, one) : NULL;
        if (is_change(order) && two && executed_at(ledger, two) > since &&
            two->index < read->index) {
            first = one;
            second = two;
        }
        if (is_change(order) && order->returned_at > since) {
            latest = order;
            changes++;
        }
    }
    if (second && first->returned_at <= second->sent_at &&
        !says_no(first->reply) &&
        !bytes_equal(first->request.bytes, second->request.bytes)) {
        put_order(text, second->order);
        text_put(text, " entered the log as two different commands: its clerk "
                       "sent another request after the reply");
        put_message(text, first->reply);
    } else if (second) {
        put_order(text, second->order);
        text_put(text,
                 " may have taken effect twice: it is in the log at indexes "
                 "%" PRIu64 " and %" PRIu64,
                 first->index, second->index);
        put_second_copy(ledger, text, first, second, read);
    } else if (changes == 1 && read->index > 0) {
        put_order(text, latest);
        text_put(text, " entered the log only once, and is the only change "
                       "since the last correct query");
        put_restored(ledger, text, read->to, since, read->answered_at);
    }
    return second || (changes == 1 && read->index > 0);
}

/* ---- Two results differ ---------------------------------------------------*/

static bool put_difference(const struct ledger *ledger, struct text *text,
                           const struct exchange *read,
                           const struct order *earlier)
{
    const struct exchange *before =
        earlier ? accepted_copy(ledger, earlier) : NULL;
    if (!before) {
        return false;
    }
    const struct restore *restore =
        last_restore(ledger, read->to, read->answered_at);
    if (before->to != read->to) {
        text_put(text,
                 "the first result came from server %d and this one from "
                 "server %d, so do all servers compute the same from one log?",
                 before->to, read->to);
    } else if (restore && restore->at > before->answered_at) {
        text_put(text,
                 "both results came from server %d, which rebuilt its state at "
                 "%.3f s, so does it compute the same each time?",
                 read->to, seconds(restore->at));
    } else {
        text_put(text,
                 "both results came from server %d, without a restart, so has "
                 "a later change modified this configuration?",
                 read->to);
    }
    return true;
}

bool explain_configuration(const struct ledger *ledger, struct claim *claim)
{
    struct map_dispute dispute = ctrler_dispute();
    const struct order *query = query_of(ledger, dispute.query);
    const struct exchange *read = query ? accepted_copy(ledger, query) : NULL;
    if (dispute.kind == MAP_UNDISPUTED || !read || ledger->incomplete) {
        return false;
    }
    struct text text = claim_begin(ledger->w, claim, read->to, NULL);
    claim->site.frame_count = 0;
    claim->at = query->returned_at;
    if (dispute.kind == MAP_DIFFERS) {
        return put_difference(ledger, &text, read,
                              query_of(ledger, dispute.earlier));
    }
    if (ledger->has_strays) {
        return false;
    }
    if (dispute.kind == MAP_TOO_MANY) {
        return put_surplus(ledger, &text, read, dispute.correct_at);
    }
    return put_stale(ledger, &text, read) ||
           put_missing(ledger, &text, read, dispute.correct_at);
}
