/* quote.c - any bytes as a string of JSON or EDN.
 * Layer: tester/debug/view. See quote.h. */
#include "tester/debug/view/quote.h"

#include <string.h>

#include "tester/util/quoted.h"

void quote_bytes(struct bytes bytes, FILE *to)
{
    putc('"', to);
    for (size_t i = 0; i < bytes.size; i++) {
        int byte = bytes.data[i];
        if (byte == '"' || byte == '\\') {
            fprintf(to, "\\%c", byte);
        } else if (byte < ' ' || byte > '~' || byte == '<') {
            fprintf(to, "\\u%04x", byte);
        } else {
            putc(byte, to);
        }
    }
    putc('"', to);
}

void quote_text(const char *text, size_t most, FILE *to)
{
    quote_bytes(bytes_of(text, text ? strnlen(text, most) : 0), to);
}

void quote_member(const char *name, const char *text, size_t most, FILE *to)
{
    fprintf(to, ",\"%s\":", name);
    quote_text(text, most, to);
}

void put_brief(struct text *text, struct bytes bytes, size_t columns)
{
    struct quoted whole = quoted(bytes, columns);
    char *end = strrchr(whole.text, '"');
    if (!end) {
        text_put(text, "(%s)", whole.text);
        return;
    }
    text_put(text, "%.*s%s", (int)(end - whole.text - 1), whole.text + 1,
             end[1] != '\0' ? "..." : "");
}
