/* print_table.h - tables of results.
 * Layer: tester/run/report. */
#ifndef TESTER_RUN_REPORT_PRINT_TABLE_H
#define TESTER_RUN_REPORT_PRINT_TABLE_H

#include <jansson.h>

#include "tester/run/report/print.h"

/* The columns. On a narrow terminal a table has fewer, so that lines do not
 * wrap. */
struct table {
    const struct look *look;
    int verdict_width, name_width, seed_width;
    bool narrow;
    bool ops; /* some tests have clerks, whose calls are counted */
};
struct table table_for(const struct look *look, const struct results *results);

/* One line for each run (one seed). */
void table_run_heading(const struct table *table);
void table_run(const struct table *table, const struct results *results,
               const struct tally *result);

/* One line for each test (many seeds), then the first ten failing seeds. */
void table_test_heading(const struct table *table);
void table_test(const struct table *table, const struct results *results,
                const struct tally *result);

/* Only what follows that line. */
void table_test_notes(const struct results *results,
                      const struct tally *result);

/* One line for a test, with the cause of its first failure, and nothing else.
 */
void table_brief(const struct table *table, const struct tally *result);

/* For such a table and for a grade: a list with one warning for each rule, as
 * docs/reports.md describes it. It is printed with its length. */
void warnings_add(json_t *warnings, json_t *warning);
void warnings_collect(json_t *warnings, const struct tally *result);
void warnings_print(const json_t *warnings);

/* Print one element of such a list. */
void warning_print(const json_t *warning);

#endif
