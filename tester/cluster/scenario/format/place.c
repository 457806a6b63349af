/* place.c - where in a JSON document a value stands. Jansson forgets it.
 * Layer: tester/cluster/scenario/format. See reader.h. */
#include "tester/cluster/scenario/format/reader.h"

#include <stdbool.h>
#include <string.h>

#include "base/text.h"

static const char *skip_space(const char *at)
{
    return at + strspn(at, " \t\r\n");
}

/* at: an opening quote. Return what follows the closing one. */
static const char *skip_string(const char *at)
{
    for (at++; *at != '"'; at++) {
        at += *at == '\\';
    }
    return at + 1;
}

/* Return the comma or bracket behind a value. */
static const char *skip_value(const char *at)
{
    int depth = 0;
    while (depth > 0 || !strchr(",]}", *at)) {
        if (*at == '"') {
            at = skip_string(at);
        } else {
            depth += *at == '[' || *at == '{';
            depth -= *at == ']' || *at == '}';
            at++;
        }
    }
    return at;
}

/* Find the element, or the key with its value. If it is missing or was written
 * with escapes, set *is_lost and return the nearest value around it. */
static const char *find(const struct place *place, const char *text,
                        bool *is_lost)
{
    if (!place) {
        return skip_space(text);
    }
    const char *around = find(place->in, text, is_lost);
    const char *at = around;
    if (!*is_lost && place->in && place->in->key) {
        at = skip_space(skip_string(at)); /* the colon */
        at = skip_space(at + 1);
    }
    *is_lost |= *at != (place->key ? '{' : '[');
    if (*is_lost) {
        return around;
    }
    at = skip_space(at + 1); /* behind the bracket */
    for (size_t index = 0; *at != ']' && *at != '}'; index++) {
        size_t length = place->key ? strlen(place->key) : 0;
        if (place->key ? strncmp(at + 1, place->key, length) == 0 &&
                             at[1 + length] == '"'
                       : index == place->index) {
            return at;
        }
        at = skip_value(at);
        at = skip_space(at + (*at == ','));
    }
    *is_lost = true;
    return around;
}

int place_line(const struct place *place, const char *text)
{
    int line = 1;
    bool is_lost = false;
    const char *end = find(place, text, &is_lost);
    for (const char *at = text; at < end; at++) {
        line += *at == '\n';
    }
    return line;
}

static void print_name(const struct place *place, struct text *to)
{
    if (place->in) {
        print_name(place->in, to);
    }
    if (place->key) {
        text_put(to, "%s%s", place->in ? "." : "", place->key);
    } else {
        text_put(to, "[%zu]", place->index);
    }
}

void place_name(const struct place *place, char *text, size_t size)
{
    text[0] = '\0';
    if (place) {
        struct text to = {text, text + size};
        print_name(place, &to);
        text_put(&to, ": ");
    }
}
