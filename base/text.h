/* text.h - formatting into a fixed buffer, and checking UTF-8.
 * Layer: base; not installed. Nothing allocates, blocks or shares state. */
#ifndef BASE_TEXT_H
#define BASE_TEXT_H

#include <stdarg.h>
#include <stdio.h>

#include "base/bytes.h"

struct text {
    char *at, *end; /* *at is the final zero; end is past the buffer */
};

/* Append as much as fits. */
static inline __attribute__((format(printf, 2, 3))) void
text_put(struct text *to, const char *format, ...)
{
    size_t room = (size_t)(to->end - to->at);
    va_list arguments;
    va_start(arguments, format);
    int wanted = vsnprintf(to->at, room, format, arguments);
    va_end(arguments);
    if (wanted > 0) {
        to->at += (size_t)wanted < room ? (size_t)wanted : room - 1;
    }
}

/* The size of a character that starts with this byte; 0 if none does. */
static inline size_t utf8_size(uint8_t first)
{
    if (first >= 0x80 && (first < 0xc2 || first > 0xf4)) {
        return 0;
    }
    return first < 0x80 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
}

/* The size of the first character of left > 0 bytes; 0 if RFC 3629 forbids it.
 */
static inline size_t utf8_character(const uint8_t *at, size_t left)
{
    size_t size = utf8_size(at[0]);
    if (size > left) {
        return 0;
    }
    for (size_t i = 1; i < size; i++) {
        if ((at[i] & 0xc0) != 0x80) {
            return 0;
        }
    }
    bool overlong =
        (at[0] == 0xe0 && at[1] < 0xa0) || (at[0] == 0xf0 && at[1] < 0x90);
    bool surrogate = at[0] == 0xed && at[1] > 0x9f;
    bool too_large = at[0] == 0xf4 && at[1] > 0x8f;
    return overlong || surrogate || too_large ? 0 : size;
}

static inline bool is_utf8(struct bytes content)
{
    size_t size;
    for (size_t i = 0; i < content.size; i += size) {
        size = utf8_character(content.data + i, content.size - i);
        if (size == 0) {
            return false;
        }
    }
    return true;
}

#endif
