/* txn_text.c - transactions in the notation of their file.
 * Layer: lincheck. The model sees only bytes. The readers note the rest in
 * lin_history.notation and lin_op.forms. */
#include "lincheck/txn_text.h"

#include <string.h>

#include "lincheck/list.h"
#include "lincheck/model_registers.h"
#include "lincheck/value_text.h"

enum {
    COLUMNS = 80,
    FEW_ELEMENTS = 6,
    MANY_ELEMENTS = 64,
    ATOM_BYTES = 96,
    STEP_BYTES = (MANY_ELEMENTS + 2) * ATOM_BYTES,
};

static const char *separator(const struct lin_history *history)
{
    return history->notation.is_edn ? " " : ", ";
}

static void put_atom(struct text *to, const struct lin_history *history,
                     enum value_role role, struct bytes element)
{
    struct bytes plain = list_unescaped(element), spelling;
    enum value_type type = types_recover(history, role, plain, &spelling);
    if (type == TYPE_NIL) {
        text_put(to, history->notation.is_edn ? "nil" : "null");
    } else {
        value_put(to, type, spelling);
    }
    bytes_free(&plain);
    bytes_free(&spelling);
}

void txn_put_name(struct text *to, const struct lin_history *history,
                  struct bytes name)
{
    put_atom(to, history, ROLE_OF_KEY, name);
}

static void put_value(struct text *to, const struct lin_history *history,
                      struct bytes value, unsigned form, size_t most)
{
    if (!(form & FORM_NESTED)) {
        put_atom(to, history, ROLE_OF_VALUE, value);
        return;
    }
    struct bytes list = list_unescaped(value), element;
    size_t left = 0;
    list_swap_separators(list);
    for (struct bytes rest = list; list_next(&rest, &element);) {
        left++;
    }
    text_put(to, "%s%s", form & FORM_BRACKETS ? "[" : "",
             left > most ? "... " : "");
    for (struct bytes rest = list; list_next(&rest, &element); left--) {
        if (left <= most) {
            put_atom(to, history, ROLE_OF_VALUE, element);
            text_put(to, "%s", left > 1 ? separator(history) : "");
        }
    }
    text_put(to, "%s", form & FORM_BRACKETS ? "]" : "");
    bytes_free(&list);
}

static unsigned form_of(const struct lin_history *history,
                        const struct lin_op *op, size_t step)
{
    return op->forms == VALUE_NIL
               ? 0
               : values_bytes(history->values, op->forms).data[step];
}

static void put_step(struct text *to, const struct lin_history *history,
                     struct list_step step, unsigned form, size_t most)
{
    const char *word = step.kind == 'r'   ? "read"
                       : step.kind == 'w' ? "write"
                                          : "append";
    text_put(to, history->notation.is_edn ? "[:%.*s " : "[\"%.*s\", ",
             form & FORM_WHOLE_WORD ? (int)strlen(word) : 1, word);
    txn_put_name(to, history, step.name);
    if (!(form & FORM_NO_VALUE)) {
        text_put(to, "%s", separator(history));
        put_value(to, history, step.value, form, most);
    }
    text_put(to, "]");
}

void txn_put_steps(struct text *to, const struct lin_history *history,
                   const struct lin_op *op)
{
    struct bytes rest = values_bytes(history->values, op->value);
    struct list_step step;
    text_put(to, "[");
    for (size_t i = 0; list_next_step(&rest, &step); i++) {
        text_put(to, "%s", i > 0 ? separator(history) : "");
        put_step(to, history, step, form_of(history, op, i), FEW_ELEMENTS);
    }
    text_put(to, "]");
}

void txn_put_state(struct text *to, const struct lin_history *history,
                   uint32_t state, const struct lin_op *op)
{
    struct bytes rest = values_bytes(history->values, op->value);
    const char *comma = "";
    for (struct list_step step; list_next_step(&rest, &step);) {
        if (step.kind != 'r') {
            continue;
        }
        struct bytes value =
            registers_value(values_bytes(history->values, state), step.name);
        bool is_list = history->notation.has_lists && value.size > 0 &&
                       value.data[value.size - 1] == ',';
        text_put(to, "%s", comma);
        txn_put_name(to, history, step.name);
        text_put(to, " is ");
        put_value(to, history, value, is_list ? FORM_NESTED | FORM_BRACKETS : 0,
                  FEW_ELEMENTS);
        comma = ", ";
    }
}

/* ---- Lines ---------------------------------------------------------------*/

static int word_length(const char *word)
{
    int length = 0;
    for (bool in_string = false;
         word[length] && (in_string || word[length] != ' '); length++) {
        in_string ^= word[length] == '"';
        length += word[length] == '\\' && word[length + 1];
    }
    return length;
}

/* Print a space, or begin a new line if `length` more would not fit. Return the
 * column after that. */
static int make_room(FILE *to, int column, int indent, int length)
{
    bool fits = column + 1 + length < COLUMNS;
    fprintf(to, "%s%*s", fits ? "" : "\n", fits ? 1 : indent, "");
    return fits ? column + 1 : indent;
}

static int print_words(FILE *to, int column, int indent, const char *words)
{
    for (const char *at = words; *at;) {
        int length = word_length(at);
        if (at > words) {
            column = make_room(to, column, indent, length);
        }
        fprintf(to, "%.*s", length, at);
        column += length;
        at += length + (at[length] == ' ');
    }
    return column;
}

void txn_print_wrapped(FILE *to, int indent, const char *line)
{
    fprintf(to, "%*s", indent, "");
    print_words(to, indent, indent + 2, line);
    fputc('\n', to);
}

void txn_print_steps(FILE *to, int indent, const struct lin_history *history,
                     const struct lin_op *op)
{
    struct bytes rest = values_bytes(history->values, op->value);
    struct list_step step;
    int column = indent + 1;
    fprintf(to, "%*s[", indent, "");
    for (size_t i = 0; list_next_step(&rest, &step); i++) {
        char words[STEP_BYTES];
        struct text text = {words, words + sizeof(words)};
        put_step(&text, history, step, form_of(history, op, i), MANY_ELEMENTS);
        text_put(&text, rest.size > 0 && !history->notation.is_edn ? "," : "");
        if (i > 0) {
            column = make_room(to, column, indent + 1, (int)(text.at - words));
        }
        column = print_words(to, column, indent + 3, words);
    }
    fputs("]\n", to);
}
