/* test_gates.c - the law of gates, over every combination of results.
 * Layer: tests. The notation is that of grade_tables.h.
 *
 * Law: A flaw of form closes a gate only if that gate has several tests, and
 * all of them fail. */
#include "tests/support/suites.h"

#include <stdlib.h>
#include <string.h>

#include "tester/grade/cap.h"
#include "tester/grade/status.h"
#include "tester/util/text.h"
#include "tests/support/grade_tables.h"

/* runs: a word for each item of the rubric. */
static void check(const char *parts, const char *runs, const char *expected)
{
    struct rubric rubric = example_rubric(NULL, parts);
    json_t *standing = example_json(NULL);
    struct sheet sheet;
    sheet_init(&sheet, &rubric, standing);

    const char *word = runs;
    for (struct mark *mark = sheet.marks; *word; mark++) {
        json_t *result = example_result(word);
        mark_restore(mark, result);
        sheet_settle(&sheet, mark);
        json_decref(result);
        word += strcspn(word, " ");
        word += strspn(word, " ");
    }

    json_t *report = sheet_report(&sheet);
    example_expect(runs, report, expected);
    json_decref(report);
    sheet_free(&sheet);
    json_decref(standing);
    rubric_free(&rubric);
}

enum gate_outcome { OPENS, FLAWED, HARMED };

/* The law of docs/grading.md. Returns the test that blocks, or -1. */
static int blocking_test(const enum gate_outcome *outcomes, int count)
{
    int flawed = 0;
    for (int i = 0; i < count; i++) {
        if (outcomes[i] == HARMED) {
            return i;
        }
        flawed += outcomes[i] == FLAWED;
    }
    return count > 1 && flawed == count ? 0 : -1;
}

/* A gate of _i tests, with every combination of their results. */
START_TEST(a_gate_closes_by_any_harm_or_by_form_in_all_of_several_tests)
{
    static const struct {
        const char *runs;
        enum gate_outcome outcome;
    } results[] = {
        {"pppp", OPENS},  {"ppmm", OPENS},  {"ppff", OPENS},  {"pmmm", FLAWED},
        {"mmmm", FLAWED}, {"pfff", HARMED}, {"ffff", HARMED},
    };
    static const char *const gates[] = {"'$a'", "['$a', '$b']",
                                        "['$a', '$b', '$c']"};
    char *parts = text_of("'A': [{'test': %s, 'gate': '*'}],"
                          "'B': [{'test': '$d', 'needs': 'A'}]",
                          gates[_i - 1]);
    size_t combinations = 1;
    for (int i = 0; i < _i; i++) {
        combinations *= ROWS(results);
    }

    for (size_t number = 0; number < combinations; number++) {
        enum gate_outcome outcomes[ROWS(gates)];
        char *runs = text_of("%s", ""), *report = text_of("'tests': [");
        size_t rest = number;
        for (int i = 0; i < _i; i++, rest /= ROWS(results)) {
            outcomes[i] = results[rest % ROWS(results)].outcome;
            text_add(&runs, "%s ", results[rest % ROWS(results)].runs);
            text_add(&report, "{},");
        }
        text_add(&runs, "pppp");

        int blocker = blocking_test(outcomes, _i);
        if (blocker < 0) {
            text_add(&report, "{'verdict': 'pass', 'blocked_by': null}]");
        } else {
            text_add(&report, "{'blocked_by': '$%c'}]", 'a' + blocker);
        }

        check(parts, runs, report);
        free(report);
        free(runs);
    }
    free(parts);
}
END_TEST

SUITE(tester_gates)
{
    Suite *suite = suite_create("tester_gates");
    TCase *tc = tcase_create("gates");
    tcase_add_loop_test(
        tc, a_gate_closes_by_any_harm_or_by_form_in_all_of_several_tests, 1, 4);
    suite_add_tcase(suite, tc);
    return suite;
}
