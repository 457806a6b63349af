/* record_text.c - record types as text, for files that describe themselves.
 * Layer: base. See record.h. A type comes after those of its LISTs:
 *
 *     RECORD(entry, U64(term) BYTES(command));RECORD(log, LIST(entry, all)); */
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/assert.h"
#include "base/record_layout.h"

/* Limits of what is read. A few bytes of a message can stand for one struct in
 * memory, so none may be large. */
enum { TYPES_MAX = 32, STRUCT_MAX = 4096 };

static const char *const words[] = {
    [RECORD_U64] = "U64",   [RECORD_I64] = "I64",   [RECORD_INT] = "INT",
    [RECORD_BOOL] = "BOOL", [RECORD_TEXT] = "TEXT", [RECORD_BYTES] = "BYTES",
};
enum { WORDS = sizeof(words) / sizeof(words[0]) }; /* all but LIST */

/* ---- Writing -------------------------------------------------------------*/

/* Write the type behind those of its LISTs, each once. */
static void describe(const struct record_layout *layout, FILE *to,
                     const struct record_layout **done, size_t *count)
{
    for (size_t i = 0; i < *count; i++) {
        if (done[i] == layout) {
            return;
        }
    }
    for (size_t i = 0; i < layout->count; i++) {
        if (layout->field[i].kind == RECORD_LIST) {
            describe(layout->field[i].element, to, done, count);
        }
    }
    fprintf(to, "RECORD(%s,", layout->name);
    for (size_t i = 0; i < layout->count; i++) {
        const struct record_field *field = &layout->field[i];
        if (field->kind == RECORD_LIST) {
            fprintf(to, " LIST(%s, %s)", field->element->name, field->name);
        } else {
            fprintf(to, " %s(%s)", words[field->kind], field->name);
        }
    }
    fputs(");", to);
    if (*count < TYPES_MAX) {
        done[(*count)++] = layout;
    }
}

char *record_describe(struct record_type *type)
{
    const struct record_layout *done[TYPES_MAX];
    char *text = NULL;
    size_t size = 0, count = 0;
    FILE *to = open_memstream(&text, &size);
    if (!to) {
        LAB_BUG("out of memory: cannot describe a record");
    }
    describe(record_layout_of(type), to, done, &count);
    fclose(to);
    return text;
}

/* ---- Reading -------------------------------------------------------------*/

/* What one text has defined, and the text, cut into names and field lists. The
 * block is the "translation unit" of its types. */
struct unit {
    struct record_type type[TYPES_MAX];
    struct record_type *list[TYPES_MAX];
    size_t count;
    char text[];
};

/* Skip a text; false: it is not there. */
static bool skip(char **at, const char *text)
{
    size_t size = strlen(text);
    bool there = strncmp(*at, text, size) == 0;
    *at += there ? size : 0;
    return there;
}

/* Skip a name of C. */
static bool skip_name(char **at)
{
    const char *start = *at;
    while (isalnum((unsigned char)**at) || **at == '_') {
        ++*at;
    }
    return *at > start;
}

/* Skip the name of a type that has been defined. */
static bool skip_element(const struct unit *unit, char **at)
{
    const char *start = *at;
    bool known = false;
    bool is_name = skip_name(at);
    for (size_t i = 0; is_name && i < unit->count; i++) {
        size_t size = strlen(unit->type[i].name);
        known |= size == (size_t)(*at - start) &&
                 memcmp(start, unit->type[i].name, size) == 0;
    }
    return known;
}

/* Skip a field that record_layout.c can read, such as " U64(term)". */
static bool skip_field(const struct unit *unit, char **at)
{
    if (skip(at, " LIST(")) {
        return skip_element(unit, at) && skip(at, ", ") && skip_name(at) &&
               skip(at, ")");
    }
    bool found = skip(at, " ");
    size_t kind = 0;
    while (found && kind < WORDS && !skip(at, words[kind])) {
        kind++;
    }
    return found && kind < WORDS && skip(at, "(") && skip_name(at) &&
           skip(at, ")");
}

/* Take the next type out of the text. */
static bool take_type(struct unit *unit, char **at)
{
    struct record_type *type = &unit->type[unit->count];
    if (unit->count == TYPES_MAX || !skip(at, "RECORD(")) {
        return false;
    }
    type->name = *at;
    if (!skip_name(at) || **at != ',') {
        return false;
    }
    *(*at)++ = '\0';
    type->fields = *at;
    while (**at == ' ') {
        if (!skip_field(unit, at)) {
            return false;
        }
    }
    if (!skip(at, ");")) {
        return false;
    }
    (*at)[-2] = '\0';
    type->unit = unit;
    type->first = unit->list; /* those before it: it cannot contain itself */
    type->last = unit->list + unit->count;
    record_prepare(type);
    unit->list[unit->count++] = type;
    return type->size <= STRUCT_MAX;
}

static void free_unit(struct unit *unit)
{
    for (size_t i = 0; i < unit->count; i++) {
        free(unit->type[i].layout);
    }
    free(unit);
}

struct record_type *record_parse(const char *text)
{
    size_t size = strlen(text) + 1;
    struct unit *unit = lab_xcalloc(1, sizeof(*unit) + size);
    memcpy(unit->text, text, size);
    char *at = unit->text;
    bool valid = true;
    while (valid && *at != '\0') {
        valid = take_type(unit, &at);
    }
    if (!valid || unit->count == 0) {
        free_unit(unit);
        return NULL;
    }
    return unit->list[unit->count - 1];
}

void record_forget(struct record_type *type)
{
    if (type) {
        free_unit((struct unit *)(uintptr_t)type->unit);
    }
}

/* ---- Single fields -------------------------------------------------------*/

struct record_member record_member(struct record_type *type, size_t i)
{
    const struct record_layout *layout = record_layout_of(type);
    if (i >= layout->count) {
        return (struct record_member){.name = NULL};
    }
    const struct record_field *field = &layout->field[i];
    return (struct record_member){field->name, field->kind,
                                  field->element_type};
}
