/* text.c - strings on the heap.
 * Layer: tester/util. See text.h. */
#include "tester/util/text.h"

#include <ctype.h>
#include <string.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "base/text_file.h"
#include "tester/util/clean_text.h"

static char *append(char *text, const char *format, va_list arguments)
{
    char *tail;
    int length = vasprintf(&tail, format, arguments);
    size_t used = text ? strlen(text) : 0;
    LAB_ASSERT(length >= 0);
    text = lab_xrealloc(text, used + (size_t)length + 1);
    strcpy(text + used, tail);
    free(tail);
    return text;
}

char *text_of(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    char *text = append(NULL, format, arguments);
    va_end(arguments);
    return text;
}

void text_add(char **text, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    *text = append(*text, format, arguments);
    va_end(arguments);
}

void text_replace(char **text, const char *old, const char *with)
{
    char *result = NULL;
    const char *rest = *text;
    for (const char *at; (at = strstr(rest, old)); rest = at + strlen(old)) {
        text_add(&result, "%.*s%s", (int)(at - rest), rest, with);
    }
    text_add(&result, "%s", rest);
    free(*text);
    *text = result;
}

FILE *text_stream(char **text, size_t *size)
{
    static _Thread_local size_t unused;
    FILE *stream = open_memstream(text, size ? size : &unused);
    LAB_ASSERT(stream);
    return stream;
}

void text_print_lines(const char *prefix, const char *lines, FILE *to)
{
    while (lines && *lines != '\0') {
        size_t length = strcspn(lines, "\n");
        fprintf(to, "%s%.*s\n", prefix, (int)length, lines);
        lines += length + (lines[length] == '\n');
    }
}

bool text_begins_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

char *text_as_line(const char *text)
{
    char *line = lab_xstrdup(text);
    clean_line(line, strlen(line) + 1);
    return line;
}

bool text_ends_with(const char *text, const char *end)
{
    size_t length = strlen(text), tail = strlen(end);
    return length > tail && strcmp(text + length - tail, end) == 0;
}

const char *text_base_name(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash ? slash + 1 : path;
}

char *text_for_shell(const char *word)
{
    char *escaped = text_of("%s", "");
    bool plain = word[0] != '\0';
    for (const char *at = word; *at != '\0'; at++) {
        plain &= isalnum((unsigned char)*at) || strchr("-_./=:,@%+", *at);
        text_add(&escaped, *at == '\'' ? "'\\'%c" : "%c", *at);
    }
    char *text = text_of(plain ? "%s" : "'%s'", escaped);
    free(escaped);
    return text;
}

void format_escaped(const char *text, FILE *to)
{
    for (; *text != '\0'; text++) {
        if (strchr("&<>\"'", *text)) {
            fprintf(to, "&#%d;", *text);
        } else if (strncmp(text, "\xef\xbf\xbe", 3) == 0 ||
                   strncmp(text, "\xef\xbf\xbf", 3) == 0) {
            fputc('?', to); /* valid UTF-8, but not XML 1.0 */
            text += 2;
        } else {
            fputc(*text, to);
        }
    }
}
