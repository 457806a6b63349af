/* output.c - stamps what the code under test prints.
 * Layer: tester/cluster/harness. The streams are unbuffered, so each call
 * arrives on the thread of the server that makes it; the lines are assembled
 * here, one buffer for each server and stream. All memory is allocated before
 * the run: printing allocates nothing, whichever server's heap is current. */
#include "tester/cluster/harness/output.h"

#include <errno.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "base/digits.h"
#include "sim/sim.h"

enum { LINE_BYTES = 1024, STAMP_BYTES = 64 };

/* A line longer than the buffer is broken in two. */
struct line {
    int fd;
    int server; /* -1: the tester */
    sim_ns begun;
    size_t used;
    char text[LINE_BYTES];
};

static struct {
    struct line *lines; /* by server, the tester's first; two for each */
    int count;
    size_t of_tester; /* bytes, with their stamps */
    FILE *former_out, *former_err;
} output;

static void write_all(int fd, const char *text, size_t size)
{
    while (size > 0) {
        ssize_t done = write(fd, text, size);
        if (done < 0 && errno == EINTR) {
            continue;
        }
        if (done <= 0) {
            return; /* the code under test has closed the descriptor */
        }
        text += done;
        size -= (size_t)done;
    }
}

/* ---- Lines that nobody watches -------------------------------------------*/

static struct held_output *held;

void output_hold(struct held_output *shared)
{
    held = shared;
}

/* Both descriptors of a runner's child lead to the same pipe. */
static void write_held(void)
{
    if (held) {
        write_all(STDOUT_FILENO, held->text, held_output_size(held));
        held->size = 0;
    }
}

static void write_or_hold(int fd, const char *text, size_t size)
{
    if (held && size > sizeof(held->text) - held_output_size(held)) {
        write_held();
    }
    if (!held || size > sizeof(held->text)) {
        write_all(fd, text, size);
        return;
    }

    size_t at = held_output_size(held);
    memcpy(held->text + at, text, size);
    held->size = at + size;
}

/* ---- Log lines -----------------------------------------------------------*/

/* Written together, for there may be 100,000 of them. But whatever ends this
 * process, the log reaches to the last moments before it. */
static const sim_ns log_delay = 10 * SIM_MS;

static struct {
    sim_ns due;
    size_t used;
    char text[65536];
} pending;

static void flush_log(void)
{
    size_t used = pending.used;
    pending.used = 0;
    if (used > 0) {
        write_or_hold(STDOUT_FILENO, pending.text, used);
    }
}

void output_log(const char *text, size_t size)
{
    LAB_ASSERT(size <= sizeof(pending.text));
    if (size > sizeof(pending.text) - pending.used || sim_now() > pending.due) {
        flush_log();
        pending.due = sim_now() + log_delay;
    }
    memcpy(pending.text + pending.used, text, size);
    pending.used += size;
    if (sim_is_real()) {
        flush_log();
    }
}

/* ---- Lines of the code under test ----------------------------------------*/

/* With snprintf(), the stamp would cost more than the line itself. */
static char *put_stamp(char *to, const struct line *line)
{
    uint64_t us = (uint64_t)(line->begun / SIM_US);
    to = digits_put(stpcpy(to, "["), us / 1000000, 3, ' ');
    to = digits_put(stpcpy(to, "."), us % 1000000, 6, '0');
    if (line->server < 0) {
        return stpcpy(to, "] tester: ");
    }

    to = digits_put(stpcpy(to, "] server"), (uint64_t)line->server, 1, ' ');
    return stpcpy(to, ": ");
}

/* Write stamp and line with one call, and after the log so far. */
static void line_end(struct line *line)
{
    char text[STAMP_BYTES + LINE_BYTES + 1];
    LAB_ASSERT(line->used <= LINE_BYTES);
    char *end = mempcpy(put_stamp(text, line), line->text, line->used);
    *end++ = '\n';
    size_t size = (size_t)(end - text);

    flush_log();
    write_or_hold(line->fd, text, size);
    output.of_tester += line->server < 0 ? size : 0;
    line->used = 0;
}

static void line_add(struct line *line, const char *from, size_t size)
{
    for (const char *end = from + size; from < end;) {
        size_t left = (size_t)(end - from), room = LINE_BYTES - line->used;
        size_t part = left < room ? left : room;
        const char *newline = memchr(from, '\n', part);
        part = newline ? (size_t)(newline - from) : part;

        if (line->used == 0) {
            line->begun = sim_now();
        }
        memcpy(line->text + line->used, from, part);
        line->used += part;
        from += part + (newline != NULL);

        if (newline || line->used == LINE_BYTES) {
            line_end(line);
        }
    }
}

static ssize_t take(void *cookie, const char *from, size_t size)
{
    int fd = (int)(intptr_t)cookie;
    int server = sim_server();
    int former_errno = errno;
    if (!sim_active() || sim_is_real() || !output.lines ||
        server >= output.count) {
        write_held();
        write_all(fd, from, size);
    } else {
        int stream = fd == STDERR_FILENO;
        line_add(&output.lines[2 * (server + 1) + stream], from, size);
    }
    errno = former_errno;
    return (ssize_t)size;
}

static FILE *stream_new(int fd)
{
    cookie_io_functions_t calls = {.write = take};
    FILE *stream = fopencookie((void *)(intptr_t)fd, "w", calls);
    LAB_ASSERT(stream);
    setvbuf(stream, NULL, _IONBF, 0);
    return stream;
}

void output_begin(int count)
{
    LAB_ASSERT(!output.lines);
    fflush(NULL);
    output.lines =
        lab_xcalloc(2 * ((size_t)count + 1), sizeof(output.lines[0]));
    output.count = count;
    output.of_tester = 0;
    for (int i = 0; i < 2 * (count + 1); i++) {
        output.lines[i].fd = i % 2 ? STDERR_FILENO : STDOUT_FILENO;
        output.lines[i].server = i / 2 - 1;
    }
    output.former_out = stdout;
    output.former_err = stderr;
    stdout = stream_new(STDOUT_FILENO);
    stderr = stream_new(STDERR_FILENO);
}

void output_flush(int server)
{
    flush_log();
    for (int i = 0; output.lines && i < 2 * (output.count + 1); i++) {
        struct line *line = &output.lines[i];
        if (line->used > 0 && (server < 0 || line->server == server)) {
            line_end(line);
        }
    }
}

/* Do not close the streams of the run: the code under test may have closed
 * them, or may have been stopped while it used one. */
size_t output_end(void)
{
    output_flush(-1);
    write_held();
    stdout = output.former_out;
    stderr = output.former_err;
    free(output.lines);
    output.lines = NULL;
    return output.of_tester;
}
