/* terminal.c - fits text to the user's terminal: its width, and a pager.
 * Layer: tester/util. See terminal.h. */
#include "tester/util/terminal.h"

#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

size_t terminal_columns(int fd)
{
    struct winsize size;
    return ioctl(fd, TIOCGWINSZ, &size) == 0 ? size.ws_col : 0;
}

size_t terminal_height(int fd)
{
    struct winsize size;
    return ioctl(fd, TIOCGWINSZ, &size) == 0 ? size.ws_row : 0;
}

size_t terminal_width(void)
{
    const char *text = getenv("COLUMNS");
    uint64_t columns;
    bool is_sane = text && options_number(text, &columns) && columns >= 20 &&
                   columns <= 10000;
    return is_sane ? (size_t)columns : terminal_columns(STDOUT_FILENO);
}

/* ---- Wrapping ------------------------------------------------------------*/

/* Colour escapes and the later bytes of a UTF-8 character take no column. */
static size_t width_of(const char *text, size_t size)
{
    size_t width = 0;
    bool in_escape = false;
    for (size_t i = 0; i < size; i++) {
        in_escape |= text[i] == '\033';
        width += !in_escape && (text[i] & 0xc0) != 0x80;
        in_escape &= text[i] != 'm';
    }
    return width;
}

/* Where the command of a line begins, or else the line's end. Its options or
 * variables tell it from a sentence about make or raftlab. */
static const char *command_in(const char *line)
{
    const char *none = line + strlen(line);
    for (const char *at = line; at; at = strstr(at, ": ")) {
        at += strspn(at, ": ");
        const char *quoted = *at == '\'' ? strstr(at, "raftlab' ") : NULL;
        if (quoted && strstr(quoted, " --")) {
            return at; /* the program's path needs quotes */
        }

        const char *end = at + strcspn(at, " ");
        if (strncmp(at, "make ", 5) == 0
                ? strchr(end, '=') != NULL
                : memmem(at, (size_t)(end - at) + 1, "raftlab ", 8) &&
                      strstr(end, " --")) {
            return at;
        }
    }
    return none;
}

/* The indentation of a line's later rows. */
static size_t hang_of(const char *line, size_t columns)
{
    enum { LIST_INDENT_MAX = 12 }; /* a deeper line is a column of its own */
    size_t indent = strspn(line, " ");
    size_t digits = strspn(line + indent, "0123456789");
    size_t hang = indent == 0 || indent > LIST_INDENT_MAX ? indent : indent + 2;
    if (digits > 0 && strncmp(line + indent + digits, ". ", 2) == 0) {
        hang = indent + digits + 2;
    } else if (strncmp(line, "- ", 2) == 0) {
        hang = 2;
    }
    const char *label = strstr(line, ": "); /* a sentence follows it */
    for (const char *at = line + indent;
         (at = strstr(at, "  ")) && (!label || at <= label + 1);) {
        at += strspn(at, " ");
        size_t column = width_of(line, (size_t)(at - line));
        hang = column <= columns / 2 ? column : hang;
    }
    return hang < columns / 2 ? hang : columns / 2;
}

static const char *word_end(const char *at, bool in_command)
{
    for (bool quoted = false; *at != '\0' && (quoted || *at != ' '); at++) {
        quoted ^= in_command && *at == '\'';
        at += in_command && !quoted && at[0] == '\\' && at[1] != '\0';
    }
    return at;
}

/* Write a line without its newline, starting at *column. Its words from
 * `command` on are for a shell. */
static void wrap_line(const char *line, const char *command, size_t columns,
                      size_t *column, FILE *to)
{
    size_t hang = hang_of(line, columns);
    for (const char *at = line; *at != '\0';) {
        const char *word = at + strspn(at, " ");
        const char *end = word_end(word, word >= command);
        size_t backslash = word >= command && *end != '\0' ? 2 : 0;
        size_t width = width_of(at, (size_t)(end - at));
        if (*column + width + backslash > columns && *column > hang &&
            word > at && end > word) {
            fprintf(to, "%s\n%*s", word > command ? " \\" : "", (int)hang, "");
            *column = hang;
            width -= (size_t)(word - at);
            at = word;
        }
        fwrite(at, 1, (size_t)(end - at), to);
        *column += width;
        at = end;
    }
}

static void wrap(const char *text, size_t size, size_t columns, size_t *column,
                 FILE *to)
{
    for (const char *end = text + size; text < end;) {
        const char *newline = memchr(text, '\n', (size_t)(end - text));
        size_t length = (size_t)((newline ? newline : end) - text);
        size_t width = width_of(text, length);
        if (columns == 0 || *column + width <= columns) {
            fwrite(text, 1, length, to);
            *column += width;
        } else {
            OWNED char *line = text_of("%.*s", (int)length, text);
            wrap_line(line, command_in(line), columns, column, to);
        }
        if (newline) {
            fputc('\n', to);
            *column = 0;
        }
        text += length + (newline != NULL);
    }
}

char *terminal_wrapped(const char *text, size_t columns)
{
    struct capture capture;
    capture_begin(&capture);
    wrap(text, strlen(text), columns, &(size_t){0}, stdout);
    return capture_end(&capture);
}

void print_wrapped(size_t columns, char *text)
{
    wrap(text, strlen(text), columns, &(size_t){0}, stdout);
    free(text);
}

size_t terminal_rows(const char *text, size_t columns)
{
    OWNED char *wrapped = terminal_wrapped(text ? text : "", columns);
    size_t rows = 0;
    for (const char *at = wrapped; *at != '\0'; at += *at == '\n') {
        size_t length = strcspn(at, "\n"), width = width_of(at, length);
        rows += columns > 0 && width > 0 ? (width + columns - 1) / columns : 1;
        at += length;
    }
    return rows;
}

/* ---- Standard output -----------------------------------------------------*/

static FILE *plain, *wrapping;

static ssize_t write_wrapped(void *column, const char *text, size_t size)
{
    wrap(text, size, terminal_width(), column, plain);
    return fflush(plain) == 0 && !ferror(plain) ? (ssize_t)size : 0;
}

/* A child's output is data for its parent, or belongs to a solution. */
static void stop_wrapping(void)
{
    stdout = stdout == wrapping ? plain : stdout;
}

void terminal_wrap_stdout(void)
{
    static size_t column;
    if (terminal_width() > 0 && !wrapping) {
        plain = stdout;
        stdout = wrapping = fopencookie(
            &column, "w", (cookie_io_functions_t){.write = write_wrapped});
        LAB_ASSERT(wrapping);
        setvbuf(wrapping, NULL, _IOLBF, 0);
        pthread_atfork(NULL, NULL, stop_wrapping);
    }
}

void terminal_print_arguments(const char *label, const char *arguments)
{
    OWNED char *start = text_as_line(label), *rest = text_as_line(arguments);
    OWNED char *line = text_of("%s%s", start, rest);
    size_t columns = terminal_width();

    /* A second wrapping would break a word that is longer than a row. */
    FILE *to = stdout == wrapping ? plain : stdout;
    fflush(stdout);
    wrap_line(line, line + strlen(start), columns > 0 ? columns : SIZE_MAX,
              &(size_t){0}, to);
    fputc('\n', to);
    fflush(to);
}

/* False: there is no pager. As in git, less by default keeps colours, and
 * leaves the text on the screen. */
static bool page(const char *text)
{
    enum { NOT_FOUND = 127 }; /* the shell's status */
    fflush(stdout);
    FILE *pager = popen("pager=${RAFTLAB_PAGER-${PAGER-$(command -v less)}}; "
                        "export LESS=\"${LESS-FRX}\"; eval \"${pager:-cat}\"",
                        "w");
    if (!pager) {
        return false;
    }
    void (*former)(int) = signal(SIGINT, SIG_IGN); /* Ctrl-C is the pager's */
    fputs(text, pager);
    int status = pclose(pager);
    signal(SIGINT, former);
    return !WIFEXITED(status) || WEXITSTATUS(status) != NOT_FOUND;
}

void terminal_show(const char *text)
{
    size_t columns = terminal_width(), height = terminal_height(STDOUT_FILENO);
    OWNED char *wrapped = terminal_wrapped(text, columns);
    if (height == 0 || terminal_rows(text, columns) < height ||
        !page(wrapped)) {
        fputs(stdout == wrapping ? text : wrapped, stdout);
    }
}

void capture_begin(struct capture *capture)
{
    capture->former = stdout;
    stdout = text_stream(&capture->text, &capture->size);
}

char *capture_end(struct capture *capture)
{
    fclose(stdout);
    stdout = capture->former;
    return capture->text;
}
