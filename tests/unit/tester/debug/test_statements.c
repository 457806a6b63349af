/* test_statements.c - quoted statements (tester/debug/follow/statements.h).
 * Layer: tests.
 *
 * Law: The head of a `for` is quoted whole, at whichever of its semicolons,
 * commas and `&&` its lines end. */
#include "tests/support/suites.h"

#include <stdcountof.h>
#include <stdio.h>
#include <string.h>

#include "tester/debug/follow/statements.h"

/* A line may be broken at each @. */
static const char *const heads[] = {
    "for (int i = 0;@i < n;@i++)",
    "for (n = last(rf);@n > low &&@term_at(rf,@n) == term;@n--)",
    "for(char *at = name;@*at != ')' &&@strcmp(at, \"\\\"(\") != 0;@at++)",
    "for (int i = 0;@i < size(log);@i++) sum += log[i];",
};
enum { HEADS = countof(heads), BREAKS_MAX = 4 };

/* `breaks` has a bit for each @. Returns the number of lines. */
static uint32_t break_lines(char *text, unsigned breaks)
{
    uint32_t lines = 1;
    for (char *at = strchr(text, '@'); at; at = strchr(at, '@')) {
        *at = breaks % 2 ? '\n' : ' ';
        lines += breaks % 2;
        breaks /= 2;
    }
    return lines;
}

START_TEST(the_head_of_a_loop_is_quoted_whole_however_it_is_broken)
{
    char whole[STATEMENT_BYTES], source[2 * STATEMENT_BYTES];
    snprintf(whole, sizeof(whole), "%s", heads[_i]);
    break_lines(whole, 0);

    for (unsigned breaks = 0; breaks < 1U << BREAKS_MAX; breaks++) {
        snprintf(source, sizeof(source), "%s\nf();\ng();\n", heads[_i]);
        uint32_t lines = break_lines(source, breaks);
        struct source_lines all;
        source_lines_open(&all, &(struct variables){.sources = {source}});

        for (uint32_t line = 1; line <= lines + 1; line++) {
            struct statement statement = statement_at(&all, 0, line);
            ck_assert_str_eq(statement.text, line <= lines ? whole : "f();");
        }
        source_lines_close(&all);
    }
}
END_TEST

SUITE(tester_statements)
{
    Suite *suite = suite_create("tester_statements");
    TCase *loops = tcase_create("loops");
    tcase_add_loop_test(loops,
                        the_head_of_a_loop_is_quoted_whole_however_it_is_broken,
                        0, HEADS);
    suite_add_tcase(suite, loops);
    return suite;
}
