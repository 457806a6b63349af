/* clean_text.c - makes bytes of the code under test fit to be shown.
 * Layer: tester/util. See clean_text.h. */
#include "tester/util/clean_text.h"

#include <string.h>

#include "base/text.h"

bool clean_is_control(const unsigned char *at)
{
    return (at[0] < ' ' && at[0] != '\t' && at[0] != '\n') || at[0] == 0x7f ||
           (at[0] == 0xc2 && at[1] < 0xa0);
}

/* The bytes of a sequence that sets colours, such as ESC [ 1 ; 31 m; 0: none
 * begins here. *cut: it may go on behind these bytes. */
static size_t colour(const char *at, size_t left, bool *cut)
{
    static const char begin[] = "\033[";
    size_t size = 0;
    while (size < left && size < 2 && at[size] == begin[size]) {
        size++;
    }
    while (size >= 2 && size < left && at[size] != '\0' &&
           strchr("0123456789;", at[size])) {
        size++;
    }
    *cut = size > 0 && size == left;
    return size >= 2 && size < left && size <= CLEAN_REST && at[size] == 'm'
               ? size + 1
               : 0;
}

size_t clean_bytes(char *bytes, size_t size, bool colours)
{
    size_t to = 0;
    for (size_t from = 0; from < size;) {
        const char *at = bytes + from;
        if ((*at >= ' ' && *at <= '~') || *at == '\n') { /* nearly all are */
            bytes[to++] = bytes[from++];
            continue;
        }

        bool cut;
        size_t coloured = colour(at, size - from, &cut);
        size_t length = utf8_character((const unsigned char *)at, size - from);
        if (coloured > 0) {
            length = coloured;
        } else if (length == 0 || clean_is_control((const unsigned char *)at)) {
            bytes[to++] = '?';
            from += length > 0 ? length : 1;
            continue;
        }
        if (coloured == 0 || colours) {
            memmove(bytes + to, at, length);
            to += length;
        }
        from += length;
    }
    return to;
}

void clean_text(char *buffer, size_t size)
{
    size_t length = strnlen(buffer, size - 1);
    buffer[clean_bytes(buffer, length, false)] = '\0';
}

void clean_line(char *buffer, size_t size)
{
    clean_text(buffer, size);
    for (char *at = strchr(buffer, '\n'); at; at = strchr(at, '\n')) {
        *at = '?';
    }
}

size_t clean_rest(const char *bytes, size_t size)
{
    size_t most = size < CLEAN_REST ? size : CLEAN_REST;
    for (size_t rest = most; rest > 0; rest--) {
        const char *at = bytes + size - rest;
        bool cut;
        colour(at, rest, &cut);
        if (cut || utf8_size((unsigned char)at[0]) > rest) {
            return rest;
        }
    }
    return 0;
}
