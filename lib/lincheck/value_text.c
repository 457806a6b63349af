/* value_text.c - single values as text: escaped, and shortened if long.
 * Layer: lincheck. */
#include "lincheck/value_text.h"

#include <ctype.h>

#include "base/assert.h"

static bool is_plain(uint8_t c)
{
    return c < 0x80 && isprint(c) && c != '"' && c != '\\';
}

static void put_bytes(struct text *text, struct bytes bytes)
{
    for (size_t i = 0; i < bytes.size; i++) {
        uint8_t c = bytes.data[i];
        if (c == '"' || c == '\\') {
            text_put(text, "\\%c", c);
        } else {
            text_put(text, is_plain(c) ? "%c" : "\\x%02x", c);
        }
    }
}

/* Return how many bytes fit into these columns, from the beginning or the
 * end. */
static size_t fitting(struct bytes bytes, size_t columns, bool from_end)
{
    size_t fit = 0, used = 0;
    while (fit < bytes.size) {
        uint8_t c = bytes.data[from_end ? bytes.size - 1 - fit : fit];
        used += is_plain(c) ? 1 : c == '"' || c == '\\' ? 2 : 4;
        if (used > columns) {
            break;
        }
        fit++;
    }
    return fit;
}

/* Of a long string the end matters most: texts grow there. */
static void put_string(struct text *text, struct bytes bytes)
{
    enum { WHOLE = 48, BEGINNING = 8, END = 32 };
    text_put(text, "\"");
    if (fitting(bytes, WHOLE, false) == bytes.size) {
        put_bytes(text, bytes);
        text_put(text, "\"");
        return;
    }
    size_t end = fitting(bytes, END, true);
    LAB_ASSERT(end < bytes.size);
    put_bytes(text, bytes_of(bytes.data, fitting(bytes, BEGINNING, false)));
    text_put(text, "...");
    put_bytes(text, bytes_of(bytes.data + bytes.size - end, end));
    text_put(text, "\" (%zu bytes)", bytes.size);
}

void value_put_bare(struct text *text, struct bytes bytes, size_t columns)
{
    put_bytes(text, bytes_of(bytes.data, fitting(bytes, columns, false)));
}

void value_put(struct text *text, enum value_type type, struct bytes spelling)
{
    if (type == TYPE_STRING) {
        put_string(text, spelling);
    } else {
        text_put(text, type == TYPE_KEYWORD ? ":" : "");
        put_bytes(text, spelling);
    }
}
