/* operations.c - finds the operation of a clerk that a failure is about.
 * Layer: tester/debug/follow. See operations.h.
 *
 * A write is followed if no order of the operations on its key explains the
 * result otherwise, or else if the test seems to have expected it. */
#include "tester/debug/follow/operations.h"

#include <string.h>

#include "base/text.h"
#include "kvsrv1/versioned.h"
#include "tester/cluster/harness/clients/clients.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/lab.h"
#include "tester/debug/follow/messages.h"
#include "tester/util/number_map.h"
#include "tester/util/occurrences.h"
#include "tester/util/quoted.h"

enum {

    STALL_US = 1000000,
    LONG_STALL_US = 4000000,
    PIECES_MAX = 20,
    CANDIDATES_MAX = 400, /* writes that are compared with all the others */
};

struct op {
    enum { GET, PUT, APPEND } kind;
    int client;
    uint64_t called, returned;
    uint64_t visible;        /* each later get must reflect this write */
    struct bytes key, value; /* of a get: its result */
};

static struct number_map by_number;
static struct op **ops; /* in the order of their calls */
static size_t count;

void operations_hear(const struct event *event)
{
    static const char *const names[] = {"clerk_get", "clerk_put",
                                        "clerk_append", "versioned_get",
                                        "versioned_put"};
    const struct event_call *call = &event->call;
    struct op *op = number_map_find(&by_number, call->number);
    if (op) {
        op->returned = event->at / SIM_US;
        op->visible = call->status == KV_OK ? op->returned : NEVER;
        op->value = op->kind == GET ? bytes_copy(call->value) : op->value;
        return;
    }
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        if (event->kind == EVENT_CALL && call->client >= 0 &&
            strcmp(call->function, names[i]) == 0) {
            op = lab_xmalloc(sizeof(*op));
            *op = (struct op){i % (APPEND + 1),
                              call->client,
                              event->at / SIM_US,
                              NEVER,
                              NEVER,
                              bytes_copy(call->key),
                              bytes_copy(call->value)};
            number_map_add(&by_number, call->number, op);
            if ((count & (count - 1)) == 0) {
                ops = lab_xrealloc(ops, (2 * count + 1) * sizeof(struct op *));
            }
            ops[count++] = op;
        }
    }
}

/* ---- The write -----------------------------------------------------------*/

static bool may_precede(const struct op *write, const struct op *get)
{
    return write->kind != GET && write->called <= get->returned &&
           bytes_equal(write->key, get->key);
}

static bool begins_with(struct bytes whole, struct bytes part)
{
    return part.size <= whole.size &&
           bytes_equal(bytes_of(whole.data, part.size), part);
}

/* Could a short piece arise where a value ends and another begins? */
static bool ends_within(struct bytes value, struct bytes piece)
{
    for (size_t size = 1; piece.size < SHORTEST_NEEDLE && size < piece.size &&
                          size <= value.size;
         size++) {
        if (memcmp(value.data + value.size - size, piece.data, size) == 0) {
            return true;
        }
    }
    return false;
}

/* Can no other operation until then have put these bytes into a key or value?
 */
static bool is_distinctive(const struct op *write, struct bytes piece,
                           uint64_t until)
{
    for (size_t i = 0; i < count && ops[i]->called <= until; i++) {
        if (occurrences(ops[i]->key, piece) > 0 ||
            (ops[i]->kind != GET &&
             (ends_within(ops[i]->value, piece) ||
              (ops[i] != write && occurrences(ops[i]->value, piece) > 0)))) {
            return false;
        }
    }
    return piece.size > 0;
}

/* Times are rounded, so only one clerk's equal times have an order. */
static bool is_before(const struct op *one, const struct op *other)
{
    return one->visible < other->called ||
           (one->visible == other->called && one->client == other->client &&
            one->called < other->called);
}

/* Had it returned before the get was called, or had another get shown it? */
static bool precedes(const struct op *write, const struct op *get)
{
    if (is_before(write, get)) {
        return true;
    }
    for (size_t i = 0; i < count; i++) {
        if (ops[i]->kind == GET && ops[i]->returned < get->called &&
            ops[i]->returned >= write->called &&
            bytes_equal(ops[i]->key, get->key) &&
            occurrences(ops[i]->value, write->value) > 0) {
            return is_distinctive(write, write->value, get->returned);
        }
    }
    return false;
}

/* Does the result have a piece that only writes before this put contain? */
static bool outlives(const struct op *get, const struct op *put)
{
    for (size_t i = 0, tried = 0; i < count && tried < PIECES_MAX; i++) {
        struct bytes piece = ops[i]->value;
        if (!may_precede(ops[i], get) || !is_before(ops[i], put) ||
            piece.size < SHORTEST_NEEDLE ||
            occurrences(get->value, piece) == 0) {
            continue;
        }
        size_t k = 0;
        while (k < count &&
               (!may_precede(ops[k], get) || is_before(ops[k], put) ||
                occurrences(ops[k]->value, piece) == 0)) {
            k++;
        }
        if (k == count) {
            return true;
        }
        tried++;
    }
    return false;
}

static bool lacks(const struct op *get, const struct op *write)
{
    if (write->kind == PUT && begins_with(get->value, write->value)) {
        return write->value.size == 0 && precedes(write, get) &&
               outlives(get, write);
    }
    if (write->kind == APPEND &&
        (write->value.size == 0 || occurrences(get->value, write->value) > 0)) {
        return false;
    }
    for (size_t i = 0; i < count; i++) {
        if (ops[i]->kind == PUT && may_precede(ops[i], get) &&
            !is_before(ops[i], write) &&
            begins_with(get->value, ops[i]->value)) {
            return false; /* that put may have replaced it */
        }
    }
    return precedes(write, get);
}

/* Writes before the last put that the get must reflect do not count. */
static bool repeats(const struct op *get, const struct op *write)
{
    const struct op *base = NULL;
    size_t size = write->value.size;
    if (write->kind != APPEND || occurrences(get->value, write->value) < 2 ||
        (size > 1 && size < SHORTEST_NEEDLE)) {
        return false;
    }
    for (size_t i = 0; i < count; i++) {
        if (ops[i]->kind == PUT && may_precede(ops[i], get) &&
            is_before(ops[i], get)) {
            base = ops[i];
        }
    }
    for (size_t i = 0; i < count; i++) {
        bool counts =
            may_precede(ops[i], get) && !(base && is_before(ops[i], base));
        if ((counts ? occurrences(ops[i]->value, write->value) : 0) !=
            (ops[i] == write)) {
            return false;
        }
    }
    return true;
}

/* The last put that is missing explains all that came before it. Among appends,
 * the first one shows where the damage began. */
static const struct op *wrong_write(const struct op *get,
                                    enum question *question)
{
    const struct op *found = NULL;
    for (size_t i = count, tried = 0; i-- > 0 && tried < CANDIDATES_MAX;) {
        const struct op *write = ops[i];
        size_t times =
            may_precede(write, get) ? occurrences(get->value, write->value) : 1;
        if (!may_precede(write, get) || (times == 1 && write->kind != PUT)) {
            continue;
        }
        tried++;
        bool is_lost = lacks(get, write);
        if (is_lost || repeats(get, write)) {
            *question = is_lost ? ASKS_LACK : ASKS_REPEAT;
            found = write;
        }
        /* The report may have named a piece already. */
        if ((is_lost && write->kind == PUT) ||
            (found == write &&
             bytes_equal(write->value, clients_named(lab_running()).piece))) {
            break;
        }
    }
    return found;
}

/* A directed test may know an order that the times do not prove. It then
 * expects the write that has returned last. */
static const struct op *expected_write(const struct op *get,
                                       enum question *question)
{
    const struct op *last = NULL;
    for (size_t i = 0; i < count && !history_refuted(lab_running()).found;
         i++) {
        if (may_precede(ops[i], get) && is_before(ops[i], get) &&
            (!last || ops[i]->visible >= last->visible)) {
            last = ops[i];
        }
    }
    if (!last || last->value.size == 0 ||
        occurrences(get->value, last->value) > 0) {
        return NULL;
    }
    *question = ASKS_LACK;
    return last;
}

/* The first append whose place in the result is not that in the previous one.
 */
static const struct op *moved_write(const struct op *get,
                                    enum question *question)
{
    const struct op *earlier = NULL, *found = NULL;
    size_t same = 0;
    for (size_t i = 0; i < count; i++) {
        if (ops[i]->kind == GET && ops[i]->returned <= get->returned &&
            bytes_equal(ops[i]->key, get->key) &&
            !begins_with(get->value, ops[i]->value) &&
            !begins_with(ops[i]->value, get->value)) {
            earlier = ops[i];
        }
    }
    while (earlier && earlier->value.data[same] == get->value.data[same]) {
        same++;
    }
    for (size_t i = 0; earlier && i < count && !found; i++) {
        struct bytes piece = ops[i]->value;
        const uint8_t *at =
            may_precede(ops[i], get) && piece.size >= SHORTEST_NEEDLE
                ? memmem(earlier->value.data, earlier->value.size, piece.data,
                         piece.size)
                : NULL;
        if (at && at <= earlier->value.data + same &&
            at + piece.size > earlier->value.data + same &&
            occurrences(get->value, piece) == 1 &&
            is_distinctive(ops[i], piece, get->returned)) {
            found = ops[i];
            *question = ASKS_ORDER;
        }
    }
    return found;
}

/* The damage may be much older than the check that has found it. */
static const struct op *first_witness(const struct op *get,
                                      const struct op *write,
                                      enum question question)
{
    for (size_t i = 0, tried = 0; i < count && tried < CANDIDATES_MAX; i++) {
        const struct op *other = ops[i];
        if (other->kind != GET || other->returned >= get->returned ||
            !may_precede(write, other)) {
            continue;
        }
        tried++;
        if (question == ASKS_LACK ? lacks(other, write)
                                  : repeats(other, write)) {
            return other;
        }
    }
    return get;
}

/* ---- The question --------------------------------------------------------*/

/* The one that a check has refused, or that has returned as the run ended. */
static const struct op *refused_op(uint64_t end)
{
    struct refuted refuted = history_refuted(lab_running());
    uint64_t until = refuted.found ? refuted.returned_at / SIM_US : end;
    const struct op *last = NULL;
    for (size_t i = 0; i < count; i++) {
        if (ops[i]->returned <= until &&
            (!refuted.found || bytes_equal(ops[i]->key, refuted.key)) &&
            (!last || ops[i]->returned >= last->returned)) {
            last = ops[i];
        }
    }
    return last && (refuted.found || last->returned == end) ? last : NULL;
}

/* That of the client which the failure names. Otherwise a later one counts
 * first, since a test may cut off its early clerks on purpose. */
static const struct op *stalled_op(uint64_t end)
{
    const struct op *found = NULL;
    int named = clients_named(lab_running()).client;
    for (size_t i = 0; i < count; i++) {
        uint64_t open = ops[i]->returned == NEVER ? end - ops[i]->called : 0;
        if (open > 0 && ops[i]->client == named) {
            return ops[i];
        }
        if (found ? open >= LONG_STALL_US &&
                        ops[i]->called > found->called + STALL_US
                  : open >= STALL_US) {
            found = ops[i];
        }
    }
    return found;
}

static struct needle needle_of(struct bytes bytes)
{
    struct needle needle = {
        .size =
            (uint32_t)(bytes.size < NEEDLE_BYTES ? bytes.size : NEEDLE_BYTES)};
    if (needle.size > 0) {
        memcpy(needle.data, bytes.data, needle.size);
    }
    return needle;
}

static void describe(struct clerk_op *to, const struct op *op)
{
    static const char *const names[] = {"get", "put", "append"};
    struct text text = {to->text, to->text + sizeof(to->text)};
    to->host = lab_running()->count + op->client;
    to->called = op->called;
    to->returned = op->returned;
    text_put(&text, "%s(%s", names[op->kind],
             quoted(op->key, QUOTED_SHORT).text);
    if (op->kind != GET) {
        text_put(&text, ", %s", quoted(op->value, QUOTED_SHORT).text);
    }
    text_put(&text, ")");
}

void operations_ask(struct survey *survey, uint64_t end)
{
    const struct op *failed = refused_op(end), *write = NULL;
    survey->question = failed ? ASKS_RESULT : ASKS_STALL;
    failed = failed ? failed : stalled_op(end);
    if (!failed) {
        survey->question = ASKS_NOTHING;
        return;
    }
    if (survey->question == ASKS_RESULT && failed->kind == GET) {
        write = wrong_write(failed, &survey->question);
        failed =
            write ? first_witness(failed, write, survey->question) : failed;
        write = write ? write : moved_write(failed, &survey->question);
        write = write ? write : expected_write(failed, &survey->question);
    }
    if (write) {
        describe(&survey->write, write);
        struct needle value = needle_of(write->value);
        struct bytes piece = bytes_of(value.data, value.size);
        if (occurrences(write->value, piece) == 1 &&
            is_distinctive(write, piece, failed->returned)) {
            survey->value = value;
        }
        survey->result_digest = hash_or_zero(failed->value);
    }
    describe(&survey->failed, failed);
    survey->key = needle_of(failed->key);
}
