/* json_text.c - turns JSON as people write it by hand into strict JSON.
 * Layer: base. See json_text.h. */
#include "base/json_text.h"

#include <string.h>

/* More digits may not fit in the parser's integers. */
enum { WHOLE_DIGITS_MAX = 18 };

static bool is_one_of(char c, const char *set)
{
    return c != '\0' && strchr(set, c) != NULL;
}

static char *skip_all(char *at, const char *end, const char *set)
{
    while (at < end && is_one_of(*at, set)) {
        at++;
    }
    return at;
}

static void erase(char *at, const char *end)
{
    for (; at < end; at++) {
        *at = *at == '\n' ? '\n' : ' ';
    }
}

/* The end of the comment that begins here. NULL: none does, or it is never
 * closed. */
static char *end_of_comment(char *at, char *end)
{
    if (end - at < 2 || at[0] != '/' || !is_one_of(at[1], "/*")) {
        return NULL;
    }
    size_t left = (size_t)(end - at) - 2;
    if (at[1] == '/') {
        char *line_end = memchr(at + 2, '\n', left);
        return line_end ? line_end : end;
    }
    char *closing = memmem(at + 2, left, "*/", 2);
    return closing ? closing + 2 : NULL;
}

static char *end_of_string(char *at, char *end)
{
    for (at++; at < end && *at != '"'; at++) {
        at += *at == '\\' && at + 1 < end;
    }
    return at + (at < end);
}

/* Returns the end of the number that begins with this digit. */
static char *pass_number(char *at, char *end)
{
    char *point = skip_all(at, end, "0123456789");
    char *after = skip_all(point, end, "0123456789.eE+-");
    if (after - point >= 2 && *point == '.' && point - at <= WHOLE_DIGITS_MAX &&
        skip_all(point + 1, after, "0") == after) {
        erase(point, after);
    }
    return after;
}

void json_text_make_strict(char *text, size_t size)
{
    char *at = text, *end = text + size;
    char *comma = NULL; /* the last token, if it is a comma after a value */
    bool after_value = false;
    while ((at = skip_all(at, end, " \t\r\n")) < end) {
        char token = *at, *comment_end = end_of_comment(at, end);
        if (comment_end) {
            erase(at, comment_end);
            at = comment_end;
            continue;
        }
        if (token == '/') {
            return; /* the parser stops here, too */
        }
        if (comma && is_one_of(token, "]}")) {
            *comma = ' ';
        }
        comma = token == ',' && after_value ? at : NULL;
        after_value = !is_one_of(token, "[{,:");
        if (token == '"') {
            at = end_of_string(at, end);
        } else {
            at = token >= '0' && token <= '9' ? pass_number(at, end) : at + 1;
        }
    }
}
