/* anomaly_text.c - the sentences of a proof, for files and for tests.
 * Layer: lincheck. */
#include "lincheck/anomaly_text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "lincheck/explain.h"
#include "lincheck/list.h"
#include "lincheck/txn_text.h"
#include "lincheck/types.h"

enum { LINE_BYTES = 200 };

struct word {
    char text[96];
};

static struct word txn_word(lin_labeller *label, size_t op)
{
    struct word word;
    snprintf(word.text, sizeof(word.text), "T%" PRId64,
             label ? label(op).id : (int64_t)op);
    return word;
}

/* A number alone would be taken for a value: "T1 read 7". */
static struct word register_word(const struct lin_history *history,
                                 uint32_t name)
{
    struct word word;
    struct text text = {word.text, word.text + sizeof(word.text)};
    struct bytes element = values_bytes(history->values, name), spelling;
    enum value_type type =
        types_recover(history, ROLE_OF_KEY, element, &spelling);
    text_put(&text, "%s", type == TYPE_NUMBER ? "key " : "");
    txn_put_name(&text, history, element);
    bytes_free(&spelling);
    return word;
}

/* ---- Sentences -----------------------------------------------------------*/

static void put_read(struct text *to, const struct lin_history *history,
                     const struct lin_anomaly *anomaly, lin_labeller *label)
{
    static const char *const of_value[] = {
        [LIN_INTERNAL_READ] = "contradicts its own earlier write",
        [LIN_UNWRITTEN_READ] = "no sequence of whole transactions writes",
        [LIN_ABORTED_READ] = "needs the write of an aborted transaction",
    };
    static const char *const of_write[] = {
        [LIN_ABORTED_READ] = ", which was aborted",
        [LIN_FUTURE_READ] = " before that write was made",
        [LIN_DUPLICATE_READ] = " twice",
    };
    struct word reader = txn_word(label, anomaly->witness);
    struct word name = register_word(history, anomaly->name);
    LAB_ASSERT(anomaly->kind > LIN_CYCLE);
    if (anomaly->suspect != anomaly->witness ||
        anomaly->kind == LIN_FUTURE_READ) {
        text_put(to, "in %s, %s read the write of %s%s", name.text, reader.text,
                 txn_word(label, anomaly->suspect).text,
                 of_write[anomaly->kind]);
    } else {
        text_put(to, "%s read a value of %s that %s", reader.text, name.text,
                 of_value[anomaly->kind]);
    }
}

static void put_dependency(struct text *to, const struct lin_history *history,
                           const struct lin_dependency *edge,
                           lin_labeller *label)
{
    struct word a = txn_word(label, edge->from), b = txn_word(label, edge->to);
    if (edge->kind == LIN_REAL_TIME) {
        text_put(to, "%s had returned before %s began", a.text, b.text);
        return;
    }
    struct word reader = txn_word(label, edge->reader);
    struct word name = register_word(history, edge->name);
    switch (edge->kind) {
    case LIN_WRITE_READ:
        text_put(to, "%s read %s's write to %s", b.text, a.text, name.text);
        break;
    case LIN_WRITE_WRITE:
        text_put(to, "%s wrote %s before %s (as %s saw)", a.text, name.text,
                 b.text, reader.text);
        break;
    case LIN_READ_WRITE:
        text_put(to, "%s read %s without %s's write", a.text, name.text,
                 b.text);
        break;
    default:
        LAB_ASSERT(edge->kind == LIN_OVERWRITTEN);
        text_put(to, "%s came after %s and found %s's value in %s", reader.text,
                 a.text, b.text, name.text);
    }
}

/* ---- For a file ----------------------------------------------------------*/

void anomaly_put_read(struct text *to, const struct lin_history *history,
                      const struct lin_anomaly *anomaly)
{
    put_read(to, history, anomaly, NULL);
}

static bool rests_on_base(const struct lin_dependency *edge)
{
    return edge->kind == LIN_READ_WRITE && edge->base != LIN_NOBODY;
}

void anomaly_put_dependency(struct text *to, const struct lin_history *history,
                            const struct lin_dependency *dependency)
{
    put_dependency(to, history, dependency, NULL);
    if (rests_on_base(dependency)) {
        text_put(to, " (it saw the older one of T%zu)", dependency->base);
    }
}

size_t *anomaly_transactions(const struct lin_history *history,
                             const struct lin_anomaly *anomaly, size_t *count)
{
    OWNED bool *is_named = lab_xcalloc(history->count, sizeof(*is_named));
    size_t *ops = lab_xcalloc(2 * anomaly->length + 2, sizeof(*ops));
    is_named[anomaly->suspect] = is_named[anomaly->witness] = true;
    for (size_t i = 0; i < anomaly->length; i++) {
        const struct lin_dependency *edge = &anomaly->cycle[i];
        is_named[edge->from] = true;
        if (edge->kind != LIN_REAL_TIME) {
            is_named[rests_on_base(edge) ? edge->base : edge->reader] = true;
        }
    }
    *count = 0;
    for (size_t op = 0; op < history->count; op++) {
        if (is_named[op]) {
            ops[(*count)++] = op;
        }
    }
    return ops;
}

void anomaly_print(FILE *to, const struct lin_history *history,
                   const struct lin_anomaly *anomaly)
{
    char line[ANOMALY_SENTENCE_BYTES];
    if (anomaly->kind != LIN_CYCLE) {
        anomaly_put_read(&(struct text){line, line + sizeof(line)}, history,
                         anomaly);
        txn_print_wrapped(to, 2, line);
        return;
    }
    fputs("  not strictly serializable, because these dependencies form a "
          "cycle:\n",
          to);
    for (size_t i = 0; i < anomaly->length; i++) {
        const struct lin_dependency *edge = &anomaly->cycle[i];
        struct text text = {line, line + sizeof(line)};
        text_put(&text, "T%zu before T%zu: ", edge->from, edge->to);
        anomaly_put_dependency(&text, history, edge);
        txn_print_wrapped(to, 4, line);
    }
}

/* ---- For a test ----------------------------------------------------------*/

static bool is_about(const struct lin_anomaly *anomaly, uint32_t name)
{
    for (size_t i = 0; i < anomaly->length; i++) {
        if (anomaly->cycle[i].name == name) {
            return true;
        }
    }
    return anomaly->name == name;
}

static void put_step(struct text *to, const struct lin_history *history,
                     struct list_step step)
{
    struct bytes value = list_unescaped(step.value);
    struct word word;
    lin_bytes_text(value, word.text, sizeof(word.text));
    text_put(to,
             step.kind == 'r'   ? "reads %s from "
             : step.kind == 'w' ? "writes %s to "
                                : "appends %s to ",
             word.text);
    txn_put_name(to, history, step.name);
    bytes_free(&value);
}

/* With the steps on the anomaly's registers, or with all if it is NULL. */
static void put_line(struct text *to, const struct lin_history *history,
                     size_t number, const struct lin_anomaly *anomaly,
                     lin_labeller *label)
{
    const struct lin_op *op = &history->ops[number];
    char buffer[LINE_BYTES];
    struct text line = {buffer, buffer + sizeof(buffer) - strlen("...")};
    text_put(&line, "\n%s (%s %d, %.3f s, ", txn_word(label, number).text,
             history->client_word, (int)op->client, (double)op->call / 1e9);
    if (op->ret == LIN_OPEN && !op->withdrawn) {
        text_put(&line, "unanswered)");
    } else {
        text_put(&line, "%s at %.3f s)",
                 op->withdrawn ? "aborted" : "committed",
                 (double)label(number).ended / 1e9);
    }
    const char *separator = " ";
    struct bytes rest = values_bytes(history->values, op->value);
    for (struct list_step step; list_next_step(&rest, &step);) {
        if ((step.kind != 'r' || op->ret != LIN_OPEN) &&
            (!anomaly ||
             is_about(anomaly, values_intern(history->values, step.name)))) {
            text_put(&line, "%s", separator);
            put_step(&line, history, step);
            separator = ", ";
        }
    }
    if (line.at + 1 == line.end) {
        line.end = buffer + sizeof(buffer);
        text_put(&line, "...");
    }
    if (line.at - buffer < to->end - to->at) {
        text_put(to, "%s", buffer);
    }
}

void lin_transaction_put(struct text *to, const struct lin_history *history,
                         size_t op, lin_labeller *label)
{
    put_line(to, history, op, NULL, label);
}

void lin_anomaly_put(struct text *to, const struct lin_history *history,
                     const struct lin_anomaly *anomaly, lin_labeller *label)
{
    if (anomaly->kind != LIN_CYCLE) {
        put_read(to, history, anomaly, label);
        if (anomaly->suspect != anomaly->witness) {
            put_line(to, history, anomaly->suspect, anomaly, label);
        }
        put_line(to, history, anomaly->witness, anomaly, label);
        return;
    }
    for (size_t i = 0; i < anomaly->length; i++) {
        text_put(to, i == 0 ? "" : i + 1 < anomaly->length ? ", " : ", but ");
        put_dependency(to, history, &anomaly->cycle[i], label);
    }
    for (size_t i = 0; i < anomaly->length; i++) {
        put_line(to, history, anomaly->cycle[i].to, anomaly, label);
    }
}
