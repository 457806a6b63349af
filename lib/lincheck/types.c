/* types.c - tells the number 4 from the string "4", and :a from "a".
 * Layer: lincheck. See types.h. */
#include "lincheck/types.h"

#include <stdlib.h>
#include <string.h>

#include "lincheck/model.h"
#include "lincheck/numbering.h"

enum { MARK = '#' };

/* Bits of types.seen, after one for each type. */
enum { SEEN_DIGITS = 1 << 4, SEEN_EMPTY = 1 << 5 };

static bool is_integer(struct bytes text)
{
    size_t first = text.size > 1 && text.data[0] == '-', i = first;
    while (i < text.size && text.data[i] >= '0' && text.data[i] <= '9') {
        i++;
    }
    return i == text.size && i > first;
}

static struct bytes marked(enum value_type type, struct bytes spelling,
                           struct scratch *scratch)
{
    struct bytes to = {scratch_reserve(scratch, 2 * spelling.size + 2), 0};
    if (type != TYPE_STRING) {
        to.data[to.size++] = MARK;
    }
    if (type == TYPE_KEYWORD) {
        to.data[to.size++] = ':';
    }
    for (size_t i = 0; i < spelling.size; i++) {
        if (spelling.data[i] == MARK) {
            to.data[to.size++] = MARK;
        }
        to.data[to.size++] = spelling.data[i];
    }
    return to;
}

struct bytes types_take(const struct reader *reader, enum value_role role,
                        enum value_type type, struct bytes spelling,
                        struct scratch *scratch)
{
    struct types *types = reader->types;
    const struct lin_model *model = reader->history->model;
    types->seen[role] |= 1u << type;
    if (type == TYPE_NIL) {
        types->empty_is_nil &= role == ROLE_OF_KEY;
        return bytes_of(NULL, 0);
    }
    if (type == TYPE_STRING && is_integer(spelling)) {
        types->seen[role] |= SEEN_DIGITS;
    }
    if (spelling.size == 0 && role == ROLE_OF_VALUE &&
        lin_tells_empty_from_nil(model)) {
        types->seen[role] |= SEEN_EMPTY;
        if (types->marks && !types->empty_is_nil) {
            return bytes_of_text("#\"\"");
        }
    }
    return types->marks ? marked(type, spelling, scratch) : spelling;
}

bool types_clash(const struct types *types, enum value_role role)
{
    unsigned seen = types->ignored ? 0 : types->seen[role];
    bool numbers = seen & 1u << TYPE_NUMBER, strings = seen & 1u << TYPE_STRING;
    return (numbers && seen & SEEN_DIGITS) ||
           (seen & 1u << TYPE_KEYWORD && (numbers || strings)) ||
           (seen & SEEN_EMPTY && !types->empty_is_nil);
}

static bool has_mark(struct bytes bytes)
{
    return bytes.size > 1 && bytes.data[0] == MARK && bytes.data[1] != MARK;
}

void types_finish(struct reader *reader)
{
    struct lin_history *history = reader->history;
    history->has_marks = true;
    if (history->model != &lin_kv) {
        return;
    }
    struct numbering appended, numeric; /* sets of keys */
    numbering_init(&appended, history->count);
    numbering_init(&numeric, history->count);
    for (size_t i = 0; i < history->count; i++) {
        const struct lin_op *op = &history->ops[i];
        if (op->function == LIN_APPEND) {
            numbering_add(&appended, op->key);
        }
        if (op->function != LIN_READ &&
            has_mark(values_bytes(history->values, op->value))) {
            numbering_add(&numeric, op->key);
        }
    }
    for (size_t i = 0; i < history->count; i++) {
        struct lin_op *op = &history->ops[i];
        if (numbering_find(&appended, op->key) == NUMBERING_NONE ||
            numbering_find(&numeric, op->key) == NUMBERING_NONE) {
            continue;
        }
        struct bytes value = values_bytes(history->values, op->value);
        if (has_mark(value)) {
            op->value = values_intern(history->values,
                                      bytes_of(value.data + 1, value.size - 1));
            reader_warn(reader, op->line,
                        "this key has both numbers and appends, so its "
                        "numbers are compared as strings");
        }
    }
    numbering_release(&appended);
    numbering_release(&numeric);
}

enum value_type types_unmark(struct bytes bytes, struct bytes *spelling)
{
    enum value_type type = TYPE_STRING;
    size_t at = 0;
    if (has_mark(bytes) && bytes.data[1] == ':') {
        type = TYPE_KEYWORD;
        at = 2;
    } else if (has_mark(bytes) &&
               is_integer(bytes_of(bytes.data + 1, bytes.size - 1))) {
        type = TYPE_NUMBER;
        at = 1;
    } else if (bytes_equal(bytes, bytes_of_text("#\"\""))) {
        at = bytes.size;
    }
    *spelling = (struct bytes){lab_xcalloc(bytes.size + 1, 1), 0};
    for (; at < bytes.size; at++) {
        spelling->data[spelling->size++] = bytes.data[at];
        at += bytes.data[at] == MARK && at + 1 < bytes.size &&
              bytes.data[at + 1] == MARK;
    }
    return type;
}

enum value_type types_recover(const struct lin_history *history,
                              enum value_role role, struct bytes bytes,
                              struct bytes *spelling)
{
    unsigned seen = history->notation.types[role];
    if (history->has_marks && bytes.size > 0) {
        return types_unmark(bytes, spelling);
    }
    *spelling = bytes_copy(bytes);
    if (bytes.size == 0) {
        return role == ROLE_OF_VALUE || seen & 1u << TYPE_NIL ? TYPE_NIL
                                                              : TYPE_STRING;
    }
    if (seen & 1u << TYPE_NUMBER && is_integer(bytes)) {
        return TYPE_NUMBER;
    }
    return seen & 1u << TYPE_KEYWORD ? TYPE_KEYWORD : TYPE_STRING;
}

struct bytes types_of_argument(const char *argument)
{
    struct bytes text = bytes_of_text(argument);
    struct scratch scratch = {NULL, 0};
    enum value_type type = is_integer(text) ? TYPE_NUMBER : TYPE_STRING;
    if (text.size >= 2 && text.data[0] == '"' &&
        text.data[text.size - 1] == '"') {
        text = bytes_of(text.data + 1, text.size - 2);
    }
    return marked(type, text, &scratch);
}
