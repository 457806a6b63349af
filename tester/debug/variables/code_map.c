/* code_map.c - the source lines of an instrumented plug-in.
 * Layer: tester/debug/variables. See code_map.h. */
#include "tester/debug/variables/code_map.h"

#include <stdlib.h>
#include <string.h>

/* Of one path. A forged map could otherwise make each block a whole file. */
enum { ROWS_VISITED_MAX = 2048 };

void code_map_check(struct code_map *map)
{
    if (map->file_count > CODE_FILES || map->function_count > CODE_FUNCTIONS ||
        map->row_count > CODE_ROWS) {
        map->file_count = map->function_count = map->row_count = 0;
    }
    for (uint32_t i = 0; i < map->file_count; i++) {
        journal_make_printable(map->files[i], sizeof(map->files[i]));
    }
    for (uint32_t i = 0; i < map->function_count; i++) {
        journal_make_printable(map->functions[i], sizeof(map->functions[i]));
    }
    for (uint32_t i = 0; i < map->row_count; i++) {
        struct code_row *row = &map->rows[i];
        if (row->file >= map->file_count ||
            row->function >= map->function_count) {
            row->line = 0;
        }
    }
}

const char *code_file_name(const struct code_map *map, uint16_t file)
{
    const char *slash = strrchr(map->files[file], '/');
    return slash ? slash + 1 : map->files[file];
}

uint32_t code_rows_up_to(const struct code_map *map, uint32_t offset)
{
    uint32_t low = 0, high = map->row_count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (map->rows[middle].offset <= offset) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Find the first of the solution's lines from frame *next on. */
static const struct code_row *next_frame(const struct code_map *map,
                                         const struct journal_places *site,
                                         uint32_t *next)
{
    while (*next < site->count) {
        uint32_t count = code_rows_up_to(map, site->at[(*next)++]);
        if (count > 0 && map->rows[count - 1].line > 0) {
            return &map->rows[count - 1];
        }
    }
    return NULL;
}

const struct code_row *code_of_site(const struct code_map *map,
                                    const struct journal_places *site)
{
    return next_frame(map, site, &(uint32_t){0});
}

void code_put_site(struct text *to, const struct code_map *map,
                   const struct journal_places *site)
{
    uint32_t next = 0;
    const struct code_row *own = next_frame(map, site, &next);
    const struct code_row *caller = next_frame(map, site, &next);
    if (own) {
        text_put(to, "%s:%u in %s", code_file_name(map, own->file), own->line,
                 map->functions[own->function]);
    }
    if (caller) {
        text_put(to, ", called at %s:%u", code_file_name(map, caller->file),
                 caller->line);
    }
}

static void add_line(struct code_lines *lines, const struct code_row *row)
{
    for (size_t i = lines->count; i > 0; i--) {
        if (lines->at[i - 1].line == row->line &&
            lines->at[i - 1].file == row->file) {
            return;
        }
    }
    if (row->line > 0 && lines->count < CODE_LINES_MAX) {
        lines->at[lines->count++] = *row;
    }
}

/* The first place from `start` on at which the path stood still. */
static uint32_t stop_after(const struct journal_places *path, uint32_t start)
{
    uint32_t first = UINT32_MAX;
    for (uint32_t i = path->count; i > 0 && (path->at[i - 1] & JOURNAL_STOP);
         i--) {
        uint32_t stop = path->at[i - 1] & ~JOURNAL_STOP;
        first = stop >= start && stop < first ? stop : first;
    }
    return first;
}

void code_of_path(const struct code_map *map, const struct journal_places *path,
                  struct code_lines *lines)
{
    size_t visited = 0;
    lines->count = 0;
    for (uint32_t i = 0; i < path->count && !(path->at[i] & JOURNAL_STOP);
         i++) {
        uint32_t stop = stop_after(path, path->at[i]);
        uint32_t first = code_rows_up_to(map, path->at[i]);
        if (first > 0 && !map->rows[first - 1].inherits) {
            add_line(lines, &map->rows[first - 1]);
        }
        for (uint32_t k = first;
             first > 0 && k < map->row_count && visited++ < ROWS_VISITED_MAX &&
             !map->rows[k].ends_block && map->rows[k].offset <= stop;
             k++) {
            add_line(lines, &map->rows[k]);
        }
    }
}

static int by_line(const void *a, const void *b)
{
    const struct code_row *one = a, *other = b;
    return one->file != other->file
               ? one->file - other->file
               : (one->line > other->line) - (one->line < other->line);
}

void code_put_lines(struct text *to, const struct code_map *map,
                    const struct code_lines *lines)
{
    struct code_lines sorted = *lines;
    const struct code_row *at = sorted.at;
    qsort(sorted.at, sorted.count, sizeof(*at), by_line);
    for (size_t i = 0, last; i < sorted.count; i = last + 1) {
        last = i;
        while (last + 1 < sorted.count && at[last + 1].file == at[i].file &&
               at[last + 1].line == at[last].line + 1) {
            last++;
        }
        text_put(to, "%s", i > 0 ? " " : "");
        if (i == 0 || at[i].file != at[i - 1].file) {
            text_put(to, "%s:", code_file_name(map, at[i].file));
        }
        text_put(to, "%u", at[i].line);
        if (last > i) {
            text_put(to, "-%u", at[last].line);
        }
    }
}

void code_lines_group(struct code_lines *lines)
{
    for (size_t first = 0, end; first < lines->count; first = end) {
        end = first + 1;
        for (size_t i = end; i < lines->count; i++) {
            struct code_row row = lines->at[i];
            if (row.function == lines->at[first].function) {
                memmove(&lines->at[end + 1], &lines->at[end],
                        (i - end) * sizeof(row));
                lines->at[end++] = row;
            }
        }
        qsort(&lines->at[first], end - first, sizeof(lines->at[0]), by_line);
    }
}
