/* rows.h - tests that run once for each row of a table.
 * Layer: tests. The test finds the number of its row in _i. */
#ifndef TESTS_SUPPORT_ROWS_H
#define TESTS_SUPPORT_ROWS_H

#include <check.h>

#define ROWS(table)      (sizeof(table) / sizeof((table)[0]))
#define ROW_COUNT(table) ((int)ROWS(table)) /* libcheck counts with ints */

#define add_table_test(tcase, test, table)                                     \
    tcase_add_loop_test(tcase, test, 0, ROW_COUNT(table))

#endif
