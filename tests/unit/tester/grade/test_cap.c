/* test_cap.c - reading the runs that cause the safety cap from a report.
 * Layer: tests. test_sheet.c has the rules of the cap. */
#include "tests/support/suites.h"

#include "tester/grade/cap.h"
#include "tests/support/grade_tables.h"

START_TEST(a_missing_count_of_unsafe_runs_or_crashes_is_not_zero)
{
    static const char *const rows[] = {"'unsafe_runs': 0", "'crashed_runs': 0"};
    for (size_t i = 0; i < ROWS(rows); i++) {
        struct capping_runs capping;
        json_t *row = example_json(rows[i]);
        ck_assert(!capping_read(&capping, row));
        json_decref(row);
    }
}
END_TEST

SUITE(tester_cap)
{
    Suite *suite = suite_create("tester_cap");
    TCase *tc = tcase_create("cap");
    tcase_add_test(tc, a_missing_count_of_unsafe_runs_or_crashes_is_not_zero);
    suite_add_tcase(suite, tc);
    return suite;
}
