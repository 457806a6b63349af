/* code_map.c - the source lines of an instrumented plug-in.
 * Layer: tester/debug/variables. See code_map.h. */
#include "tester/debug/variables/code_map.h"

#include "tester/util/clean_text.h"

void code_map_check(struct code_map *map)
{
    if (map->file_count > CODE_FILES || map->function_count > CODE_FUNCTIONS ||
        map->row_count > CODE_ROWS) {
        map->file_count = map->function_count = map->row_count = 0;
    }
    for (uint32_t i = 0; i < map->file_count; i++) {
        clean_line(map->files[i], sizeof(map->files[i]));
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

const struct code_row *code_row_of(const struct code_map *map,
                                   const char *function, int line)
{
    for (uint32_t i = 0; line > 0 && i < map->row_count; i++) {
        if (map->rows[i].line == (uint32_t)line &&
            strcmp(map->functions[map->rows[i].function], function) == 0) {
            return &map->rows[i];
        }
    }
    return NULL;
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

const char *code_put_site(struct text *to, const struct code_map *map,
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
    return own ? map->functions[own->function] : "";
}
