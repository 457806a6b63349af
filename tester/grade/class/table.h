/* table.h - a CSV file as spreadsheets and platforms save it.
 * Layer: tester/grade/class. Not thread-safe. Functions that return false have
 * printed why. */
#ifndef TESTER_GRADE_CLASS_TABLE_H
#define TESTER_GRADE_CLASS_TABLE_H

#include <jansson.h>

#include "tester/grade/class/table_text.h"

enum { TABLE_CELLS_MAX = 2000000, TABLE_COLUMNS_MAX = 4096 };

struct table {
    char *path;
    json_t *rows;  /* lists of strings in UTF-8, exactly as in the file */
    json_t *lines; /* for each row, the line on which it begins */
    size_t count, columns;
    size_t first;     /* the first row after the headings, if there are any */
    json_t *headings; /* their lower-case letters and digits; or NULL */
    json_t *same_ids; /* for each column, a kind or null: same_ids.h; or NULL */
    char delimiter;
    bool is_old; /* see struct table_file */
    bool marked; /* it began with a byte order mark */
};

/* Read a file with commas, semicolons or tabs. The first row that has one of
 * the words in `headings` holds the headings, and the rows above it are a
 * title. Free the table in any case. */
[[nodiscard]] bool table_read(struct table *table, struct table_file file,
                              const char *headings);
void table_free(struct table *table);

/* A cell without the blanks around it; "" if there is none. The caller frees
 * it. */
char *table_cell(const struct table *table, size_t row, size_t column);

/* The letters and digits of a heading; "" if there is none. It is borrowed. */
const char *table_heading(const struct table *table, size_t column);

/* Does the column have one of these headings? Here and above, words are
 * separated by spaces. */
bool table_column_is(const struct table *table, size_t column,
                     const char *words);

/* The first such column, or -1. */
int table_column(const struct table *table, const char *words);

/* The line of the file on which a row begins. */
int table_line(const struct table *table, size_t row);

/* Print "PATH:LINE: " and a message, and return false. */
[[gnu::format(printf, 3, 4)]] bool
table_complain(const struct table *table, size_t row, const char *format, ...);

/* Read a number such as "+2", "1.5", "1,5" or "1.5E+01", below a million. */
[[nodiscard]] bool table_number(const char *cell, double *number);

#endif
