/* tokens.c - C or C++ source as tokens that a disguise does not change.
 * Layer: tester/grade/similar. See tokens.h. */
#include "tester/grade/similar/tokens.h"

#include <string.h>

/* The kind of any other character is that character. */
enum { NOTHING = 256, NAME, NUMBER, STRING, FIRST_KEYWORD };

static const char *const keywords[] = {
    "break", "case",   "continue", "default", "do",    "else", "for",
    "goto",  "return", "sizeof",   "switch",  "while", "if",   NULL,
};

static const char *const ignored[] = {
    "const",     "enum",     "extern",   "inline",   "register",
    "signed",    "static",   "struct",   "unsigned", "volatile",
    "constexpr", "explicit", "noexcept", NULL,
};

struct scanner {
    struct bytes source;
    size_t at;
    uint32_t line;
};

static bool at_end(const struct scanner *s)
{
    return s->at == s->source.size;
}

static uint8_t take(struct scanner *s)
{
    uint8_t c = s->source.data[s->at++];
    s->line += c == '\n';
    return c;
}

/* Take this text if it comes next. It has no newline. */
static bool take_text(struct scanner *s, const char *text)
{
    size_t size = strlen(text);
    bool next = s->source.size - s->at >= size &&
                memcmp(s->source.data + s->at, text, size) == 0;
    s->at += next ? size : 0;
    return next;
}

/* Up to this character or the end of the line, unless they are escaped. */
static void skip_line_until(struct scanner *s, uint8_t last)
{
    while (!at_end(s)) {
        uint8_t c = take(s);
        if (c == last || c == '\n') {
            return;
        }
        if (c == '\\' && !at_end(s)) {
            take(s);
        }
    }
}

static bool is_digit(uint8_t c)
{
    return c >= '0' && c <= '9';
}

static bool is_in_word(uint8_t c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || is_digit(c) ||
           c == '_' || c == '$' || c >= 0x80;
}

/* -1: it is not in the list. */
static int position(struct bytes word, const char *const *list)
{
    for (int i = 0; list[i]; i++) {
        if (bytes_equal(word, bytes_of_text(list[i]))) {
            return i;
        }
    }
    return -1;
}

static uint32_t scan_word(struct scanner *s)
{
    struct bytes word = {s->source.data + s->at, 0};
    for (; !at_end(s) && is_in_word(s->source.data[s->at]); s->at++) {
        word.size++;
    }
    if (is_digit(word.data[0])) {
        while (!at_end(s) && (is_in_word(s->source.data[s->at]) ||
                              s->source.data[s->at] == '\'')) {
            s->at++; /* 1'000 */
        }
        return NUMBER;
    }
    /* Neither std:: nor this-> changes what a name means. */
    if (take_text(s, "::") ||
        (bytes_equal(word, bytes_of_text("this")) && take_text(s, "->"))) {
        return NOTHING;
    }
    int keyword = position(word, keywords);
    if (keyword >= 0) {
        return FIRST_KEYWORD + (uint32_t)keyword;
    }
    return position(word, ignored) >= 0 ? NOTHING : NAME;
}

static uint32_t scan(struct scanner *s)
{
    if (is_in_word(s->source.data[s->at])) {
        return scan_word(s);
    }
    if (take_text(s, "/*")) {
        while (!at_end(s) && !take_text(s, "*/")) {
            take(s);
        }
        return NOTHING;
    }
    if (take_text(s, "//") || take_text(s, "#include")) {
        skip_line_until(s, '\n');
        return NOTHING;
    }
    if (take_text(s, "->")) {
        return '.';
    }
    uint8_t c = take(s);
    if (c == '"' || c == '\'') {
        skip_line_until(s, c);
        return STRING;
    }
    return c <= ' ' || strchr("{}\\", c) ? NOTHING : c;
}

struct token *tokens_of(struct bytes source, size_t *count)
{
    struct token *tokens = lab_xmalloc((source.size + 1) * sizeof(*tokens));
    struct scanner scanner = {.source = source, .line = 1};
    *count = 0;
    while (!at_end(&scanner)) {
        uint32_t line = scanner.line;
        uint32_t kind = scan(&scanner);
        if (kind != NOTHING) {
            tokens[(*count)++] = (struct token){kind, line};
        }
    }
    return tokens;
}
