/* exclusion.c - how two clients came to hold one lock.
 * Layer: tester/debug/diagnose. See ledger.h. */
#include "tester/debug/diagnose/ledger.h"

/* The acquire that returned last, among those of a lock if `rival` names one.
 * The test fails as soon as a second client holds a lock, so these are the two.
 */
static const struct order *last_acquire(const struct ledger *ledger,
                                        const struct order *rival)
{
    const struct order *last = NULL;
    for (size_t i = 0; i < ledger->orders.count; i++) {
        const struct order *order = ledger->orders.at[i];
        if (is_call(order, "kvlock_acquire") && order->returned_at != NEVER &&
            (!rival || (order->client != rival->client &&
                        bytes_equal(order->key, rival->key))) &&
            (!last || order->returned_at >= last->returned_at)) {
            last = order;
        }
    }
    return last;
}

/* The last request of an order whose reply arrived in time; NULL: none. */
static const struct exchange *last_reply(const struct order *order)
{
    const struct exchange *last = NULL;
    for (const struct exchange *at = order->first; at; at = at->next) {
        last = at->returned_at <= order->returned_at ? at : last;
    }
    return last;
}

/* The first write that reached the holder's key after the request on which the
 * holder had relied. A retry and a refused write do no harm. NULL: none. */
static const struct exchange *late_write(const struct ledger *ledger,
                                         const struct exchange *held)
{
    struct bytes key = bytes_named(held->request, "key");
    const struct exchange *found = NULL;
    for (size_t i = 0; key.size > 0 && i < ledger->exchanges.count; i++) {
        const struct exchange *copy = ledger->exchanges.at[i];
        if (copy->order && copy->order != held->order && is_write(copy) &&
            copy->reply.type && !has_error(copy->reply) &&
            bytes_equal(key, bytes_named(copy->request, "key")) &&
            copy->delivered_at > held->delivered_at &&
            first_copy(copy)->delivered_at > held->delivered_at &&
            (!found || copy->delivered_at < found->delivered_at)) {
            found = copy;
        }
    }
    return found;
}

static void put_basis(struct text *text, const struct order *acquire)
{
    const struct exchange *last = last_reply(acquire);
    text_put(text, "client %d took the lock ", acquire->client);
    if (!last) {
        text_put(text, "without any reply from the server");
        return;
    }
    text_put(text, first_copy(last) != last ? "after a retry of " : "after ");
    put_exchange(text, last);
}

bool explain_exclusion(const struct ledger *ledger, struct claim *claim)
{
    const struct order *second = last_acquire(ledger, NULL);
    const struct order *first = second ? last_acquire(ledger, second) : NULL;
    if (!first || ledger->incomplete) {
        return false;
    }
    const struct exchange *held = last_reply(first), *won = last_reply(second);
    const struct exchange *write = held ? late_write(ledger, held) : NULL;
    struct text text = claim_begin(ledger->w, claim, 0, NULL);
    claim->site.frame_count = 0;
    claim->at = write ? write->delivered_at : second->returned_at;
    if (write) {
        text_put(&text, "while client %d held the lock, ", first->client);
        put_order(&text, write->order);
        text_put(&text, " of client %d%s wrote its key: ", write->order->client,
                 is_call(write->order, "kvlock_acquire")
                     ? ", or the kvlock_make() before it,"
                     : "");
        put_exchange(&text, write);
        return true;
    }
    put_basis(&text, second);
    struct bytes value =
        won ? bytes_named(won->reply, "value") : bytes_of("", 0);
    if (held && value.size > 0 &&
        bytes_equal(value, bytes_named(held->reply, "value"))) {
        text_put(&text,
                 "; client %d had taken it after reading the same value, so "
                 "does the value tell the clients apart?",
                 first->client);
    } else {
        text_put(&text, "; ");
        put_basis(&text, first);
    }
    return true;
}
