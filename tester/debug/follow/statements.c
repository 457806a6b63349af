/* statements.c - the statements of a solution's sources, as they are quoted.
 * Layer: tester/debug/follow. See statements.h. */
#include "tester/debug/follow/statements.h"

#include <ctype.h>
#include <stdlib.h>

#include "tester/util/text.h"

enum { STATEMENT_LINES = 8 };

void source_lines_open(struct source_lines *all,
                       const struct variables *variables)
{
    *all = (struct source_lines){.code = variables->code};
    for (size_t i = 0; i < CODE_FILES; i++) {
        for (const char *at = variables->sources[i]; at && *at != '\0';) {
            *JOURNAL_ADD(all->files[i]) = at;
            at += strcspn(at, "\n");
            at += *at == '\n';
        }
    }
}

void source_lines_close(struct source_lines *all)
{
    for (size_t i = 0; i < CODE_FILES; i++) {
        free((void *)all->files[i].at);
    }
}

static const char *line_at(const struct source_lines *all, uint16_t file,
                           uint32_t line)
{
    return line > 0 && line <= all->files[file].count
               ? all->files[file].at[line - 1]
               : "";
}

char *source_line(const struct source_lines *all, uint16_t file, uint32_t line)
{
    const char *at = line_at(all, file, line);
    return text_of("%.*s", (int)strcspn(at, "\r\n"), at);
}

static size_t indent_of(const struct source_lines *all, uint16_t file,
                        uint32_t line)
{
    size_t indent = 0;
    for (const char *at = line_at(all, file, line); *at == ' ' || *at == '\t';
         at++) {
        indent += *at == ' ' ? 1 : 4;
    }
    return indent;
}

/* Copy the code of a line, without comments and outer spaces. */
static void copy_code(const struct source_lines *all, uint16_t file,
                      uint32_t line, char to[STATEMENT_BYTES])
{
    const char *at = line_at(all, file, line);
    const char *end = at + strcspn(at, "\r\n");
    size_t size = 0;
    bool in_string = false;
    at += strspn(at, " \t");
    end = *at == '#' || text_begins_with(at, "* ") ? at : end;
    for (; at < end && size + 1 < STATEMENT_BYTES; at++) {
        if (!in_string &&
            (text_begins_with(at, "//") || text_begins_with(at, "/*"))) {
            const char *close = memmem(at, (size_t)(end - at), "*/", 2);
            at = at[1] == '*' && close ? close + 1 : end - 1;
            continue;
        }
        in_string ^= *at == '"' && (size == 0 || !strchr("\\'", at[-1]));
        to[size++] = (char)(*at == '\t'                ? ' '
                            : *at >= ' ' && *at <= '~' ? *at
                                                       : '?');
    }
    while (size > 0 && to[size - 1] == ' ') {
        size--;
    }
    to[size] = '\0';
}

static bool is_in_word(char c)
{
    return isalnum((unsigned char)c) || c == '_';
}

static bool begins_with_word(const char *text, const char *word)
{
    return text_begins_with(text, word) && !is_in_word(text[strlen(word)]);
}

/* The parentheses that the code opens less those that it closes, outside
 * literals. */
static int parentheses_opened(const char *code)
{
    int opened = 0;
    char quote = '\0';
    for (const char *at = code; *at != '\0'; at++) {
        if (quote == '\0' && strchr("\"'", *at)) {
            quote = *at;
        } else if (quote == '\0') {
            opened += (*at == '(') - (*at == ')');
        } else if (*at == '\\' && at[1] != '\0') {
            at++;
        } else if (*at == quote) {
            quote = '\0';
        }
    }
    return opened;
}

/* In the head of a `for`, a semicolon does not end the statement. */
static bool ends_in_loop_head(const struct source_lines *all, uint16_t file,
                              uint32_t line)
{
    int opened = 0;
    for (uint32_t at = line; at > 0 && line - at < STATEMENT_LINES; at--) {
        char code[STATEMENT_BYTES];
        copy_code(all, file, at, code);
        opened += parentheses_opened(code);
        if (opened > 0 || strchr(code, '{')) {
            return opened > 0 && begins_with_word(code, "for");
        }
    }
    return false;
}

/* Does the statement on a line go on in the next one? */
static bool continues(const struct source_lines *all, uint16_t file,
                      uint32_t line)
{
    char own[STATEMENT_BYTES], next[STATEMENT_BYTES];
    copy_code(all, file, line, own);
    copy_code(all, file, line + 1, next);
    size_t size = strlen(own);
    if (text_ends_with(own, "= {") ||
        (text_ends_with(own, "){") && strstr(own, "(struct ")) ||
        (text_ends_with(own, ";") && ends_in_loop_head(all, file, line))) {
        return true;
    }
    return size > 0 && next[0] != '\0' && !strchr(";{}", own[size - 1]) &&
           (strchr(",(&|=+-*<>?", own[size - 1]) || strchr("?:&|", next[0]));
}

static bool has_any(const char *text, const char *const *words)
{
    while (*words && !strstr(text, *words)) {
        words++;
    }
    return *words != NULL;
}

bool has_word(const char *text, const char *word)
{
    while (*text != '\0' && !begins_with_word(text, word)) {
        bool was_in_word = is_in_word(*text++);
        while (was_in_word && is_in_word(*text)) {
            text++;
        }
    }
    return *text != '\0';
}

/* As in "if (op->kind == GET)" and "if (found != NULL)". */
static bool is_dispatch(const char *text)
{
    const char *last = strrchr(text, ' ');
    size_t capitals =
        last ? strspn(last + 1, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_") : 0;
    return capitals > 1 && strcmp(last + 1 + capitals, ")") == 0 &&
           !strpbrk(text, "&|") && strchr(text, '(') == strrchr(text, '(');
}

/* As in "lock.unlock();" and "UNLOCK(rf);", but not "save_unlocked(rf);". */
static bool is_unlock(const char *text)
{
    const char *word = strcasestr(text, "unlock");
    return word && word < text + strcspn(text, "(=") &&
           text_ends_with(text, ");") && !text_begins_with(word, "unlocked");
}

static enum statement_kind kind_of(const char *text)
{
    static const char *const routine[] = {
        "ASSERT(",     "assert(",     "_mutex_",     "lock_guard",
        "unique_lock", "lab_log(",    "printf(",     "apply_take(",
        "_condattr_",  "_cond_init(", "LAB_LOCKED(", NULL};
    static const char *const compares[] = {"==", "!=",  "<=",  ">=",  "&&",
                                           "||", " < ", " > ", " ? ", NULL};
    static const char *const constants[] = {" true;", " false;", " NULL;",
                                            " 0;",    " -1;",    NULL};
    text += text_begins_with(text, "else ") ? strlen("else ") : 0;
    bool is_jump =
        begins_with_word(text, "return") || begins_with_word(text, "break") ||
        begins_with_word(text, "continue") || begins_with_word(text, "goto");
    if (begins_with_word(text, "switch") ||
        (begins_with_word(text, "if") && is_dispatch(text))) {
        return STATEMENT_DISPATCH;
    }
    if (begins_with_word(text, "if") ||
        (begins_with_word(text, "while") && !strstr(text, "apply_take("))) {
        return STATEMENT_CONDITION;
    }
    if (begins_with_word(text, "for")) {
        return strstr(text, "&&") ? STATEMENT_CONDITION : STATEMENT_LOOP;
    }
    if (is_unlock(text)) {
        return STATEMENT_UNLOCK;
    }
    /* What does not end with a semicolon is the head of a function or block. */
    bool is_whole = text_ends_with(text, ";") || strchr(text, '=');
    if (!is_whole || text_ends_with(text, "= {0};") ||
        (has_any(text, routine) && !strstr(text, "snprintf("))) {
        return STATEMENT_ROUTINE;
    }
    return has_any(text, compares) ? STATEMENT_COMPARISON
           : is_jump &&
                   (!text_begins_with(text, "return ") ||
                    has_any(text, constants)) &&
                   !strchr(text, '(')
               ? STATEMENT_JUMP
               : STATEMENT_PLAIN;
}

struct statement statement_at(const struct source_lines *all, uint16_t file,
                              uint32_t line)
{
    struct statement statement = {.file = file, .first = line};
    struct text text = {statement.text, statement.text + STATEMENT_BYTES};
    char code[STATEMENT_BYTES];
    while (statement.first > 1 && line - statement.first < STATEMENT_LINES &&
           continues(all, file, statement.first - 1)) {
        statement.first--;
    }
    statement.indent = indent_of(all, file, statement.first);
    for (statement.last = statement.first;; statement.last++) {
        bool is_first = statement.last == statement.first;
        copy_code(all, file, statement.last, code);
        text_put(&text, "%s%s", is_first || text.at[-1] == '(' ? "" : " ",
                 code + (is_first ? strspn(code, "} ") : 0));
        if (statement.text[0] == '\0' ||
            statement.last - statement.first == STATEMENT_LINES ||
            !continues(all, file, statement.last)) {
            break;
        }
    }
    if (text_ends_with(statement.text, ") {")) {
        text.at[-2] = '\0';
    }
    statement.kind = kind_of(statement.text);
    return statement;
}
