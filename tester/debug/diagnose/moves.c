/* moves.c - how the move of a shard may have lost a write.
 * Layer: tester/debug/diagnose. See ledger.h. A message that is no clerk's
 * operation on a key counts as a transfer, and carries the keys and values
 * whose bytes it contains. A group may push it in a request, or hand it out in
 * a reply. */
#include <string.h>

#include "tester/debug/diagnose/ledger.h"

/* What the group of a server has got by an exchange, or has given, of the shard
 * of a write. */
static struct bytes part_for(const struct ledger *ledger,
                             const struct exchange *copy,
                             const struct exchange *done, int server, bool got)
{
    bool is_callee = in_one_group(ledger, copy->to, server);
    sim_ns arrival = is_callee ? copy->delivered_at : copy->returned_at;
    if (!is_transfer(ledger, copy) || (got && arrival == NEVER) ||
        is_of_other_shard(ledger, copy->request, done->order->key) ||
        (!is_callee && !in_one_group(ledger, copy->from, server))) {
        return (struct bytes){NULL, 0};
    }
    return is_callee == got ? copy->request.bytes : copy->reply.bytes;
}

sim_ns first_sent(const struct ledger *ledger, const struct exchange *like)
{
    for (size_t i = 0;; i++) {
        const struct exchange *copy = ledger->exchanges.at[i];
        if (strcmp(copy->method, like->method) == 0 &&
            in_one_group(ledger, copy->to, like->to) &&
            numbers_of(copy->request, ALL_NUMBERS) ==
                numbers_of(like->request, ALL_NUMBERS)) {
            return copy->sent_at;
        }
    }
}

static void put_transfer(struct text *text, const struct exchange *copy)
{
    text_put(text, "%s", copy->method);
    put_numbers(text, copy->request, ALL_NUMBERS);
}

static bool put_after_leaving(const struct ledger *ledger, struct text *text,
                              const struct exchange *done)
{
    const struct exchange *left = NULL;
    struct bytes key = done->order->key;
    sim_ns at = executed_at(ledger, done);
    for (size_t i = 0; i < ledger->exchanges.count; i++) {
        const struct exchange *copy = ledger->exchanges.at[i];
        if (copy->sent_at >= at) {
            break;
        }
        if (contains(part_for(ledger, copy, done, done->to, true), key)) {
            left = NULL;
        } else if (contains(part_for(ledger, copy, done, done->to, false),
                            key) &&
                   first_sent(ledger, copy) == copy->sent_at) {
            left = copy;
        }
    }
    if (!left ||
        has_value(part_for(ledger, left, done, done->to, false), done->order)) {
        return false;
    }
    text_put(text,
             "; group %d executed it after it had given the key away, by ",
             gid_of(ledger, done->to));
    put_transfer(text, left);
    text_put(text, " at %.3f s", seconds(left->sent_at));
    return true;
}

static bool put_late_transfer(const struct ledger *ledger, struct text *text,
                              const struct exchange *done,
                              const struct exchange *read)
{
    const struct exchange *late = NULL;
    struct bytes key = done->order->key;
    sim_ns at = executed_at(ledger, done);
    for (size_t i = 0; i < ledger->exchanges.count; i++) {
        const struct exchange *copy = ledger->exchanges.at[i];
        if (is_transfer(ledger, copy) &&
            !is_of_other_shard(ledger, copy->request, key) &&
            (in_one_group(ledger, copy->to, read->to) ||
             (in_one_group(ledger, copy->to, done->to) &&
              contains(copy->request.bytes, key))) &&
            executed_at(ledger, copy) > at &&
            executed_at(ledger, copy) <= read->answered_at &&
            (!late || contains(copy->request.bytes, key) ||
             !contains(late->request.bytes, key)) &&
            !has_value(copy->request.bytes, done->order) &&
            first_sent(ledger, copy) < at) {
            late = copy;
        }
    }
    if (!late) {
        return false;
    }
    text_put(text, "; at %.3f s, group %d committed a late or repeated ",
             seconds(executed_at(ledger, late)), gid_of(ledger, late->to));
    put_transfer(text, late);
    text_put(text, ", which was first sent at %.3f s, before that write",
             seconds(first_sent(ledger, late)));
    return true;
}

/* The first transfer since a write that has brought the group of a server its
 * value, or else the first by which its own group has given its key. */
static const struct exchange *next_transfer(const struct ledger *ledger,
                                            const struct exchange *done,
                                            int server, bool got)
{
    for (size_t i = 0; i < ledger->exchanges.count; i++) {
        const struct exchange *copy = ledger->exchanges.at[i];
        struct bytes part = part_for(ledger, copy, done, server, got);
        if (copy->answered_at >= executed_at(ledger, done) &&
            (got ? has_value(part, done->order) && !says_no(copy->reply)
                 : contains(part, done->order->key) &&
                       first_sent(ledger, copy) >= done->sent_at)) {
            return copy;
        }
    }
    return NULL;
}

bool has_passed_on(const struct ledger *ledger, const struct exchange *done,
                   int server, sim_ns since)
{
    for (size_t i = 0; i < ledger->exchanges.count; i++) {
        const struct exchange *copy = ledger->exchanges.at[i];
        if (copy->sent_at > since &&
            has_value(part_for(ledger, copy, done, server, false),
                      done->order)) {
            return true;
        }
    }
    return false;
}

bool put_lost_in_move(const struct ledger *ledger, struct text *text,
                      const struct exchange *done, const struct exchange *read)
{
    if (put_after_leaving(ledger, text, done) ||
        put_late_transfer(ledger, text, done, read)) {
        return true;
    }
    if (done->order->value.size < TELLING_BYTES) {
        return false;
    }
    const struct exchange *out = next_transfer(ledger, done, done->to, false);
    if (out &&
        !has_value(part_for(ledger, out, done, done->to, false), done->order)) {
        text_put(
            text,
            "; group %d committed it, but gave the key away without it, by ",
            gid_of(ledger, done->to));
        put_transfer(text, out);
        text_put(text, " at %.3f s", seconds(out->sent_at));
        return true;
    }
    if (in_one_group(ledger, done->to, read->to) ||
        next_transfer(ledger, done, read->to, true)) {
        return false;
    }
    text_put(text,
             "; group %d committed it, but group %d, which answered, has "
             "accepted no transfer that carried it",
             gid_of(ledger, done->to), gid_of(ledger, read->to));
    return true;
}

bool put_carrier(const struct ledger *ledger, struct text *text,
                 const struct exchange *done, const struct exchange *read)
{
    const struct exchange *carrier =
        next_transfer(ledger, done, read->to, true);
    if (carrier) {
        text_put(text, "; ");
        put_transfer(text, carrier);
        text_put(text, " carried it to group %d at %.3f s",
                 gid_of(ledger, read->to), seconds(carrier->sent_at));
        if (!put_steps(ledger, text, carrier)) {
            text_put(
                text,
                ", which did not keep it, or was not waiting for the shard");
        }
    } else if (next_transfer(ledger, done, done->to, false)) {
        text_put(text, "; its shard has since moved away from group %d",
                 gid_of(ledger, done->to));
        return true;
    }
    return carrier != NULL;
}
