/* values.c - finds the write that the result of a read lacks or repeats.
 * Layer: tester/debug/diagnose. See ledger.h.
 *
 * A value is that of a put, followed by those of the appends after it. So walk
 * along the result with the writes of its key, in the order of the log. */
#include <stdlib.h>
#include <string.h>

#include "kvsrv1/versioned.h"
#include "tester/cluster/harness/clients/versions.h"
#include "tester/debug/diagnose/ledger.h"

struct write {
    const struct order *order;
    sim_ns at;       /* of its first execution, */
    uint64_t index;  /* and where */
    size_t number;   /* of the order */
    bool is_certain; /* it had returned when the read was called */
};

struct walk {
    const struct ledger *ledger;
    const struct order *read;
    struct bytes value;
    struct write *writes;
    size_t count;
};

static int by_execution(const void *left, const void *right)
{
    const struct write *a = left, *b = right;
    return a->at != b->at         ? (a->at < b->at ? -1 : 1)
           : a->index != b->index ? (a->index < b->index ? -1 : 1)
                                  : (a->number < b->number ? -1 : 1);
}

static void collect(struct walk *walk)
{
    const struct ledger *ledger = walk->ledger;
    const struct order *read = walk->read;
    walk->writes = lab_xcalloc(ledger->orders.count, sizeof(struct write));
    for (size_t i = 0; i < ledger->orders.count; i++) {
        const struct order *order = ledger->orders.at[i];
        if ((order->kind != PUTS && order->kind != APPENDS) ||
            !bytes_equal(order->key, read->key) ||
            (order->status != KV_OK && order->status != KV_MAYBE)) {
            continue;
        }
        const struct exchange *first = next_execution(ledger, order, NULL);
        struct write write = {
            .order = order,
            .at = first ? executed_at(ledger, first) : order->returned_at,
            .index = first ? first->index : 0,
            .number = i,
            .is_certain =
                order == read || (order->status == KV_OK &&
                                  order->returned_at <= read->called_at),
        };
        if (write.at <= read->returned_at || ledger->has_strays) {
            walk->writes[walk->count++] = write;
        }
    }
    qsort(walk->writes, walk->count, sizeof(struct write), by_execution);
}

static bool has_at(struct bytes value, size_t offset, struct bytes part)
{
    return part.size <= value.size - offset &&
           (part.size == 0 ||
            memcmp(value.data + offset, part.data, part.size) == 0);
}

/* The first write that is certain and not in its place, and that place. */
struct stop {
    size_t write, offset;
};

/* Match the writes from `from` up to the next put, or through the put `over`.
 */
static struct stop follow(const struct walk *walk, size_t from, size_t over)
{
    struct stop stop = {from, 0};
    for (; stop.write < walk->count; stop.write++) {
        const struct write *write = &walk->writes[stop.write];
        if (stop.write > from && write->order->kind == PUTS) {
            if (stop.write == over) {
                break;
            }
        } else if (has_at(walk->value, stop.offset, write->order->value)) {
            stop.offset += write->order->value.size;
        } else if (write->is_certain) {
            break;
        }
    }
    return stop;
}

/* The last certain put before a write, or 0. */
static size_t put_before(const struct walk *walk, size_t end)
{
    while (end > 0 && (walk->writes[--end].order->kind != PUTS ||
                       !walk->writes[end].is_certain)) {
    }
    return end;
}

/* The latest of these writes whose value is at this offset. */
static const struct order *write_at(const struct walk *walk, size_t offset,
                                    size_t first, size_t end)
{
    while (end > first) {
        const struct order *order = walk->writes[--end].order;
        if (order->value.size > 0 &&
            has_at(walk->value, offset, order->value)) {
            return order;
        }
    }
    return NULL;
}

/* The value that a put should have replaced is still there. */
static bool put_survival(const struct walk *walk, struct text *text, size_t put,
                         const struct exchange *copy)
{
    const struct order *order = walk->writes[put].order;
    struct stop old = follow(walk, put_before(walk, put), put);
    const struct order *again = write_at(walk, 0, 0, put);
    const struct exchange *second =
        again ? next_execution(walk->ledger, again,
                               next_execution(walk->ledger, again, NULL))
              : NULL;
    if (second && again->kind == PUTS &&
        executed_at(walk->ledger, second) >= walk->writes[put].at) {
        put_repetition(walk->ledger, text, again, copy);
        return true;
    }
    if (put == 0 || old.write != put || old.offset == 0) {
        return false;
    }
    if (order->value.size > 0 &&
        has_at(walk->value, old.offset, order->value)) {
        put_order(text, order);
        text_put(text,
                 " was appended to the old value instead of replacing it");
    } else {
        put_loss(walk->ledger, text, order, copy, true);
    }
    return true;
}

static bool is_made_of_writes(const struct walk *walk, size_t offset)
{
    while (offset < walk->value.size) {
        const struct order *order = write_at(walk, offset, 0, walk->count);
        if (!order) {
            return false;
        }
        offset += order->value.size;
    }
    return true;
}

static void put_damage(const struct walk *walk, struct text *text, size_t put,
                       size_t offset)
{
    const struct order *there = write_at(walk, offset, put, walk->count);
    size_t expected = 0;
    for (size_t i = put; i < walk->count; i++) {
        expected += walk->writes[i].order->value.size;
    }
    text_put(text,
             "the service has damaged the value: it has %s, but from byte %zu "
             "on it does not consist of what was written",
             expected == walk->value.size ? "the correct length"
                                          : "another length",
             offset);
    if (there) {
        text_put(text, "; ");
        put_order(text, there);
        text_put(text, " was stored at that offset");
    }
}

/* If the copies of an append got different replies, the stored value may be
 * intact. */
static bool has_two_results(const struct walk *walk,
                            const struct exchange *copy)
{
    const struct exchange *first =
        next_execution(walk->ledger, walk->read, NULL);
    return walk->read->kind == APPENDS && first && first->reply.type &&
           !bytes_equal(first->reply.bytes, copy->reply.bytes);
}

static bool put_deviation(const struct walk *walk, struct text *text,
                          const struct exchange *copy)
{
    size_t put = put_before(walk, walk->count);
    for (size_t i = put; i < walk->count; i++) {
        struct stop stop = follow(walk, i, walk->count);
        if ((i == put || walk->writes[i].order->kind == PUTS) &&
            stop.write == walk->count && stop.offset == walk->value.size) {
            return false;
        }
    }
    struct stop stop = follow(walk, put, walk->count);
    struct bytes rest = {walk->value.data + stop.offset,
                         walk->value.size - stop.offset};
    const struct order *twice = write_at(walk, stop.offset, put, stop.write);
    /* Tests repeat their values in each round, so a complete value may also
     * look like the one before the put. */
    bool is_complete = stop.write == walk->count && twice && stop.offset > 0 &&
                       rest.size == twice->value.size;
    if (walk->writes[put].order->kind == PUTS && !is_complete &&
        put_survival(walk, text, put, copy)) {
        return true;
    }
    if (twice && stop.offset > 0) {
        put_repetition(walk->ledger, text, twice, copy);
        return true;
    }
    if (stop.write == walk->count || has_two_results(walk, copy)) {
        return false;
    }
    const struct order *lost = walk->writes[stop.write].order;
    const struct order *last = walk->writes[walk->count - 1].order;
    if (last != lost && last->kind == APPENDS &&
        walk->ledger->restores.count == 0 &&
        bytes_equal(walk->value, last->value) &&
        gid_of(walk->ledger, copy->to) == 0) {
        put_order(text, last);
        text_put(text, " replaced the value instead of extending it");
    } else if (!is_made_of_writes(walk, stop.offset)) {
        if (walk->read->first != walk->read->last &&
            walk->read->kind == APPENDS) {
            return false; /* the result of a retry may be wrong by itself */
        }
        put_damage(walk, text, put, stop.offset);
    } else if (contains(rest, lost->value)) {
        return false; /* in another order */
    } else {
        const struct write *next = &walk->writes[stop.write + (lost != last)];
        put_loss(walk->ledger, text, lost, copy,
                 lost == last || !next->is_certain ||
                     contains(rest, next->order->value));
    }
    return true;
}

/* A put may have taken effect although it was refused. */
static bool put_refused(const struct walk *walk, struct text *text)
{
    const struct order *refused = NULL;
    for (size_t i = 0; i < walk->ledger->orders.count; i++) {
        const struct order *order = walk->ledger->orders.at[i];
        if (order->kind != PUTS || order->value.size == 0 ||
            !bytes_equal(order->key, walk->read->key) ||
            !bytes_equal(order->value, walk->value)) {
            continue;
        }
        if (order->status == KV_OK || order->status == KV_MAYBE) {
            return false;
        }
        refused = order;
    }
    if (refused) {
        text_put(text, "the result has the value of ");
        put_order(text, refused);
        text_put(text, ", which had returned %s", status_name(refused->status));
    }
    return refused != NULL;
}

/* Keys may collide in the service's table. */
static bool put_foreign(const struct walk *walk, struct text *text)
{
    const struct ledger *ledger = walk->ledger;
    for (size_t i = 0; i < ledger->orders.count; i++) {
        const struct order *other = ledger->orders.at[i];
        bool is_foreign = other->kind != DOES_OTHER &&
                          has_value(walk->value, other) &&
                          other->called_at < walk->read->returned_at;
        for (size_t k = 0; is_foreign && k < walk->count; k++) {
            is_foreign = !contains(walk->writes[k].order->value, other->value);
        }
        if (is_foreign && !bytes_equal(other->key, walk->read->key)) {
            text_put(text, "the result has the value of ");
            put_order(text, other);
            text_put(text, ", which was made to another key, ");
            put_bytes(text, other->key);
            return true;
        }
    }
    return false;
}

/* The last put of a versioned key says which version a get must return. */
static bool put_wrong_version(const struct walk *walk, struct text *text)
{
    const struct write *last = &walk->writes[walk->count - 1];
    if (walk->read->version == 0 || !last->is_certain ||
        !bytes_equal(walk->value, last->order->value) ||
        walk->read->version == last->order->version + 1) {
        return false;
    }
    put_order(text, last->order);
    text_put(text,
             " at version %" PRIu64 " returned KV_OK, but left the key at "
             "version %" PRIu64 " instead of %" PRIu64,
             last->order->version, walk->read->version,
             last->order->version + 1);
    return true;
}

bool put_wrong_value(const struct ledger *ledger, struct text *text,
                     const struct order *read)
{
    const struct exchange *copy = accepted_copy(ledger, read);
    struct walk walk = {.ledger = ledger, .read = read};
    /* After an append, the key has the old value and the new piece. */
    size_t old = read->result.size;
    walk.value.size = old + read->value.size;
    walk.value.data = lab_xmalloc(walk.value.size + 1);
    memcpy(walk.value.data, old > 0 ? (void *)read->result.data : "", old);
    if (read->value.size > 0) {
        memcpy(walk.value.data + old, read->value.data, read->value.size);
    }
    collect(&walk);
    bool found =
        put_refused(&walk, text) || put_foreign(&walk, text) ||
        (copy && walk.count > 0 &&
         (put_deviation(&walk, text, copy) || put_wrong_version(&walk, text)));
    free(walk.writes);
    bytes_free(&walk.value);
    return found;
}
