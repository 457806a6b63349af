/* changes.c - what a controller of shardkv1 did to carry out a change.
 * Layer: tester/debug/diagnose. See ledger.h. The groups only obey it, so its
 * requests come before anything that they do wrong. */
#include "tester/debug/diagnose/ledger.h"

enum { STEPS_MAX = 6, KEYS_MAX = 4 };

static bool is_change(const struct order *order)
{
    return is_call(order, "shardkv1_change") ||
           is_call(order, "shardkv1_recover");
}

/* A step is a method at a group; a controller may repeat any of them. */
static bool is_among(const struct ledger *ledger, const struct exchange *copy,
                     const struct exchange *const *steps, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(copy->method, steps[i]->method) == 0 &&
            in_one_group(ledger, copy->to, steps[i]->to)) {
            return true;
        }
    }
    return false;
}

bool put_steps(const struct ledger *ledger, struct text *text,
               const struct exchange *one)
{
    const struct exchange *steps[STEPS_MAX];
    int64_t shard;
    size_t count = 0;
    if (!one->order || !is_change(one->order) ||
        !find_number(one->request, "shard", &shard)) {
        return false;
    }
    for (const struct exchange *at = one->order->first; at && count < STEPS_MAX;
         at = at->next) {
        int64_t named;
        if (is_transfer(ledger, at) &&
            find_number(at->request, "shard", &named) && named == shard &&
            !is_among(ledger, at, steps, count)) {
            steps[count++] = at;
        }
    }
    text_put(text, "; for shard %" PRId64 ", ", shard);
    put_order(text, one->order);
    bool is_one_group = count > 1;
    for (size_t i = 0; i < count; i++) {
        text_put(text, "%s %s", i == 0 ? " sent" : ", then", steps[i]->method);
        if (i == 0 || numbers_of(steps[i]->request, ALL_NUMBERS) !=
                          numbers_of(steps[i - 1]->request, ALL_NUMBERS)) {
            put_numbers(text, steps[i]->request, ALL_NUMBERS);
        }
        text_put(text, " to group %d", gid_of(ledger, steps[i]->to));
        is_one_group &= in_one_group(ledger, steps[i]->to, steps[0]->to);
    }
    text_put(text, "%s", is_one_group ? ", all to the same group" : "");
    return true;
}

/* The change that returned last, unless another overlapped it or a clerk has
 * finished an operation since: then the failure may be about these. */
static const struct order *last_change(const struct ledger *ledger)
{
    const struct order *last = NULL;
    for (size_t i = 0; i < ledger->orders.count; i++) {
        const struct order *order = ledger->orders.at[i];
        if (is_change(order) && order->returned_at != NEVER &&
            (!last || order->returned_at >= last->returned_at)) {
            last = order;
        }
    }
    for (size_t i = 0; last && i < ledger->orders.count; i++) {
        const struct order *order = ledger->orders.at[i];
        if (order != last && order->returned_at != NEVER &&
            (is_change(order) ? order->returned_at > last->called_at
                              : order->kind != DOES_OTHER &&
                                    order->called_at >= last->returned_at)) {
            return NULL;
        }
    }
    return last;
}

/* The first write to the store that was refused at its first attempt. */
static const struct exchange *refused_write(const struct ledger *ledger,
                                            const struct order *change)
{
    for (const struct exchange *at = change->first; at; at = at->next) {
        if (!is_transfer(ledger, at) && is_write(at) &&
            at->returned_at != NEVER && has_error(at->reply) &&
            first_copy(at) == at) {
            return at;
        }
    }
    return NULL;
}

/* Add ""current" and "next"", the keys that a change has read or written. */
static void put_keys(const struct ledger *ledger, struct text *text,
                     const struct order *change, bool written)
{
    struct bytes keys[KEYS_MAX];
    size_t count = 0;
    for (const struct exchange *at = change->first; at && count < KEYS_MAX;
         at = at->next) {
        struct bytes key = bytes_named(at->request, "key");
        bool is_new = !is_transfer(ledger, at) && is_write(at) == written;
        for (size_t i = 0; i < count; i++) {
            is_new &= !bytes_equal(keys[i], key);
        }
        if (is_new) {
            text_put(text, "%s", count > 0 ? " and " : "");
            put_bytes(text, keys[count++] = key);
        }
    }
    text_put(text, "%s", count == 0 ? "nothing" : "");
}

bool explain_change(const struct ledger *ledger, struct claim *claim)
{
    const struct order *change = last_change(ledger);
    const struct exchange *step = NULL;
    if (!change || ledger->incomplete) {
        return false;
    }
    for (const struct exchange *at = change->first; at; at = at->next) {
        step = is_transfer(ledger, at) ? at : step;
        if (!is_transfer(ledger, at) &&
            bytes_named(at->request, "key").size == 0) {
            return false; /* the store's messages cannot be read */
        }
    }
    const struct exchange *refused = refused_write(ledger, change);
    struct text text = claim_begin(ledger->w, claim, 0, NULL);
    claim->site.frame_count = 0;
    claim->at = change->returned_at;
    put_order(&text, change);
    text_put(&text, " returned at %.3f s", seconds(change->returned_at));
    if (refused) {
        int64_t version;
        text_put(&text, ", although the store had refused its put of ");
        put_bytes(&text, bytes_named(refused->request, "key"));
        if (find_number(refused->request, "version", &version)) {
            text_put(&text, " at version %" PRId64, version);
        }
        text_put(&text, " with the reply");
        put_message(&text, refused->reply);
    } else {
        text_put(&text, "; from the store it had read ");
        put_keys(ledger, &text, change, false);
        text_put(&text, ", and it had written ");
        put_keys(ledger, &text, change, true);
    }
    if (!step) {
        text_put(&text, "; it sent nothing to any group");
    } else {
        bool is_listed = put_steps(ledger, &text, step);
        if (is_listed && step->returned_at == NEVER) {
            text_put(&text, "; its last %s got no reply", step->method);
        }
    }
    return true;
}
