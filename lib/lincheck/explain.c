/* explain.c - why a history is not linearizable, as text.
 * Layer: lincheck. */
#include "lincheck/explain.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/text.h"
#include "lincheck/anomaly_text.h"
#include "lincheck/diagnosis.h"
#include "lincheck/list.h"
#include "lincheck/model.h"
#include "lincheck/txn_text.h"
#include "lincheck/value_text.h"

enum { SHOWN = 5, OP_BYTES = 256, WHEN_BYTES = 64 };

/* ---- Pieces of text ------------------------------------------------------*/

static void put_marked(struct text *text, struct bytes marked)
{
    struct bytes spelling;
    enum value_type type = types_unmark(marked, &spelling);
    value_put(text, type, spelling);
    bytes_free(&spelling);
}

/* Print the last elements of a list: [... 1 "2"]. */
static void put_elements(struct text *text, struct bytes list, bool has_marks)
{
    enum { LAST = 9 };
    struct bytes rest = list, element;
    size_t left = 0;
    while (list_next(&rest, &element)) {
        left++;
    }
    text_put(text, left > LAST ? "[... " : "[");
    for (; list_next(&list, &element); left--) {
        if (left <= LAST) {
            struct bytes plain = list_unescaped(element);
            if (!has_marks) {
                value_put(text, TYPE_STRING, plain);
            } else if (plain.size > 0) {
                put_marked(text, plain);
            } else {
                text_put(text, "nil");
            }
            text_put(text, left > 1 ? " " : "");
            bytes_free(&plain);
        }
    }
    text_put(text, "]");
}

static void put_shaped(struct text *text, const struct lin_history *history,
                       uint32_t value, enum lin_shape shape)
{
    if (value == VALUE_NIL) {
        text_put(text, "nil");
        return;
    }
    struct bytes bytes = values_bytes(history->values, value);
    if (shape >= LIN_LIST) {
        put_elements(text, bytes, history->has_marks);
    } else if (!history->has_marks) {
        value_put(text, TYPE_STRING, bytes);
    } else if (shape == LIN_COUNT) {
        value_put(text, TYPE_NUMBER, bytes);
    } else if (bytes.size == 0 && lin_tells_empty_from_nil(history->model)) {
        text_put(text, "nil");
    } else {
        put_marked(text, bytes);
    }
}

static void put_value(struct text *text, const struct lin_history *history,
                      uint32_t value)
{
    put_shaped(text, history, value, LIN_PLAIN);
}

static void put_response_name(struct text *text,
                              const struct lin_history *history,
                              const struct lin_op *op, const char *before,
                              const char *after)
{
    struct bytes name = values_bytes(history->values, op->response_name);
    text_put(text, "%s%.*s%s", before, (int)name.size, name.data, after);
}

static void put_response(struct text *text, const struct lin_history *history,
                         const struct lin_op *op)
{
    bool versioned = history->model == &lin_versioned;
    if (op->ret == LIN_OPEN) {
        text_put(text, op->withdrawn && op->function == LIN_TXN
                           ? " (aborted)"
                           : " (never returned)");
    } else if (signature_of(history->model, op)->returns &&
               op->function != LIN_TXN) {
        text_put(text, " -> ");
        put_shaped(text, history, op->value,
                   signature_of(history->model, op)->returns);
        if (versioned) {
            text_put(text, " at version %" PRIu64, op->version);
        }
        if (op->response_name != VALUE_NIL) {
            put_response_name(text, history, op, " (", ")");
        }
    } else if (op->response_name != VALUE_NIL) {
        put_response_name(text, history, op, " -> ", "");
    } else if (op->outcome == LIN_MISMATCH) {
        text_put(text, " -> mismatch");
    } else if (op->outcome == LIN_MAYBE) {
        text_put(text, " -> maybe");
    }
}

void lin_set_client_word(struct lin_history *history, const char *word)
{
    history->client_word = word;
}

void lin_name_response(struct lin_history *history, size_t op, const char *name)
{
    LAB_ASSERT(op < history->count);
    history->ops[op].response_name =
        values_intern(history->values, bytes_of_text(name));
}

/* between: follows the client; NULL leaves out one that has only a number. */
static void put_client(struct text *text, const struct lin_history *history,
                       const struct lin_op *op, const char *between)
{
    if (op->client_name != VALUE_NIL) {
        enum { COLUMNS = 40 };
        struct bytes name = values_bytes(history->values, op->client_name);
        text_put(text, "client ");
        value_put_bare(text, name, COLUMNS);
        text_put(text, "%s", between ? between : "  ");
    } else if (between) {
        text_put(text, "%s %u%s", history->client_word, op->client, between);
    }
}

static void put_request(struct text *text, const struct lin_history *history,
                        const struct lin_op *op, const char *between)
{
    const struct lin_signature *signature = signature_of(history->model, op);
    put_client(text, history, op, between);
    if (op->function == LIN_TXN) {
        text_put(text, "T%td ", op - history->ops);
        txn_put_steps(text, history, op);
        return;
    }
    text_put(text, "%s", signature->name);
    if (signature->takes == LIN_CHANGE) {
        text_put(text, " ");
        put_value(text, history, op->expected);
        text_put(text, " to");
    }
    if (signature->takes) {
        text_put(text, " ");
        put_shaped(text, history, op->value, signature->takes);
        if (history->model == &lin_versioned) {
            text_put(text, " at version %" PRIu64, op->version);
        }
    }
}

static void put_op(struct text *text, const struct lin_history *history,
                   const struct lin_op *op)
{
    put_request(text, history, op, "  ");
    put_response(text, history, op);
}

void lin_op_text(const struct lin_history *history, size_t number, char *buffer,
                 size_t bytes)
{
    LAB_ASSERT(number < history->count);
    struct text text = {buffer, buffer + bytes};
    put_op(&text, history, &history->ops[number]);
}

void lin_op_key_text(const struct lin_history *history, size_t number,
                     char *buffer, size_t bytes)
{
    LAB_ASSERT(number < history->count);
    struct text text = {buffer, buffer + bytes};
    put_value(&text, history, history->ops[number].key);
}

void lin_bytes_text(struct bytes value, char *buffer, size_t bytes)
{
    value_put(&(struct text){buffer, buffer + bytes}, TYPE_STRING, value);
}

void lin_op_brief(const struct lin_history *history, size_t number,
                  char *buffer, size_t bytes)
{
    LAB_ASSERT(number < history->count);
    struct text text = {buffer, buffer + bytes};
    put_request(&text, history, &history->ops[number], NULL);
    put_response(&text, history, &history->ops[number]);
}

bool lin_op_times(const struct lin_history *history, size_t number,
                  int64_t *call, int64_t *ret)
{
    LAB_ASSERT(number < history->count);
    *call = history->ops[number].call;
    *ret = history->ops[number].ret;
    return *ret != LIN_OPEN;
}

bool lin_op_origin(const struct lin_history *history, size_t number,
                   uint32_t *client, struct bytes *key)
{
    LAB_ASSERT(number < history->count);
    *client = history->ops[number].client;
    *key = values_bytes(history->values, history->ops[number].key);
    return !history->ops[number].withdrawn;
}

bool lin_op_has_key(const struct lin_history *history, size_t number,
                    struct bytes key)
{
    LAB_ASSERT(number < history->count);
    uint32_t own = history->ops[number].key;
    return bytes_equal(values_bytes(history->values, own), key);
}

static size_t occurrences(struct bytes text, struct bytes piece)
{
    size_t count = 0;
    for (size_t at = 0; at < text.size; count++) {
        const uint8_t *found =
            memmem(text.data + at, text.size - at, piece.data, piece.size);
        if (!found) {
            break;
        }
        at = (size_t)(found - text.data) + piece.size;
    }
    return count;
}

/* How often the piece occurs in all that was written to the key of a read. */
static size_t times_written(const struct lin_history *history,
                            const struct lin_op *read, struct bytes piece)
{
    size_t count = 0;
    for (size_t i = 0; i < history->count; i++) {
        const struct lin_op *op = &history->ops[i];
        if (op->function != LIN_READ && op->key == read->key &&
            op->value > VALUE_EMPTY && op->call <= read->ret) {
            count +=
                occurrences(values_bytes(history->values, op->value), piece);
        }
    }
    return count;
}

bool lin_op_repeats_append(const struct lin_history *history, size_t number)
{
    LAB_ASSERT(number < history->count);
    const struct lin_op *read = &history->ops[number];
    if (read->function != LIN_READ || read->value <= VALUE_EMPTY) {
        return false;
    }
    struct bytes text = values_bytes(history->values, read->value);
    for (size_t i = 0; i < history->count; i++) {
        const struct lin_op *op = &history->ops[i];
        if (op->function != LIN_APPEND || op->key != read->key ||
            op->value <= VALUE_EMPTY) {
            continue;
        }
        struct bytes piece = values_bytes(history->values, op->value);
        size_t count = occurrences(text, piece);
        if (count > 1 && count > times_written(history, read, piece)) {
            return true;
        }
    }
    return false;
}

/* ---- One key -------------------------------------------------------------*/

struct page {
    const struct lin_history *history;
    const struct lin_key_result *key;
    lin_time_text time_text;
    FILE *to;
    struct diagnosis diagnosis;
};

/* By the caller's function, as line, or as number. */
static void put_time(const struct page *page, struct text *text, int64_t at,
                     uint32_t line)
{
    if (page->time_text) {
        char time[WHEN_BYTES];
        page->time_text(at, time, sizeof(time));
        text_put(text, "%s", time);
    } else if (line > 0) {
        text_put(text, "%u", line);
    } else {
        text_put(text, "%" PRId64, at);
    }
}

/* "line 31..38" */
static void put_when(const struct page *page, struct text *text,
                     const struct lin_op *op)
{
    text_put(text, page->time_text || op->line == 0 ? "" : "line ");
    put_time(page, text, op->call, op->line);
    bool one_line = op->line != 0 && op->line == op->ret_line;
    /* In raftlab's own format call and return are in one line. The end of a
     * withdrawn operation is not recorded, but it is not open either. */
    if ((page->time_text || !one_line) && !op->withdrawn) {
        text_put(text, "..");
    }
    if (op->ret != LIN_OPEN && (page->time_text || !one_line)) {
        put_time(page, text, op->ret, op->ret_line);
    }
}

/* "T7  line 31..38  client 1", and the steps below. */
static void print_transaction(const struct page *page, const struct lin_op *op)
{
    char buffer[OP_BYTES];
    struct text text = {buffer, buffer + sizeof(buffer)};
    put_when(page, &text, op);
    if (page->diagnosis.has_other_keys) {
        text_put(&text, "  key ");
        put_value(&text, page->history, op->key);
    }
    text_put(&text, "  ");
    put_client(&text, page->history, op, "");
    put_response(&text, page->history, op);
    fprintf(page->to, "    T%td  %s\n", op - page->history->ops, buffer);
    txn_print_steps(page->to, 6, page->history, op);
}

/* "line 31..38  client 1  append ..." */
static void print_op(const struct page *page, const struct lin_op *op)
{
    if (op->function == LIN_TXN) {
        print_transaction(page, op);
        return;
    }
    char buffer[OP_BYTES], when[2 * WHEN_BYTES + 8], name[OP_BYTES] = "";
    struct text text = {when, when + sizeof(when)};
    put_when(page, &text, op);
    text = (struct text){buffer, buffer + sizeof(buffer)};
    put_op(&text, page->history, op);
    if (page->diagnosis.has_other_keys) {
        text = (struct text){name, name + sizeof(name)};
        text_put(&text, "key ");
        put_value(&text, page->history, op->key);
        text_put(&text, "  ");
    }
    fprintf(page->to, "    %-14s  %s%s\n", when, name, buffer);
}

static const struct lin_op *op_at(const struct page *page, size_t number)
{
    LAB_ASSERT(number < page->history->count);
    return &page->history->ops[number];
}

/* Print the last operations of the longest linearizable prefix. */
static void print_prefix(const struct page *page)
{
    const struct lin_key_result *key = page->key;
    size_t first = key->prefix_count > SHOWN ? key->prefix_count - SHOWN : 0;
    fprintf(page->to, "  longest linearizable prefix%s (%zu operation%s)",
            key->is_certain ? "" : " found in time", key->prefix_count,
            key->prefix_count == 1 ? "" : "s");
    fprintf(page->to, "%s%s\n", first > 0 ? ", its end" : "",
            key->prefix_count > 0 ? ":" : "");
    for (size_t i = first; i < key->prefix_count; i++) {
        print_op(page, op_at(page, key->prefix[i]));
    }
}

static void put_state(struct text *text, const struct diagnosis *diagnosis)
{
    const struct lin_history *history = diagnosis->history;
    uint32_t state = diagnosis->state;
    if (history->model == &lin_registers) {
        txn_put_state(text, history, state, diagnosis->blocked);
    } else if (history->model->split) {
        uint64_t version;
        uint32_t value;
        history->model->split(history->values, state, &version, &value);
        put_value(text, history, value);
        text_put(text, " at version %" PRIu64, version);
    } else {
        put_shaped(text, history, state, lin_state_shape(history->model));
    }
}

static void print_state(const struct page *page)
{
    char buffer[2 * OP_BYTES];
    struct text text = {buffer, buffer + sizeof(buffer)};
    text_put(&text, page->key->prefix_count > 0 ? "state after it: "
                                                : "initial state: ");
    put_state(&text, &page->diagnosis);
    if (page->history->model == &lin_registers) {
        txn_print_wrapped(page->to, 2, buffer);
    } else {
        fprintf(page->to, "  %s\n", buffer);
    }
}

void lin_state_text(const struct lin_history *history,
                    const struct lin_key_result *key, char *text, size_t bytes)
{
    struct diagnosis diagnosis;
    diagnosis_init(&diagnosis, history, key);
    text[0] = '\0';
    put_state(&(struct text){text, text + bytes}, &diagnosis);
    diagnosis_release(&diagnosis);
}

/* ---- Sources of the response ---------------------------------------------*/

static void print_reason(const struct page *page, struct reason reason)
{
    static const char *const texts[] = {
        [REASON_LATER] = "but called after that operation had returned",
        [REASON_OVERWRITTEN] =
            "but overwritten, before that operation was called, by",
        [REASON_FOLLOWED] = "but followed in the prefix by",
        [REASON_LAST] = "but in the prefix the state after it is another",
        [REASON_NOT_PLACED] = "but not in the prefix",
    };
    LAB_ASSERT((reason.by != NULL) == (reason.kind == REASON_OVERWRITTEN ||
                                       reason.kind == REASON_FOLLOWED));
    fprintf(page->to, "      %s", texts[reason.kind]);
    if (reason.by) {
        char buffer[OP_BYTES], when[2 * WHEN_BYTES + 8];
        struct text text = {buffer, buffer + sizeof(buffer)};
        put_request(&text, page->history, reason.by, "'s ");
        text = (struct text){when, when + sizeof(when)};
        put_when(page, &text, reason.by);
        fprintf(page->to, " %s (%s)", buffer, when);
    }
    fputc('\n', page->to);
}

/* Print the operations that match, with reasons if asked. Return how many there
 * are. Only the last ones are printed: earlier ones were mostly overwritten
 * long before. */
static size_t print_last(const struct page *page,
                         bool (*matches)(const struct diagnosis *diagnosis,
                                         const struct lin_op *op),
                         const char *heading, bool with_reasons)
{
    const struct lin_history *history = page->history;
    size_t shown[SHOWN], count = 0;
    for (size_t i = 0; i < history->count; i++) {
        if (matches(&page->diagnosis, &history->ops[i])) {
            shown[count++ % SHOWN] = i;
        }
    }
    if (count > 0) {
        fprintf(page->to, "  %s\n", heading);
    }
    if (count > SHOWN) {
        fprintf(page->to, "    %zu earlier ones, and\n", count - SHOWN);
    }
    LAB_ASSERT(count <= history->count);
    for (size_t i = count > SHOWN ? count - SHOWN : 0; i < count; i++) {
        const struct lin_op *op = op_at(page, shown[i % SHOWN]);
        print_op(page, op);
        if (with_reasons) {
            print_reason(page, diagnosis_reason(&page->diagnosis, op));
        }
    }
    return count;
}

/* Print where the response could come from, and why it does not. */
static void print_sources(const struct page *page)
{
    const struct diagnosis *diagnosis = &page->diagnosis;
    bool is_read = diagnosis->blocked->function == LIN_READ;
    if (!diagnosis->needs_state) {
        return;
    }
    const char *heading = "the state that it expects could come from:";
    if (is_read) {
        heading = page->history->model->may_reach
                      ? "its value could come, in whole or in part, from:"
                      : "its value could come from:";
    }
    size_t count = print_last(page, diagnosis_is_source, heading, true);
    if (diagnosis_initial_is_source(diagnosis)) {
        fprintf(page->to, "  %sthe initial state %s\n",
                count > 0 ? "or from " : "",
                is_read ? "has that value" : "is what it expects");
        print_reason(page, diagnosis_initial_reason(diagnosis));
    } else if (count == 0) {
        fprintf(page->to, "  no operation of the history can produce %s\n",
                is_read ? "that value" : "the state that it expects");
    }
}

/* False: there is no short proof. */
static bool print_anomaly(const struct page *page)
{
    struct lin_anomaly anomaly;
    if (!lin_anomaly_find(page->history, page->key, &anomaly)) {
        return false;
    }
    size_t count, *ops = anomaly_transactions(page->history, &anomaly, &count);
    anomaly_print(page->to, page->history, &anomaly);
    fprintf(page->to, "  the transaction%s:\n", count == 1 ? "" : "s");
    for (size_t i = 0; i < count; i++) {
        print_transaction(page, op_at(page, ops[i]));
    }
    free(ops);
    lin_anomaly_release(&anomaly);
    return true;
}

static void print_key(const struct page *page)
{
    char buffer[OP_BYTES];
    struct text text = {buffer, buffer + sizeof(buffer)};
    const struct lin_op *blocked = page->diagnosis.blocked;
    if (blocked->key != VALUE_EMPTY) {
        text_put(&text, "key ");
        put_value(&text, page->history, blocked->key);
        text_put(&text, ": ");
    }
    text_put(&text, "not linearizable");
    fprintf(page->to, "%s\n", buffer);
    if (print_anomaly(page)) {
        return;
    }
    fprintf(page->to, "  no %s\n",
            page->key->is_certain
                ? "linearization point exists for"
                : "linearizable prefix includes the return of");
    print_op(page, blocked);
    print_last(page, diagnosis_is_lost, "it misses acknowledged adds:", false);
    print_prefix(page);
    print_state(page);
    print_sources(page);
    print_last(page, diagnosis_is_pending, "pending when it returned:", false);
}

/* There is nothing to explain, but other keys may have explanations. */
static void print_unknown(const struct lin_history *history,
                          const struct lin_key_result *key, FILE *to)
{
    char buffer[OP_BYTES];
    struct text text = {buffer, buffer + sizeof(buffer)};
    text_put(&text, "key ");
    put_value(&text, history, values_intern(history->values, key->key));
    text_put(&text, ": unknown");
    fprintf(to, "%s\n", buffer);
}

void lin_explain(const struct lin_history *history,
                 const struct lin_result *result, lin_time_text time_text,
                 FILE *to)
{
    size_t skipped = 0;
    for (size_t i = 0; i < result->key_count; i++) {
        skipped += result->keys[i].is_skipped;
        if (result->keys[i].verdict == LIN_UNKNOWN &&
            !result->keys[i].is_skipped && result->keys[i].key.size > 0) {
            print_unknown(history, &result->keys[i], to);
        }
        if (result->keys[i].verdict == LIN_NOT_LINEARIZABLE) {
            struct page page = {
                .history = history,
                .key = &result->keys[i],
                .time_text = time_text,
                .to = to,
            };
            diagnosis_init(&page.diagnosis, history, page.key);
            print_key(&page);
            diagnosis_release(&page.diagnosis);
        }
    }
    if (skipped > 0) {
        fprintf(to, "%zu other key%s left undecided after this violation\n",
                skipped, skipped == 1 ? " was" : "s were");
    }
}
