/* operations.c - finds the operation of a clerk that a failure is about.
 * Layer: tester/debug/follow. See operations.h.
 *
 * A write is followed if no order of the operations on its key explains the
 * result otherwise, or else if the test seems to have expected it. */
#include "tester/debug/follow/operations.h"

#include <string.h>

#include "kvsrv1/versioned.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/lab.h"
#include "tester/debug/follow/messages.h"
#include "tester/debug/follow/survey.h"
#include "tester/debug/view/facts.h"
#include "tester/run/report/rules.h"
#include "tester/util/append.h"
#include "tester/util/number_map.h"
#include "tester/util/occurrences.h"
#include "tester/util/quoted.h"
#include "tester/util/text.h"

#define STALL      SIM_SECOND
#define LONG_STALL (4 * SIM_SECOND)

enum {
    PIECES_MAX = 20,
    CANDIDATES_MAX = 400, /* writes that are compared with all the others */
};

static struct number_map by_number;
static struct order **ops; /* in the order of their calls */
static size_t count;

struct order *operations_hear(const struct event *event)
{
    const struct event_call *call = &event->call;
    struct order *op = number_map_find(&by_number, call->number);
    enum lin_function function;
    if (op) {
        op->returned_at = event->at;
        op->visible_at = call->status == KV_OK ? event->at : NEVER;
        op->result = bytes_copy(call->value);
    } else if (event->kind == EVENT_CALL && call->client >= 0) {
        op = lab_xmalloc(sizeof(*op));
        *op = (struct order){
            .kind = DOES_OTHER,
            .client = call->client,
            .key = bytes_copy(call->key),
            .value = bytes_copy(call->value),
            .function = call->function,
            .called_at = event->at,
            .returned_at = NEVER,
            .visible_at = NEVER,
        };
        if (facts_clerk(event, &function)) {
            static const int kinds[] = {
                [LIN_READ] = GETS, [LIN_WRITE] = PUTS, [LIN_APPEND] = APPENDS};
            op->kind = kinds[function];
        }
        number_map_add(&by_number, call->number, op);
        *APPEND_TO(ops, count) = op;
    }
    return op;
}

struct order **operations_all(size_t *how_many)
{
    *how_many = count;
    return ops;
}

static bool writes(const struct order *op)
{
    return op->kind == PUTS || op->kind == APPENDS;
}

void put_call(struct text *text, const char *name, const struct order *order)
{
    text_put(text, "%s(", name);
    if (order->kind != DOES_OTHER || order->key.size > 0) {
        text_put(text, "%s", quoted(order->key, QUOTED_SHORT).text);
    }
    if (writes(order)) {
        text_put(text, ", %s", quoted(order->value, QUOTED_SHORT).text);
    }
    text_put(text, ")");
}

/* ---- The write -----------------------------------------------------------*/

bool may_precede(const struct order *write, const struct order *read)
{
    return writes(write) && write != read &&
           write->called_at <= read->returned_at &&
           bytes_equal(write->key, read->key);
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

/* Is this write the only source of the piece in any key or value until then? */
static bool is_distinctive(const struct order *write, struct bytes piece,
                           sim_ns until)
{
    for (size_t i = 0; i < count && ops[i]->called_at <= until; i++) {
        if ((ops[i]->kind != DOES_OTHER &&
             occurrences(ops[i]->key, piece) > 0) ||
            (writes(ops[i]) &&
             (ends_within(ops[i]->value, piece) ||
              (ops[i] != write && occurrences(ops[i]->value, piece) > 0)))) {
            return false;
        }
    }
    return piece.size > 0;
}

/* Equal times have an order only within one clerk. */
static bool is_before(const struct order *one, const struct order *other)
{
    return one->visible_at < other->called_at ||
           (one->visible_at == other->called_at &&
            one->client == other->client && one->called_at < other->called_at);
}

/* Had the write returned before the get was called, or had another get shown
 * it? */
static bool precedes(const struct order *write, const struct order *get)
{
    if (is_before(write, get)) {
        return true;
    }
    for (size_t i = 0; i < count; i++) {
        if (ops[i]->kind == GETS && ops[i]->returned_at < get->called_at &&
            ops[i]->returned_at >= write->called_at &&
            bytes_equal(ops[i]->key, get->key) &&
            occurrences(ops[i]->result, write->value) > 0) {
            return is_distinctive(write, write->value, get->returned_at);
        }
    }
    return false;
}

/* Does the result have a piece that only writes before this put contain? */
static bool outlives(const struct order *get, const struct order *put)
{
    for (size_t i = 0, tried = 0; i < count && tried < PIECES_MAX; i++) {
        struct bytes piece = ops[i]->value;
        if (!may_precede(ops[i], get) || !is_before(ops[i], put) ||
            piece.size < SHORTEST_NEEDLE ||
            occurrences(get->result, piece) == 0) {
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

static bool lacks(const struct order *get, const struct order *write)
{
    if (write->kind == PUTS && begins_with(get->result, write->value)) {
        return write->value.size == 0 && precedes(write, get) &&
               outlives(get, write);
    }
    if (write->kind == APPENDS &&
        (write->value.size == 0 ||
         occurrences(get->result, write->value) > 0)) {
        return false;
    }
    for (size_t i = 0; i < count; i++) {
        if (ops[i]->kind == PUTS && may_precede(ops[i], get) &&
            !is_before(ops[i], write) &&
            begins_with(get->result, ops[i]->value)) {
            return false; /* that put may have replaced it */
        }
    }
    return precedes(write, get);
}

/* Writes before the last put that the get must reflect do not count. */
static bool repeats(const struct order *get, const struct order *write)
{
    const struct order *base = NULL;
    if (write->kind != APPENDS || occurrences(get->result, write->value) < 2) {
        return false;
    }
    for (size_t i = 0; i < count; i++) {
        if (ops[i]->kind == PUTS && may_precede(ops[i], get) &&
            is_before(ops[i], get)) {
            base = ops[i];
        }
    }
    for (size_t i = 0; i < count; i++) {
        bool counts =
            may_precede(ops[i], get) && !(base && is_before(ops[i], base));
        if ((counts ? occurrences(ops[i]->value, write->value) : 0) !=
                (ops[i] == write) ||
            (counts && ends_within(ops[i]->value, write->value))) {
            return false;
        }
    }
    return true;
}

/* The last put that is missing explains all that came before it. Among appends,
 * the first one shows where the damage began. */
struct wrong_write operations_wrong_write(const struct order *read)
{
    struct named named = clients_named(lab_running());
    struct wrong_write found = {.flaw = FLAW_NONE};
    for (size_t i = count, tried = 0; i-- > 0 && tried < CANDIDATES_MAX;) {
        const struct order *write = ops[i];
        if (!may_precede(write, read) ||
            (write->kind != PUTS &&
             occurrences(read->result, write->value) == 1)) {
            continue;
        }
        tried++;
        bool is_lost = lacks(read, write);
        if (is_lost && write->kind == PUTS) {
            found.lost_put = write;
            break;
        }
        if (is_lost || repeats(read, write)) {
            found.append = write;
            found.flaw = is_lost ? FLAW_LOST : FLAW_REPEATED;
            if (bytes_equal(write->value, named.piece)) {
                found.is_told = named.flaw == found.flaw;
                break;
            }
        }
    }
    return found;
}

/* A directed test may know an order that the times do not prove. It then
 * expects the write that has returned last. */
static const struct order *expected_write(const struct order *get,
                                          enum question *question)
{
    const struct order *last = NULL;
    for (size_t i = 0; i < count && !history_refuted(lab_running()).found;
         i++) {
        if (may_precede(ops[i], get) && is_before(ops[i], get) &&
            (!last || ops[i]->visible_at >= last->visible_at)) {
            last = ops[i];
        }
    }
    if (!last || last->value.size == 0 ||
        occurrences(get->result, last->value) > 0) {
        return NULL;
    }
    *question = ASKS_LACK;
    return last;
}

/* The first append that an earlier get has shown in another place. */
static const struct order *moved_write(const struct order *get,
                                       enum question *question)
{
    const struct order *earlier = NULL, *found = NULL;
    size_t same = 0;
    for (size_t i = 0; i < count; i++) {
        if (ops[i]->kind == GETS && ops[i]->returned_at <= get->returned_at &&
            bytes_equal(ops[i]->key, get->key) &&
            !begins_with(get->result, ops[i]->result) &&
            !begins_with(ops[i]->result, get->result)) {
            earlier = ops[i];
        }
    }
    while (earlier && earlier->result.data[same] == get->result.data[same]) {
        same++;
    }
    for (size_t i = 0; earlier && i < count && !found; i++) {
        struct bytes piece = ops[i]->value;
        const uint8_t *at =
            may_precede(ops[i], get) && piece.size >= SHORTEST_NEEDLE
                ? memmem(earlier->result.data, earlier->result.size, piece.data,
                         piece.size)
                : NULL;
        if (at && at <= earlier->result.data + same &&
            at + piece.size > earlier->result.data + same &&
            occurrences(get->result, piece) == 1 &&
            is_distinctive(ops[i], piece, get->returned_at)) {
            found = ops[i];
            *question = ASKS_ORDER;
        }
    }
    return found;
}

/* The damage may be much older than the check that has found it. */
static const struct order *first_witness(const struct order *get,
                                         const struct order *write,
                                         enum question question)
{
    for (size_t i = 0, tried = 0; i < count && tried < CANDIDATES_MAX; i++) {
        const struct order *other = ops[i];
        if (other->kind != GETS || other->returned_at >= get->returned_at ||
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

static const struct order *named_earlier(void)
{
    struct named_call named = clients_named(lab_running()).earlier;
    for (size_t i = 0; named.at > 0 && i < count; i++) {
        if (ops[i]->client == named.client && ops[i]->called_at >= named.at) {
            return ops[i];
        }
    }
    return NULL;
}

const struct order *operations_last(bool only_on_keys)
{
    if (named_earlier()) {
        return named_earlier();
    }

    struct refuted refuted = history_refuted(lab_running());
    const struct order *last = NULL;
    for (size_t i = 0; i < count; i++) {
        const struct order *op = ops[i];
        bool counts = only_on_keys
                          ? op->kind != DOES_OTHER
                          : strcmp(op->function, "shardkv1_query") != 0;
        if (counts && op->returned_at != NEVER &&
            (!refuted.found || (op->returned_at <= refuted.returned_at &&
                                bytes_equal(op->key, refuted.key))) &&
            (!last || op->returned_at >= last->returned_at)) {
            last = op;
        }
    }
    return last;
}

/* The open operation of the client that the failure names. Otherwise a later
 * one counts first, since a test may cut off its early clerks on purpose. */
static const struct order *stalled_op(sim_ns end)
{
    const struct order *found = NULL;
    int named = clients_named(lab_running()).client;
    for (size_t i = 0; i < count; i++) {
        const struct order *op = ops[i];
        if ((op->kind == DOES_OTHER && op->client != named) ||
            op->returned_at != NEVER || op->called_at >= end) {
            continue;
        }
        if (op->client == named) {
            return op;
        }
        if (found ? op->called_at + LONG_STALL <= end &&
                        op->called_at > found->called_at + STALL
                  : op->called_at + STALL <= end) {
            found = op;
        }
    }
    return found;
}

/* The last call of any kind, such as a query, if the rule is about an answer or
 * the run has ended upon its return. */
static const struct order *last_answered(uint64_t end, enum symptom symptom)
{
    const struct order *last = NULL;
    bool is_of_answer = symptom == WRONG_ANSWER || symptom == EARLY_ANSWER ||
                        symptom == TWO_HOLDERS ||
                        symptom == WRONG_CONFIGURATION;

    for (size_t i = 0; i < count; i++) {
        if (ops[i]->returned_at != NEVER &&
            (is_of_answer || ops[i]->returned_at / SIM_US == end) &&
            (!last || ops[i]->returned_at >= last->returned_at)) {
            last = ops[i];
        }
    }
    return last;
}

/* A call that waits matters only for a rule about progress, and no call matters
 * for one about size. NULL: the failure is about none. */
static const struct order *failed_op(uint64_t end, const struct rule *rule)
{
    const struct order *last = operations_last(true);
    bool names_waiter = clients_named(lab_running()).client >= 0;

    if (rule->symptom == TOO_LARGE || rule->symptom == LEAKING) {
        return NULL;
    }
    if (last && (named_earlier() || history_refuted(lab_running()).found ||
                 (last->returned_at / SIM_US == end && !names_waiter))) {
        return last;
    }

    const struct order *waiting =
        names_waiter || rule_is(rule, STUCK) ? stalled_op(end * SIM_US) : NULL;
    return waiting ? waiting : last_answered(end, rule->symptom);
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

static void describe(struct clerk_op *to, const struct order *op)
{
    static const char *const names[] = {
        [GETS] = "get", [PUTS] = "put", [APPENDS] = "append"};
    struct text text = {to->text, to->text + sizeof(to->text)};
    to->host = lab_running()->count + op->client;
    to->is_composite = op->kind == DOES_OTHER;
    to->called = op->called_at / SIM_US;
    to->returned = op->returned_at == NEVER ? NEVER : op->returned_at / SIM_US;
    put_call(&text, op->kind == DOES_OTHER ? op->function : names[op->kind],
             op);
}

static void find_controllers(struct survey *survey)
{
    for (size_t i = 0; i < count; i++) {
        if (ops[i]->kind == DOES_OTHER && ops[i]->client < SURVEY_CLERKS &&
            text_begins_with(ops[i]->function, "shardkv1_")) {
            survey->is_controller[ops[i]->client] = true;
        }
    }
}

void operations_ask(struct survey *survey, uint64_t end, const char *rule)
{
    const struct rule *broken =
        rule_of(rule[0] != '\0' ? VERDICT_FAIL : VERDICT_TIMEOUT, rule);
    const struct order *failed = failed_op(end, broken), *write = NULL;
    find_controllers(survey);
    if (!failed) {
        survey->question = ASKS_NOTHING;
        return;
    }

    survey->question = failed->returned_at == NEVER ? ASKS_STALL : ASKS_RESULT;
    if (survey->question == ASKS_RESULT && failed->kind == GETS) {
        struct wrong_write wrong = operations_wrong_write(failed);
        write = wrong.lost_put ? wrong.lost_put : wrong.append;
        if (write) {
            bool is_lost = wrong.lost_put || wrong.flaw == FLAW_LOST;
            survey->question = is_lost ? ASKS_LACK : ASKS_REPEAT;
            failed = first_witness(failed, write, survey->question);
        }
        write = write ? write : moved_write(failed, &survey->question);
        write = write ? write : expected_write(failed, &survey->question);
    }
    if (write) {
        describe(&survey->write, write);
        struct needle value = needle_of(write->value);
        struct bytes piece = bytes_of(value.data, value.size);
        if (occurrences(write->value, piece) == 1 &&
            is_distinctive(write, piece, failed->returned_at)) {
            survey->value = value;
        }
    }
    survey->result_digest = hash_or_zero(failed->result);
    describe(&survey->failed, failed);
    if (failed->kind != DOES_OTHER) {
        survey->key = needle_of(failed->key);
    }
}
