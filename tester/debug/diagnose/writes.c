/* writes.c - what lay between a write and the read that lacks or repeats it.
 * Layer: tester/debug/diagnose. See ledger.h. Paper: section 8. The state of a
 * service is not visible, so these are circumstances: a snapshot, or the
 * numbers by which a server recognizes a duplicate. moves.c has those of
 * shards. */
#include "tester/debug/diagnose/ledger.h"

const struct exchange *next_execution(const struct ledger *ledger,
                                      const struct order *order,
                                      const struct exchange *after)
{
    const struct exchange *best = NULL;
    sim_ns least = after ? executed_at(ledger, after) : 0;
    for (const struct exchange *copy = order->first; copy; copy = copy->next) {
        sim_ns at = executed_at(ledger, copy);
        bool is_later =
            !after || at > least || (at == least && copy->index > after->index);
        if (at != NEVER && stores_keys(ledger, copy->to) && is_later &&
            (!best || at < executed_at(ledger, best))) {
            best = copy;
        }
    }
    return best;
}

/* ---- A lost write -------------------------------------------------------*/

/* The value vanished after the last snapshot that had it, or else with the
 * first that should have had it. */
static bool put_covering(const struct ledger *ledger, struct text *text,
                         const struct exchange *done,
                         const struct exchange *read)
{
    const struct restore *found = NULL;
    struct bytes value = done->order->value;
    for (size_t i = 0; i < ledger->restores.count; i++) {
        const struct restore *restore = ledger->restores.at[i];
        if (restore->server == read->to && restore->index > 0 &&
            restore->at <= read->answered_at &&
            (in_one_group(ledger, done->to, read->to)
                 ? restore->index >= done->index
                 : restore->at >= executed_at(ledger, done)) &&
            (!found || has_value(restore->snapshot, done->order))) {
            found = restore;
        }
    }
    if (!found || has_passed_on(ledger, done, read->to, found->at)) {
        return false;
    }
    text_put(text, "; ");
    put_restore(ledger, text, found);
    if (value.size >= TELLING_BYTES) {
        text_put(text, has_value(found->snapshot, done->order)
                           ? "; that snapshot has the value, so was it "
                             "restored in full, and in place of the old state?"
                           : "; that snapshot lacks the value");
    }
    return true;
}

/* Another copy of a write that was committed first and got another reply. */
static bool put_refused_copy(const struct ledger *ledger, struct text *text,
                             const struct exchange *done)
{
    for (const struct exchange *copy = done->order->first; copy != done;
         copy = copy->next) {
        if (executed_at(ledger, copy) <= copy->answered_at &&
            copy->answered_at != NEVER &&
            in_one_group(ledger, copy->to, done->to) && says_no(copy->reply) &&
            !bytes_equal(copy->reply.bytes, done->reply.bytes)) {
            text_put(text,
                     "; an earlier copy was committed at index %" PRIu64
                     " and refused with",
                     copy->index);
            put_message(text, copy->reply);
            text_put(text, ", so was the retry taken for a duplicate?");
            return true;
        }
    }
    return false;
}

/* The writes that were sent before one. */
struct predecessors {
    const struct order *own;  /* the last of its clerk */
    const struct order *same; /* the last with its numbers, in its shard */
    bool of_key;              /* one was for its key */
};

static struct predecessors predecessors_of(const struct ledger *ledger,
                                           const struct exchange *done)
{
    uint64_t numbers = numbers_of(done->request, IDENTITY);
    struct predecessors found = {NULL, NULL, false};
    for (size_t i = 0; ledger->exchanges.at[i] != done; i++) {
        const struct exchange *copy = ledger->exchanges.at[i];
        const struct order *other = copy->order;
        if (!other || other == done->order || other->kind == GETS ||
            is_call(other, "ctrler_query") ||
            (other->kind == DOES_OTHER) != (done->order->kind == DOES_OTHER)) {
            continue;
        }
        /* A clerk may count for each shard separately. */
        if (numbers != 0 && numbers_of(copy->request, IDENTITY) == numbers &&
            (other->kind == DOES_OTHER ||
             in_one_shard(ledger, other->key, done->order->key))) {
            found.same = other;
        }
        found.own = other->client == done->order->client ? other : found.own;
        found.of_key |= bytes_equal(other->key, done->order->key);
    }
    return found;
}

/* Only some writes give a reason to suspect the table of duplicates. */
bool put_mistaken(const struct ledger *ledger, struct text *text,
                  const struct exchange *done, int server, bool is_alone)
{
    uint64_t numbers = numbers_of(done->request, IDENTITY);
    struct predecessors earlier = predecessors_of(ledger, done);
    const struct order *before = earlier.own, *same = earlier.same;
    const struct restore *restore =
        last_restore(ledger, server, executed_at(ledger, done));
    bool after_restore = restore && restore->index > 0 &&
                         (before ? before->called_at < restore->at
                                 : !is_numbered_zero(done->request));
    bool starts_at_zero = !before && is_numbered_zero(done->request);
    if (numbers == 0 ||
        !(same || (is_alone && (after_restore || starts_at_zero)))) {
        return false;
    }
    text_put(text, "; was its request,");
    put_numbers(text, done->request, IDENTITY);
    text_put(text, ", taken for a duplicate? ");
    if (same) {
        text_put(text, "An earlier write of %s clerk had the same numbers",
                 same->client == done->order->client ? "the same" : "another");
    } else if (after_restore) {
        text_put(text, "It was the first write of its clerk after ");
        put_restore(ledger, text, restore);
    } else {
        text_put(text, "It was the first write of its clerk");
    }
    return true;
}

/* The latest get before a read that has returned the value of a write. */
static const struct exchange *last_sighting(const struct ledger *ledger,
                                            const struct order *write,
                                            const struct exchange *read)
{
    for (size_t i = ledger->orders.count; i > 0; i--) {
        const struct order *order = ledger->orders.at[i - 1];
        if (order->has_result && order->called_at >= write->called_at &&
            order->returned_at < read->answered_at &&
            bytes_equal(order->key, write->key) &&
            contains(order->result, write->value)) {
            return accepted_copy(ledger, order);
        }
    }
    return NULL;
}

static bool any_get_had_value(const struct ledger *ledger)
{
    for (size_t i = 0; i < ledger->orders.count; i++) {
        const struct order *order = ledger->orders.at[i];
        if (order->has_result && order->result.size > 0) {
            return true;
        }
    }
    return false;
}

/* Neither a snapshot with the write nor a move of its shard explains the loss.
 */
static void put_other_loss(const struct ledger *ledger, struct text *text,
                           const struct exchange *done,
                           const struct exchange *read, bool is_alone)
{
    const struct exchange *seen = last_sighting(ledger, done->order, read);
    if (seen) {
        text_put(text, "; server %d still returned it at %.3f s", seen->to,
                 seconds(seen->answered_at));
    } else if (put_refused_copy(ledger, text, done) ||
               put_mistaken(ledger, text, done, read->to, is_alone)) {
        return;
    }
    if (put_restored(ledger, text, read->to, done->sent_at,
                     read->answered_at)) {
        return;
    }
    if (in_one_group(ledger, done->to, read->to) &&
        read->taken_before < done->index) {
        text_put(text,
                 "; when the get arrived, server %d had applied only up to "
                 "index %" PRIu64
                 ", so did it read before the get was committed?",
                 read->to, read->taken_before);
    } else if (done->to != read->to &&
               in_one_group(ledger, done->to, read->to)) {
        text_put(text, "; server %d had received that entry as a follower",
                 read->to);
    } else if (!any_get_had_value(ledger)) {
        text_put(text, "%s; no get has returned any value so far",
                 done->order->kind == APPENDS &&
                         !predecessors_of(ledger, done).of_key
                     ? "; it appended to a key that did not exist"
                     : "");
    } else if (!seen && numbers_of(done->request, IDENTITY) != 0) {
        text_put(text, "; that server has applied it, so was its request,");
        put_numbers(text, done->request, IDENTITY);
        text_put(text, ", taken for a duplicate, or its value stored wrongly?");
    }
}

void put_loss(const struct ledger *ledger, struct text *text,
              const struct order *write, const struct exchange *read,
              bool is_alone)
{
    const struct exchange *done = accepted_copy(ledger, write);
    if (put_unfounded(ledger, text, write)) {
        return;
    }
    put_order(text, write);
    if (done && gid_of(ledger, done->to) > 0 && says_no(done->reply) &&
        !last_sighting(ledger, write, read)) {
        text_put(text,
                 " has no effect; it returned at %.3f s, when its clerk had "
                 "only the reply",
                 seconds(write->returned_at));
        put_message(text, done->reply);
        text_put(text, " of server %d", done->to);
        return;
    }
    if (!done || executed_at(ledger, done) == NEVER) {
        done = next_execution(ledger, write, NULL);
    }
    if (done && done->index > 0) {
        text_put(text, " was committed at index %" PRIu64 " and", done->index);
    }
    text_put(text,
             " returned at %.3f s, but is missing from the reply of server %d",
             seconds(write->returned_at), read->to);
    if (!done || ledger->has_strays) {
        return;
    }
    if (read->index == 0 && read->taken < done->index &&
        in_one_group(ledger, done->to, read->to)) {
        text_put(text,
                 ", which answered the get without adding an entry to the log, "
                 "when it had applied only up to index %" PRIu64,
                 read->taken);
    } else if (predecessors_of(ledger, done).same &&
               !last_sighting(ledger, write, read)) {
        put_mistaken(ledger, text, done, read->to, is_alone);
    } else if (!put_lost_in_move(ledger, text, done, read) &&
               !put_covering(ledger, text, done, read) &&
               !put_carrier(ledger, text, done, read)) {
        put_other_loss(ledger, text, done, read, is_alone);
    }
}

/* ---- A repeated write ---------------------------------------------------*/

/* One with an index from `least` to `most`, if the state of a server may stem
 * from it: its own, or that of a server whose later snapshot it got. */
static const struct restore *restore_within(const struct ledger *ledger,
                                            const struct exchange *read,
                                            uint64_t least, uint64_t most)
{
    const struct restore *own =
        last_restore(ledger, read->to, read->answered_at);
    const struct restore *found = NULL;
    for (size_t i = 0; own && i < ledger->restores.count; i++) {
        const struct restore *restore = ledger->restores.at[i];
        if (restore->at <= own->at && restore->index > 0 &&
            restore->index >= least && restore->index <= most &&
            in_one_group(ledger, restore->server, read->to) &&
            (restore->server == read->to || (!found && own->index > most))) {
            found = restore;
        }
    }
    return found;
}

void put_second_copy(const struct ledger *ledger, struct text *text,
                     const struct exchange *first,
                     const struct exchange *second, const struct exchange *read)
{
    const struct restore *restore =
        restore_within(ledger, read, first->index, second->index - 1);
    if (numbers_of(first->request, IDENTITY) !=
        numbers_of(second->request, IDENTITY)) {
        text_put(text, ": its clerk first sent");
        put_numbers(text, first->request, IDENTITY);
        text_put(text, ", but retried with");
        put_numbers(text, second->request, IDENTITY);
        return;
    }
    text_put(text, ", although both requests had the numbers");
    put_numbers(text, first->request, IDENTITY);
    if (!in_one_group(ledger, first->to, second->to)) {
        text_put(text,
                 "; the first went to group %d and the retry to group %d, so "
                 "the table of duplicates may not have moved with the shard",
                 gid_of(ledger, first->to), gid_of(ledger, second->to));
    } else if (restore) {
        text_put(text, "; in between, ");
        put_restore(ledger, text, restore);
        text_put(text, ", which may lack the table of duplicates");
    } else if (first->to != second->to) {
        text_put(text,
                 "; the first went to server %d and the retry to server %d",
                 first->to, second->to);
    }
}

void put_repetition(const struct ledger *ledger, struct text *text,
                    const struct order *write, const struct exchange *read)
{
    const struct exchange *first = next_execution(ledger, write, NULL);
    const struct exchange *second =
        first ? next_execution(ledger, write, first) : NULL;
    const struct exchange *accepted = accepted_copy(ledger, write);
    if (second && accepted && executed_at(ledger, accepted) != NEVER &&
        !in_one_group(ledger, first->to, accepted->to)) {
        second = accepted; /* the first group may have refused the others */
    }
    put_order(text, write);
    if (write == read->order && !second) {
        text_put(text, " returned the value after the append, instead of the "
                       "one before it");
        return;
    }
    if (write == read->order && numbers_of(first->request, IDENTITY) ==
                                    numbers_of(second->request, IDENTITY)) {
        text_put(text, " was retried with the same numbers,");
        put_numbers(text, first->request, IDENTITY);
        text_put(text,
                 ", and the reply to the retry already contains it: the server "
                 "executed it again, or did not return the result of the first "
                 "copy");
        return;
    }
    text_put(text, " took effect twice");
    if (!first || ledger->has_strays) {
        return;
    }
    if (second && first->index > 0 &&
        in_one_group(ledger, first->to, second->to)) {
        text_put(text, ", at indexes %" PRIu64 " and %" PRIu64, first->index,
                 second->index);
    }
    if (second) {
        put_second_copy(ledger, text, first, second, read);
        return;
    }
    const struct restore *restore =
        restore_within(ledger, read, first->index - 1, first->index - 1);
    restore = restore ? restore : restore_within(ledger, read, 0, UINT64_MAX);
    text_put(text, ", although it %s only once",
             first->index > 0 ? "entered the log" : "arrived");
    if (restore) {
        text_put(text, "; ");
        put_restore(ledger, text, restore);
        text_put(text, restore->index < first->index
                           ? "; does it hold later entries, too?"
                           : "; did it replace the old state?");
    }
}
