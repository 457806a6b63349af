/* edn.c - parser for the EDN values that histories contain.
 * Layer: lincheck. */
#include "lincheck/edn.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"

/* ---- White space and words -----------------------------------------------*/

/* Skip white space, commas and comments; in JSON, the colons behind keys. */
static bool skip_space(struct reader *reader)
{
    bool in_comment = false;
    for (; reader->at < reader->end; reader->at++) {
        uint8_t c = *reader->at;
        if (c == '\n') {
            reader->line++;
            in_comment = false;
        } else if (c == ';' && !reader->is_json) {
            in_comment = true;
        } else if (!in_comment && c != ' ' && c != ',' && c != '\t' &&
                   c != '\r' && c != '\f' && !(c == ':' && reader->is_json)) {
            return true;
        }
    }
    return false;
}

static bool begins(const struct reader *reader, const char two[2])
{
    return reader->end - reader->at >= 2 && memcmp(reader->at, two, 2) == 0;
}

bool edn_next(struct reader *reader)
{
    while (skip_space(reader)) {
        if (!begins(reader, "#_")) {
            return true;
        }
        reader->at += 2;
        if (!edn_skip(reader)) {
            return false;
        }
    }
    return false;
}

/* May the byte be part of a word? All bytes above ASCII may. */
static bool is_word(uint8_t c)
{
    switch (c) { /* compiles to bit tests: this runs for most bytes */
    case '"':
    case ',':
    case ';':
    case '\\':
    case '(':
    case ')':
    case '[':
    case ']':
    case '{':
    case '}':
    case 0x7f:
        return false;
    default:
        return c > ' ';
    }
}

static struct bytes take_word(struct reader *reader)
{
    const uint8_t *start = reader->at;
    while (reader->at < reader->end && is_word(*reader->at)) {
        reader->at++;
    }
    return bytes_of(start, (size_t)(reader->at - start));
}

/* Fail with a message about the byte at the reader's position. */
static bool unexpected(struct reader *reader)
{
    if (reader->at == reader->end) {
        return reader_fail(reader, reader->line, "unexpected end of input");
    }
    uint8_t c = *reader->at;
    if (c > ' ' && c < 0x7f) {
        return reader_fail(reader, reader->line, "unexpected '%c'", c);
    }
    return reader_fail(reader, reader->line, "unexpected byte 0x%02x", c);
}

/* ---- Strings -------------------------------------------------------------*/

/* Return the value of four hexadecimal digits, or -1. */
static long hex4(const uint8_t *from, const uint8_t *end)
{
    long code = 0;
    if (end - from < 4) {
        return -1;
    }
    for (int i = 0; i < 4; i++) {
        const char *digits = "0123456789abcdef0123456789ABCDEF";
        const char *digit = from[i] ? strchr(digits, from[i]) : NULL;
        if (!digit) {
            return -1;
        }
        code = code * 16 + (digit - digits) % 16;
    }
    return code;
}

/* Write the UTF-8 form of a code point, and advance *to. */
static void put_character(long code, uint8_t **to)
{
    LAB_ASSERT(code >= 0);
    LAB_ASSERT(code <= 0x10ffff);
    uint8_t *out = *to;
    if (code < 0x80) {
        *out++ = (uint8_t)code;
    } else if (code < 0x800) {
        *out++ = (uint8_t)(0xc0 | code >> 6);
        *out++ = (uint8_t)(0x80 | (code & 0x3f));
    } else {
        if (code < 0x10000) {
            *out++ = (uint8_t)(0xe0 | code >> 12);
        } else {
            *out++ = (uint8_t)(0xf0 | code >> 18);
            *out++ = (uint8_t)(0x80 | (code >> 12 & 0x3f));
        }
        *out++ = (uint8_t)(0x80 | (code >> 6 & 0x3f));
        *out++ = (uint8_t)(0x80 | (code & 0x3f));
    }
    *to = out;
}

/* Write the UTF-8 form of the \u escape at *from, and advance both. Return
 * false if it is no character. */
static bool unescape_code(const uint8_t **from, const uint8_t *end,
                          uint8_t **to)
{
    long code = hex4(*from + 2, end);
    if (code < 0) {
        return false;
    }
    *from += 6;
    if (code >= 0xd800 && code < 0xdc00 && end - *from >= 6 &&
        memcmp(*from, "\\u", 2) == 0) {
        long low = hex4(*from + 2, end);
        if (low >= 0xdc00 && low < 0xe000) {
            code = 0x10000 + (code - 0xd800) * 0x400 + (low - 0xdc00);
            *from += 6;
        }
    }
    if (code >= 0xd800 && code < 0xe000) {
        return false; /* half of a surrogate pair */
    }
    put_character(code, to);
    return true;
}

/* Resolve escapes. The result is never longer than the source. */
static bool unescape(struct reader *reader, uint32_t line, struct edn *value)
{
    const uint8_t *from = value->bytes.data;
    const uint8_t *end = from + value->bytes.size;
    uint8_t *start = scratch_reserve(&value->scratch, value->bytes.size);
    uint8_t *to = start;
    while (from < end) {
        if (*from != '\\') {
            *to++ = *from++;
            continue;
        }
        static const char names[] = "nrtbf\"\\/", meant[] = "\n\r\t\b\f\"\\/";
        const char *name = from[1] ? strchr(names, from[1]) : NULL;
        if (name) {
            *to++ = (uint8_t)meant[name - names];
            from += 2;
        } else if (from[1] != 'u') {
            return reader_fail(reader, line, "unknown escape %s in a string",
                               shown(bytes_of(from, 2)).text);
        } else if (!unescape_code(&from, end, &to)) {
            return reader_fail(reader, line, "invalid \\u escape in a string");
        }
    }
    LAB_ASSERT((size_t)(to - start) <= value->bytes.size);
    value->bytes = bytes_of(start, (size_t)(to - start));
    return true;
}

/* value: NULL to skip the string. */
static bool read_string(struct reader *reader, struct edn *value)
{
    LAB_ASSERT(*reader->at == '"');
    uint32_t line = reader->line;
    const uint8_t *start = ++reader->at;
    bool is_escaped = false;
    for (; reader->at < reader->end && *reader->at != '"'; reader->at++) {
        if (*reader->at == '\\') {
            is_escaped = true;
            if (++reader->at == reader->end) {
                break;
            }
        }
        reader->line += *reader->at == '\n';
    }
    if (reader->at == reader->end) {
        return reader_fail(reader, line, "unterminated string");
    }
    size_t size = (size_t)(reader->at++ - start);
    if (!value) {
        return true;
    }
    value->kind = EDN_TEXT;
    value->bytes = bytes_of(start, size);
    return !is_escaped || unescape(reader, line, value);
}

/* ---- Words ---------------------------------------------------------------*/

/* Parse an integer, also +1, -0, 1N; *digits is its plain form. */
static enum edn_kind read_number(struct bytes word, struct bytes *digits)
{
    const uint8_t *at = word.data, *end = at + word.size;
    bool is_negative = *at == '-';
    at += *at == '-' || *at == '+';
    const uint8_t *first = at;
    uint64_t limit = (uint64_t)INT64_MAX + is_negative;
    uint64_t number = 0;
    bool fits = true;
    for (; at < end && *at >= '0' && *at <= '9'; at++) {
        unsigned digit = *at - '0';
        fits = fits && number <= (limit - digit) / 10;
        number = fits ? number * 10 + digit : number;
    }
    size_t count = (size_t)(at - first);
    at += at < end && *at == 'N';
    if (at < end || count == 0 || (*first == '0' && count > 1)) {
        return EDN_OTHER;
    }
    bool has_sign = is_negative && number > 0;
    *digits = bytes_of(first - has_sign, count + has_sign);
    return fits ? EDN_NUMBER : EDN_RANGE;
}

static void read_word(const struct reader *reader, struct edn *value,
                      struct bytes word)
{
    LAB_ASSERT(word.size > 0);
    uint8_t first = word.data[0];
    value->kind = EDN_OTHER;
    value->bytes = word;
    if (first == ':' && word.size > 1) {
        value->kind = EDN_KEYWORD;
        value->bytes = bytes_of(word.data + 1, word.size - 1);
    } else if ((first >= '0' && first <= '9') || first == '-' || first == '+') {
        value->kind = read_number(word, &value->bytes);
    } else if (bytes_equal(word,
                           bytes_of_text(reader->is_json ? "null" : "nil"))) {
        value->kind = EDN_NIL;
    }
}

/* ---- Nesting -------------------------------------------------------------*/

/* Brackets that are open. owed: how many values must come before the bracket
 * closes, for the #_ and the tags that wait for one:
 *
 *     [#_ #inst a b]    #_ owes a value, #inst none more: it is part of it
 *     [#inst #_ a b]    #inst owes a value, #_ one more */
struct nesting {
    struct level {
        uint8_t closing; /* 0: no bracket, the outermost level */
        size_t owed;
    } * levels;
    size_t depth, capacity;
};

static struct level *top_of(const struct nesting *nesting)
{
    LAB_ASSERT(nesting->depth > 0);
    return &nesting->levels[nesting->depth - 1];
}

static void enter(struct nesting *nesting, uint8_t opening, size_t owed)
{
    if (nesting->depth == nesting->capacity) {
        nesting->capacity = 2 * nesting->capacity + 16;
        nesting->levels = lab_xrealloc(
            nesting->levels, nesting->capacity * sizeof(*nesting->levels));
    }
    uint8_t closing = opening == '(' ? ')' : opening == '[' ? ']' : '}';
    nesting->levels[nesting->depth++] =
        (struct level){opening ? closing : 0, owed};
}

/* A value is complete. */
static void count_value(const struct nesting *nesting)
{
    struct level *top = top_of(nesting);
    top->owed -= top->owed > 0;
}

/* Does this word belong to the next value? #inst does, and the # of #{1 2};
 * ##Inf and what Clojure prints of its variables (#'name) do not. */
static bool is_tag(struct bytes word)
{
    return word.data[0] == '#' &&
           (word.size == 1 || !memchr("#'", word.data[1], 2));
}

/* Skip a word, a character (\a, \newline, \{), a tag or a #_. */
static bool skip_word(struct reader *reader, const struct nesting *nesting)
{
    struct level *top = top_of(nesting);
    if (begins(reader, "#_")) {
        reader->at += 2;
        top->owed++;
        return true;
    }
    if (*reader->at == '\\') {
        reader->at++;
        if (reader->at == reader->end || *reader->at <= ' ') {
            return unexpected(reader);
        }
        reader->at++;
        take_word(reader);
        count_value(nesting);
        return true;
    }
    struct bytes word = take_word(reader);
    if (word.size == 0) {
        return unexpected(reader);
    }
    if (is_tag(word)) {
        top->owed += top->owed == 0;
    } else {
        count_value(nesting);
    }
    return true;
}

/* Skip until the outermost level owes nothing. */
static bool skip_levels(struct reader *reader, struct nesting *nesting)
{
    while (nesting->depth > 1 || top_of(nesting)->owed > 0) {
        if (!skip_space(reader)) {
            return unexpected(reader);
        }
        uint8_t c = *reader->at;
        const struct level *top = top_of(nesting);
        if (c == '"') { /* may contain brackets */
            if (!read_string(reader, NULL)) {
                return false;
            }
            count_value(nesting);
        } else if (c == '(' || c == '[' || c == '{') {
            enter(nesting, c, 0);
            reader->at++;
        } else if (c == top->closing && top->owed == 0) {
            nesting->depth--;
            reader->at++;
            count_value(nesting);
        } else if (!skip_word(reader, nesting)) {
            return false;
        }
    }
    return true;
}

bool edn_skip(struct reader *reader)
{
    if (skip_space(reader) && is_word(*reader->at) && *reader->at != '#') {
        take_word(reader); /* most values: no need for memory */
        return true;
    }
    struct nesting nesting = {.levels = NULL};
    enter(&nesting, 0, 1);
    bool good = skip_levels(reader, &nesting);
    free(nesting.levels);
    return good;
}

/* ---- Values --------------------------------------------------------------*/

bool edn_read(struct reader *reader, struct edn *value)
{
    if (!edn_next(reader)) {
        return unexpected(reader);
    }
    value->line = reader->line;
    if (*reader->at == '"') {
        return read_string(reader, value);
    }
    const uint8_t *start = reader->at;
    if (is_word(*start) && *start != '#') {
        read_word(reader, value, take_word(reader));
        return true;
    }
    bool is_sequence = *start == '[' || *start == '(' || begins(reader, "#{");
    bool skipped = edn_skip(reader);
    value->kind = is_sequence ? EDN_SEQUENCE : EDN_OTHER;
    value->bytes = bytes_of(start, (size_t)(reader->at - start));
    return skipped;
}

struct reader edn_inside(const struct reader *reader, const struct edn *value)
{
    struct reader inside = *reader;
    LAB_ASSERT(value->kind == EDN_SEQUENCE);
    LAB_ASSERT(value->bytes.size >= 2);
    inside.at = value->bytes.data + (value->bytes.data[0] == '#' ? 2 : 1);
    inside.end = value->bytes.data + value->bytes.size - 1;
    inside.line = value->line;
    return inside;
}

bool edn_pair(const struct reader *reader, const struct edn *value,
              struct edn pair[2])
{
    if (value->kind != EDN_SEQUENCE) {
        return false;
    }
    struct reader inside = edn_inside(reader, value);
    for (int i = 0; i < 2; i++) {
        if (!edn_next(&inside) || !edn_read(&inside, &pair[i])) {
            return false;
        }
    }
    return !edn_next(&inside);
}

bool edn_is_plain(const struct edn *value)
{
    return value->kind == EDN_NIL || value->kind == EDN_TEXT ||
           value->kind == EDN_NUMBER;
}

struct shown edn_shown(const struct edn *value)
{
    if (value->kind == EDN_KEYWORD) { /* with its colon */
        return shown(bytes_of(value->bytes.data - 1, value->bytes.size + 1));
    }
    struct shown text = shown(value->bytes);
    if (value->kind == EDN_TEXT) {
        char quoted[sizeof(text.text) + 2];
        snprintf(quoted, sizeof(quoted), "\"%s\"", text.text);
        text = shown(bytes_of_text(quoted));
    }
    return text;
}
