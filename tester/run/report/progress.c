/* progress.c - the progress bar.
 * Layer: tester/run/report. See progress.h. */
#include "tester/run/report/progress.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/assert.h"
#include "tester/util/wall_clock.h"

enum { BAR_MAX = 30, COLUMNS_UNKNOWN = 80 };

static const int64_t redraw_ns = 100000000;
static const int64_t quiet_ns = 300000000; /* no bar for short runs */

void progress_init(struct progress *progress, const struct look *look,
                   uint64_t total)
{
    *progress = (struct progress){
        .on = look->error_terminal,
        .columns = look->error_columns,
        .total = total,
        .began_ns = wall_ns(),
    };
    if (progress->columns <= 0) {
        progress->columns = COLUMNS_UNKNOWN;
    }
}

/* The time left: "1:05", "2:00:00"; unknown until the first run has ended. */
static void left_text(char *text, size_t size, uint64_t done, uint64_t total,
                      double elapsed_s)
{
    if (done == 0) {
        snprintf(text, size, "-:--");
        return;
    }
    double left_s = elapsed_s * (double)(total - done) / (double)done;
    uint64_t s = (uint64_t)(left_s + 0.5);
    if (s >= 3600) {
        snprintf(text, size, "%" PRIu64 ":%02d:%02d", s / 3600,
                 (int)(s / 60 % 60), (int)(s % 60));
    } else {
        snprintf(text, size, "%d:%02d", (int)(s / 60), (int)(s % 60));
    }
}

int progress_text(char *text, size_t size, int columns, uint64_t done,
                  uint64_t total, uint64_t failed, double elapsed_s)
{
    char numbers[128];
    char left[32];
    char bar[BAR_MAX + 1];
    LAB_ASSERT(done <= total);
    double rate = elapsed_s > 0 ? (double)done / elapsed_s : 0;
    left_text(left, sizeof(left), done, total, elapsed_s);
    int used =
        snprintf(numbers, sizeof(numbers),
                 "%" PRIu64 "/%" PRIu64 "  %" PRIu64 " failed  %.0f/s  %s left",
                 done, total, failed, rate, left);
    int width = columns - used - 4; /* brackets, space, last column */
    if (width > BAR_MAX) {
        width = BAR_MAX;
    }
    if (width < 4) {
        return snprintf(text, size, "%.*s", columns - 1, numbers);
    }
    int filled = total > 0 ? (int)((uint64_t)width * done / total) : 0;
    memset(bar, '.', (size_t)width);
    memset(bar, '=', (size_t)filled);
    bar[width] = '\0';
    return snprintf(text, size, "[%s] %s", bar, numbers);
}

void progress_show(struct progress *progress, uint64_t done, uint64_t failed)
{
    char text[256];
    int64_t now = wall_ns();
    if (!progress->on || now - progress->began_ns < quiet_ns ||
        (progress->drawn && now - progress->drawn_ns < redraw_ns)) {
        return;
    }
    double elapsed_s = (double)(now - progress->began_ns) / 1e9;
    progress_text(text, sizeof(text), progress->columns, done, progress->total,
                  failed, elapsed_s);
    fprintf(stderr, "\r%s\033[K", text);
    fflush(stderr);
    progress->drawn = true;
    progress->drawn_ns = now;
}

void progress_offer_interrupt(struct progress *progress, uint64_t done)
{
    enum { PATIENCE_S = 20 };
    int64_t now = wall_ns();
    if (progress->done_ns == 0 || done != progress->done) {
        progress->done = done;
        progress->done_ns = now;
    }

    if (progress->on && !progress->has_offered &&
        (now - progress->done_ns) / 1000000000 >= PATIENCE_S) {
        progress->has_offered = true;
        progress_clear(progress);
        fprintf(stderr,
                "A run has taken %d s so far. Ctrl-C shows what it is doing.\n",
                PATIENCE_S);
    }
}

void progress_log(struct progress *progress, uint64_t done, uint64_t failed)
{
    char text[256];
    double elapsed_s = progress_elapsed_s(progress);
    int minutes = (int)(elapsed_s / 60);
    if (!progress->on && minutes > progress->logged_minutes) {
        progress->logged_minutes = minutes;
        progress_text(text, sizeof(text), progress->columns, done,
                      progress->total, failed, elapsed_s);
        fprintf(stderr, "%s\n", text);
    }
}

double progress_elapsed_s(const struct progress *progress)
{
    return (double)(wall_ns() - progress->began_ns) / 1e9;
}

void progress_clear(struct progress *progress)
{
    if (progress->drawn) {
        fputs("\r\033[K", stderr);
        fflush(stderr);
        progress->drawn = false;
    }
}
