/* grades_cells.h - reads the cells of a grades.csv as a batch has written them.
 * Layer: tester/grade/term. Thread-safe; nothing blocks or fails. The caller
 * owns the results, which are empty if there is no such column. */
#ifndef TESTER_GRADE_TERM_GRADES_CELLS_H
#define TESTER_GRADE_TERM_GRADES_CELLS_H

#include "tester/grade/class/table.h"

/* Without the apostrophe that a batch puts before what looks like a formula. */
char *grades_cell(const struct table *table, size_t row, const char *heading);

/* The items of a cell, such as the members of a team. */
json_t *grades_list(const struct table *table, size_t row, const char *heading);

#endif
