/* logview.c - formats and writes the lines of a log.
 * Layer: tester/run/report. Runs on fibers of a simulated run, between
 * sim_enter() and sim_leave().
 *
 *     [  1.234567] S2 vote    text
 *
 * or, where the terminal is wide enough, with a column for each server. Only
 * one server has a text on a line, so it may go on over the columns behind:
 *
 *     [  1.234567] |         |         S2 vote    text
 *     [  1.234569] S0 net     a long text that needs more than its column */
#include "tester/run/report/logview.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/output.h"
#include "tester/run/report/event_text.h"
#include "tester/util/clean_text.h"

enum {
    STAMP_WIDTH = 13, /* "[  1.234567] " */
    WIDE_TERMINAL = 100,
    TEXT_WIDTH = 60, /* at least, for the last server */
    WIDEST_COLUMN = 30,
    NARROWEST_COLUMN = 4,
    MESSAGE_BYTES = 4096,
    SHORT_MESSAGE_BYTES = 400, /* on a terminal: it may have 100 entries */
};

static struct {
    int columns;
    bool colour;
    const char *topics;
    int servers;
    int column_width; /* of one server; 0: no columns */
} view;

/* Write the beginning of a text in the server's colour, and end the line. */
static void put_line(struct text *to, int server, const char *text,
                     size_t length)
{
    static const char *const colours[] = {"\033[36m", "\033[33m", "\033[35m",
                                          "\033[32m", "\033[34m", "\033[31m"};
    bool has_colour = view.colour && server >= 0;
    text_put(to, "%s%.*s%s\n", has_colour ? colours[server % 6] : "",
             (int)length, text, has_colour ? "\033[0m" : "");
}

/* The length of the text that fits on a line of this width. Break between words
 * unless that leaves more than half of the line empty, and never within a UTF-8
 * character. */
static size_t line_length(const char *text, int width)
{
    size_t bytes = 0;
    size_t last_space = 0;
    for (int seen = 0; text[bytes] != '\0'; bytes++) {
        bool begins = ((unsigned char)text[bytes] & 0xc0) != 0x80;
        if (begins && ++seen > width) {
            return last_space > bytes / 2 ? last_space : bytes;
        }
        if (text[bytes] == ' ') {
            last_space = bytes;
        }
    }
    return bytes;
}

/* Write the columns in front of this server's, which are empty. */
static void put_columns(struct text *to, int server)
{
    for (int i = 0; i < server; i++) {
        text_put(to, "%-*s", view.column_width, "|");
    }
}

/* Write the text in the server's column, on as many lines as it needs. */
static void put_in_column(struct text *to, int server, const char *text)
{
    enum { HANGING = 3 }; /* the lines after the first */
    int width = view.columns - STAMP_WIDTH - server * view.column_width;
    size_t length = line_length(text, width);
    put_columns(to, server);
    for (;;) {
        put_line(to, server, text, length);
        text += length;
        text += strspn(text, " ");
        if (*text == '\0') {
            return;
        }
        length = line_length(text, width - HANGING);
        text_put(to, "%*s", STAMP_WIDTH, "");
        put_columns(to, server);
        text_put(to, "%*s", HANGING, "");
    }
}

/* Make a text of the code under test one line that a terminal shows as it is.
 * Many end with a newline, as for printf(). */
static void make_safe(char *text)
{
    size_t length = strlen(text);
    while (length > 0 && text[length - 1] == '\n') {
        text[--length] = '\0';
    }
    for (size_t at = 0, size; at < length; at += size) {
        const uint8_t *next = (const uint8_t *)text + at;
        size = utf8_character(next, length - at);
        if (*next == '\n' || *next == '\t') {
            text[at] = ' ';
        } else if (size == 0 || clean_is_control(next)) {
            text[at] = '?';
            size = 1;
        }
    }
}

/* Write "S2 vote    message". */
static void describe(char *text, size_t size, int server, const char *topic,
                     const char *message)
{
    const struct lab *lab = lab_running();
    char name[32] = "--";
    if (server >= view.servers) {
        snprintf(name, sizeof(name), "C%d", server - view.servers);
    } else if (server >= 0 && lab && lab_server(lab, server)->group->gid > 0) {
        snprintf(name, sizeof(name), "S%d/G%d", server,
                 lab_server(lab, server)->group->gid);
    } else if (server >= 0) {
        snprintf(name, sizeof(name), "S%d", server);
    }
    snprintf(text, size, "%s %-7s %s", name, topic, message);
    make_safe(text);
}

size_t logview_format(char *text, size_t size, sim_ns now, int server,
                      const char *topic, const char *message)
{
    static char line[MESSAGE_BYTES + 64];
    struct text to = {text, text + size};
    unsigned long long us = now / SIM_US;
    describe(line, sizeof(line), server, topic, message);
    text_put(&to, "[%3llu.%06llu] ", us / 1000000, us % 1000000);
    if (view.column_width > 0) {
        bool has_column = server >= 0 && server < view.servers;
        put_in_column(&to, has_column ? server : 0, line);
    } else {
        put_line(&to, server, line, strlen(line));
    }
    return (size_t)(to.at - text);
}

static void show(void *context, const struct event *event)
{
    static char message[MESSAGE_BYTES], line[4 * MESSAGE_BYTES];
    size_t size = sizeof(message);
    const char *topic = event_topic(event);
    (void)context;
    if (!topic || !lab_log_lists(view.topics, topic)) {
        return;
    }
    if (view.column_width > 0 && event->kind != EVENT_LOG) {
        size = SHORT_MESSAGE_BYTES;
    }
    int server = event_describe(event, message, size);
    output_log(line, logview_format(line, sizeof(line), event->at, server,
                                    topic, message));
}

void logview_init(int columns, bool colour)
{
    view.columns = columns;
    view.colour = colour;
}

void logview_select(const char *topics, int servers)
{
    view.topics = topics;
    view.servers = servers;
    view.column_width = 0;
    if (view.columns >= WIDE_TERMINAL && servers > 1) {
        int width = (view.columns - STAMP_WIDTH - TEXT_WIDTH) / (servers - 1);
        view.column_width = width < NARROWEST_COLUMN ? 0
                            : width > WIDEST_COLUMN  ? WIDEST_COLUMN
                                                     : width;
    }
    if (topics) {
        lab_log_select(topics, tell_log);
        event_text_begin(servers);
        observe(show, NULL);
    }
}
