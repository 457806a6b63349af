/* uses.c - the names in a statement's text, and what it does with each.
 * Layer: tester/debug/follow. See uses.h. */
#include "tester/debug/follow/uses.h"

#include <ctype.h>
#include <string.h>

#include "tester/util/text.h"

size_t word_length(const char *text)
{
    size_t length = 0;
    while (isalnum((unsigned char)text[length]) || text[length] == '_') {
        length++;
    }
    return length;
}

static const char *behind_literal(const char *at)
{
    char quote = *at++;
    while (*at != '\0' && *at != quote) {
        at += at[0] == '\\' && at[1] != '\0' ? 2 : 1;
    }
    return at + (*at == quote);
}

const char *first_name(const char *text)
{
    for (const char *at = text; *at != '\0';) {
        if (*at == '"' || *at == '\'') {
            at = behind_literal(at);
        } else if (*at == '.' || text_begins_with(at, "->") ||
                   text_begins_with(at, "::")) {
            at += *at == '.' ? 1 : 2;
            at += strspn(at, " ");
            at += word_length(at);
        } else if (isdigit((unsigned char)*at)) {
            at += word_length(at);
        } else if (word_length(at) > 0) {
            return at;
        } else {
            at++;
        }
    }
    return NULL;
}

const char *next_name(const char *name)
{
    return first_name(name + word_length(name));
}

/* Is this prefix operator applied to what begins there? After a word, an
 * asterisk or an ampersand is a binary operator, or declares a pointer. */
static bool has_prefix(const char *text, const char *begin, char sign)
{
    if (begin == text || begin[-1] != sign) {
        return false;
    }

    const char *at = begin - 1;
    while (at > text && (at[-1] == ' ' || at[-1] == '*')) {
        at--;
    }
    return at == text || (word_length(at - 1) == 0 && at[-1] != '&');
}

static bool is_step(const char *at)
{
    return text_begins_with(at, "++") || text_begins_with(at, "--");
}

unsigned use_at(const char *text, const char *begin, const char *end)
{
    const char *next = end + strspn(end, " ");
    bool is_arrow = text_begins_with(next, "->");
    bool is_whole = !is_arrow && *next != '.' && *next != '[';
    size_t operator_length = strspn(next, "+-*/%&|^");

    if (!is_arrow && has_prefix(text, begin, '&')) {
        return USE_TAKES_ADDRESS;
    }
    if (is_step(next) ||
        (is_whole && begin >= text + 2 && is_step(begin - 2))) {
        return USE_COUNTS | USE_UPDATES;
    }
    if (has_prefix(text, begin, '*')) {
        return 0;
    }
    if (next[0] == '=' && next[1] != '=') {
        return USE_ASSIGNS;
    }
    return (operator_length == 1 && next[1] == '=') ||
                   text_begins_with(next, "<<=") ||
                   text_begins_with(next, ">>=")
               ? USE_UPDATES
               : 0;
}

unsigned use_of(const char *text, const char *name)
{
    unsigned use = 0;
    size_t length = word_length(name);

    for (const char *at = first_name(text); at; at = next_name(at)) {
        if (word_length(at) == length && memcmp(at, name, length) == 0) {
            use |= use_at(text, at, at + length);
        }
    }
    return use;
}
