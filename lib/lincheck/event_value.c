/* event_value.c - the :value of an event, as a model sees it.
 * Layer: lincheck. */
#include "lincheck/event_value.h"

#include <stdlib.h>

#include "base/assert.h"
#include "lincheck/list.h"

struct bytes event_typed(const struct reader *reader, enum value_role role,
                         const struct edn *value, struct scratch *scratch)
{
    enum value_type type = value->kind == EDN_NIL       ? TYPE_NIL
                           : value->kind == EDN_NUMBER  ? TYPE_NUMBER
                           : value->kind == EDN_KEYWORD ? TYPE_KEYWORD
                                                        : TYPE_STRING;
    return types_take(reader, role, type, value->bytes, scratch);
}

/* ---- Lists and transactions ----------------------------------------------*/

static void add_bytes(struct edn *list, struct bytes element)
{
    list->bytes.data =
        scratch_extend(&list->scratch, list->bytes.size + 2 * element.size + 1);
    list_add(&list->bytes, element);
}

/* Append a value to the text of a list (list.h). false: it cannot be there. */
static bool add_as(const struct reader *reader, enum value_role role,
                   const struct edn *value, struct edn *list)
{
    if (!edn_is_plain(value) && value->kind != EDN_KEYWORD) {
        return false;
    }
    add_bytes(list, event_typed(reader, role, value, &reader->types->element));
    return true;
}

static bool add_plain(const struct reader *reader, const struct edn *value,
                      struct edn *list)
{
    return add_as(reader, ROLE_OF_VALUE, value, list);
}

static bool add_each(const struct reader *reader, const struct edn *sequence,
                     struct edn *list)
{
    if (sequence->kind != EDN_SEQUENCE) {
        return false;
    }
    struct reader inside = edn_inside(reader, sequence);
    struct edn element = {.kind = EDN_NONE};
    bool good = true;
    while (good && edn_next(&inside)) {
        good = edn_read(&inside, &element) && add_plain(reader, &element, list);
    }
    free(element.scratch.data);
    return good;
}

/* A list in a register, or one element of it, is one value: "1,2,". */
static bool add_nested(const struct reader *reader, const struct edn *value,
                       struct edn *list)
{
    struct edn inner = {.kind = EDN_NONE};
    bool good = value->kind == EDN_SEQUENCE ? add_each(reader, value, &inner)
                                            : add_plain(reader, value, &inner);
    list_swap_separators(inner.bytes);
    add_bytes(list, inner.bytes);
    free(inner.scratch.data);
    return good;
}

/* Return 'r', 'w' or 'a' for the words of Elle and Knossos; else 0. */
static char kind_of_step(struct bytes word)
{
    static const char *const words[] = {"r", "read", "w", "write", "append"};
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        if (bytes_equal(word, bytes_of_text(words[i]))) {
            return words[i][0];
        }
    }
    return 0;
}

/* [:r :x 1], or [:r :x] in an invocation. *form: enum step_form. */
static bool add_step(const struct reader *reader, const struct edn *step,
                     struct event *event, uint8_t *form)
{
    if (step->kind != EDN_SEQUENCE) {
        return false;
    }
    struct reader inside = edn_inside(reader, step);
    struct edn part = {.kind = EDN_NONE}, *list = &event->list;
    char kind = edn_read(&inside, &part) ? kind_of_step(part.bytes) : 0;
    *form = part.bytes.size > 1 ? FORM_WHOLE_WORD : 0;
    add_bytes(list, bytes_of(&kind, 1));
    bool good = kind && edn_read(&inside, &part) &&
                add_as(reader, ROLE_OF_KEY, &part, list);
    if (good && kind == 'r' && event->type == EVENT_INVOKE &&
        !edn_next(&inside)) {
        *form |= FORM_NO_VALUE;
        part.kind = EDN_NIL;
    } else {
        good = good && edn_read(&inside, &part) && !edn_next(&inside);
    }
    bool is_list = kind == 'a' || part.kind == EDN_SEQUENCE;
    *form |= (is_list ? FORM_NESTED : 0) |
             (part.kind == EDN_SEQUENCE ? FORM_BRACKETS : 0);
    reader->history->notation.has_lists |= is_list;
    good = good && (is_list ? add_nested : add_plain)(reader, &part, list);
    free(part.scratch.data);
    return good;
}

static bool add_steps(const struct reader *reader, struct event *event,
                      struct taken *taken)
{
    if (event->value.kind != EDN_SEQUENCE) {
        return false;
    }
    struct reader inside = edn_inside(reader, &event->value);
    struct edn step = {.kind = EDN_NONE};
    struct scratch forms = {NULL, 0};
    size_t count = 0;
    bool good = true;
    for (; good && edn_next(&inside); count++) {
        good = edn_read(&inside, &step) &&
               add_step(reader, &step, event,
                        scratch_extend(&forms, count + 1) + count);
    }
    if (good) {
        taken->forms =
            values_intern(reader->history->values, bytes_of(forms.data, count));
    }
    free(step.scratch.data);
    free(forms.data);
    return good;
}

/* ---- All shapes ----------------------------------------------------------*/

bool event_value_refuse(struct reader *reader, const struct event *event,
                        const char *does, enum lin_shape wanted)
{
    static const char *const shapes[] = {
        [LIN_PLAIN] = "a string, a whole number or nil",
        [LIN_CHANGE] = "[expected new]",
        [LIN_COUNT] = "a whole number",
        [LIN_LIST] = "a list of strings and whole numbers",
        [LIN_STEPS] = "a list of [:r, :w or :append, register, value]",
        [LIN_NOTHING] = "no value, as in the first operation",
    };
    const struct edn *value = &event->value;
    if (value->kind == EDN_NONE) {
        return reader_fail(reader, event->line, ":%s without a :value",
                           shown(event->function).text);
    }
    const char *why = value->kind == EDN_RANGE ? " (more than 64 bits)" : "";
    return reader_fail(reader, event->line, ":%s %s %s, not %s%s",
                       shown(event->function).text, does, shapes[wanted],
                       edn_shown(value).text, why);
}

/* Return the content of a plain value; NULL is nil. */
static const struct bytes *content_of(const struct reader *reader,
                                      const struct edn *value, struct edn *to)
{
    LAB_ASSERT(edn_is_plain(value));
    to->bytes = event_typed(reader, ROLE_OF_VALUE, value, &to->scratch);
    return value->kind == EDN_NIL ? NULL : &to->bytes;
}

bool event_value_take(const struct reader *reader, struct event *event,
                      enum lin_shape shape, struct taken *taken)
{
    *taken = (struct taken){NULL, NULL, VALUE_NIL};
    switch (shape) {
    case LIN_NOTHING:
        return true;
    case LIN_PLAIN:
        if (!edn_is_plain(&event->value)) {
            return false;
        }
        taken->value = content_of(reader, &event->value, &event->marked[0]);
        return true;
    case LIN_COUNT:
        if (event->value.kind == EDN_NIL) { /* a result, but no amount */
            return event->type == EVENT_OK;
        }
        taken->value = &event->value.bytes;
        return event->value.kind == EDN_NUMBER;
    case LIN_LIST:
    case LIN_STEPS:
        event->list.bytes.size = 0;
        taken->value = &event->list.bytes;
        if (shape == LIN_STEPS) {
            return add_steps(reader, event, taken);
        }
        return event->value.kind == EDN_NIL ||
               add_each(reader, &event->value, &event->list);
    default:
        LAB_ASSERT(shape == LIN_CHANGE);
        if (!edn_pair(reader, &event->value, event->pair) ||
            !edn_is_plain(&event->pair[0]) || !edn_is_plain(&event->pair[1])) {
            return false;
        }
        taken->expected =
            content_of(reader, &event->pair[0], &event->marked[1]);
        taken->value = content_of(reader, &event->pair[1], &event->marked[0]);
        return true;
    }
}
