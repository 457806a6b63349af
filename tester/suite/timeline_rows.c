/* timeline_rows.c - the rows of a timeline, and how they are made to fit.
 * Layer: tester/suite. See timeline_rows.h. */
#include "tester/suite/timeline_rows.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/util/terminal.h"
#include "tester/util/text.h"

/* The last two are the rows that the rest of the screen needs. */
enum { USUAL_WIDTH = 80, USUAL_HEIGHT = 24, FOR_VERDICT = 6, FOR_FAILURE = 13 };

struct layout {
    const char *heading;
    struct row *rows;
    size_t count;
    size_t first;   /* the row of the first event */
    size_t omitted; /* events before that row */
    size_t room;    /* on the terminal */
};

/* The caller frees it. */
static char *text_of_layout(const struct layout *layout)
{
    char *text = NULL;
    FILE *to = text_stream(&text, NULL);
    fprintf(to, "%9s  %7s  %s\n", "time", "applied", layout->heading);

    for (size_t i = 0; i < layout->count; i++) {
        const struct row *row = &layout->rows[i];
        if (i == layout->first && layout->omitted > 0) {
            fprintf(to, "%20s(%zu earlier events; --verbose shows all)\n", "",
                    layout->omitted);
        }
        fprintf(to, "%7.3f s  %7" PRIu64 "  %s", (double)row->at / 1e9,
                row->applied, row->text);
        if (row->hides > 0) {
            fprintf(to, " (after %d other%s)", row->hides,
                    row->hides == 1 ? "" : "s");
        }
        fputc('\n', to);
    }
    fclose(to);
    return text;
}

size_t timeline_height(const char *text)
{
    size_t width = terminal_width();
    return terminal_rows(text, width > 0 ? width : USUAL_WIDTH);
}

size_t timeline_room(enum timeline_size size)
{
    size_t height = terminal_height(STDOUT_FILENO);
    return (height > USUAL_HEIGHT ? height : USUAL_HEIGHT) -
           (size == TIMELINE_SHORT ? FOR_VERDICT : FOR_FAILURE);
}

static size_t height_of(const struct layout *layout)
{
    OWNED char *text = text_of_layout(layout);
    return timeline_height(text);
}

static bool is_too_long(const struct layout *layout)
{
    return layout->count > layout->room || height_of(layout) > layout->room;
}

static void remove_row(struct layout *layout, size_t at)
{
    LAB_ASSERT(at < layout->count);
    layout->count--;
    memmove(layout->rows + at, layout->rows + at + 1,
            (layout->count - at) * sizeof(*layout->rows));
}

/* They go all together, or those that are left would seem to be the only ones.
 */
static void remove_commits(struct layout *layout)
{
    for (size_t i = layout->count; i-- > 0;) {
        if (layout->rows[i].kind == ROW_COMMIT) {
            remove_row(layout, i);
        }
    }
}

/* Let the next row of this kind count an earlier one, which then goes. */
static void merge(struct layout *layout, enum row_kind kind, bool across_faults)
{
    size_t earlier = SIZE_MAX;
    for (size_t i = 0; i < layout->count && is_too_long(layout); i++) {
        struct row *row = &layout->rows[i];
        if (row->kind == ROW_FAULT && !across_faults) {
            earlier = SIZE_MAX;
        } else if (row->kind == kind) {
            if (earlier != SIZE_MAX) {
                row->hides += layout->rows[earlier].hides + 1;
                remove_row(layout, earlier);
                i--;
            }
            earlier = i;
        }
    }
}

/* The least informative rows go first. */
static void shorten(struct layout *layout, enum timeline_size size)
{
    merge(layout, ROW_SNAPSHOT, false);
    if (is_too_long(layout)) {
        remove_commits(layout);
    }
    merge(layout, ROW_LEADER, false);
    merge(layout, ROW_SNAPSHOT, true);

    while (size == TIMELINE_ABOVE_FAILURE &&
           layout->count > layout->first + 1 && is_too_long(layout)) {
        layout->omitted += 1 + (size_t)layout->rows[layout->first].hides;
        remove_row(layout, layout->first);
    }
}

size_t timeline_rows_print(struct row *rows, size_t count, const char *heading,
                           enum timeline_size size)
{
    struct layout layout = {heading, rows, count, .room = timeline_room(size)};
    layout.first = count > 0 && rows[0].kind == ROW_CHOICE;
    if (size != TIMELINE_WHOLE) {
        shorten(&layout, size);
    }

    OWNED char *text = text_of_layout(&layout);
    fputs(text, stdout);
    return height_of(&layout);
}
