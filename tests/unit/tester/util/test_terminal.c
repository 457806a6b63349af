/* test_terminal.c - wrapped text stays readable, and commands stay pasteable.
 * Layer: tests. */
#include <check.h>
#include <stdlib.h>

#include "tester/util/terminal.h"
#include "tests/support/suites.h"

#define WRAPS(text, wanted)                                                    \
    do {                                                                       \
        char *got = terminal_wrapped(text, 24);                                \
        ck_assert_str_eq(got, wanted);                                         \
        free(got);                                                             \
    } while (0)

START_TEST(later_rows_hang)
{
    WRAPS("one two three four five six\n", "one two three four five\nsix\n");
    WRAPS("  one two three four five", "  one two three four\n    five");
    WRAPS("  1. one two three four five", "  1. one two three four\n     five");
    WRAPS("  -x   one two three four", "  -x   one two three\n       four");
}
END_TEST

START_TEST(colours_and_utf8_are_measured_as_shown)
{
    WRAPS("\033[31mFAIL\033[0m §§§§§§§§§ §§§§§§§§§",
          "\033[31mFAIL\033[0m §§§§§§§§§ §§§§§§§§§");
}
END_TEST

START_TEST(commands_are_broken_with_backslashes)
{
    WRAPS("Next: make why TEST=Basic SEED=3",
          "Next: make why \\\nTEST=Basic SEED=3");
    WRAPS("see: ./raftlab --impl 'a b c'", "see: ./raftlab --impl \\\n'a b c'");
    WRAPS("note: raftlab cannot see this", "note: raftlab cannot see\nthis");
}
END_TEST

START_TEST(rows_are_counted_after_wrapping)
{
    ck_assert_uint_eq(terminal_rows("aaaaaa bbbbbb cccccc\n\n", 10), 4);
    ck_assert_uint_eq(terminal_rows("aaaaaaaaaaaaaaa", 10), 2);
    ck_assert_uint_eq(terminal_rows("aaaaaa bbbbbb\n", 0), 1);
    ck_assert_uint_eq(terminal_rows(NULL, 10), 0);
}
END_TEST

SUITE(tester_terminal)
{
    Suite *suite = suite_create("tester_terminal");
    TCase *tc = tcase_create("terminal");
    tcase_add_test(tc, later_rows_hang);
    tcase_add_test(tc, colours_and_utf8_are_measured_as_shown);
    tcase_add_test(tc, commands_are_broken_with_backslashes);
    tcase_add_test(tc, rows_are_counted_after_wrapping);
    suite_add_tcase(suite, tc);
    return suite;
}
