/* grades_cells.c - reads the cells of a grades.csv.
 * Layer: tester/grade/term. See grades_cells.h. */
#include "tester/grade/term/grades_cells.h"

#include <string.h>

#include "base/owned.h"
#include "tester/grade/class/summary.h"
#include "tester/util/text.h"

char *grades_cell(const struct table *table, size_t row, const char *heading)
{
    char *cell = table_cell(table, row, (size_t)table_column(table, heading));
    if (cell[0] == '\'' && strspn(cell + 1, "=+-@") > 0) {
        memmove(cell, cell + 1, strlen(cell));
    }
    return cell;
}

json_t *grades_list(const struct table *table, size_t row, const char *heading)
{
    json_t *list = json_array();
    OWNED char *cell = grades_cell(table, row, heading);
    for (const char *at = cell; *at != '\0';) {
        const char *end = strstr(at, SUMMARY_SEPARATOR);
        size_t length = end ? (size_t)(end - at) : strlen(at);
        json_array_append_new(list, json_stringn(at, length));
        at += length + (end ? strlen(SUMMARY_SEPARATOR) : 0);
    }
    return list;
}
