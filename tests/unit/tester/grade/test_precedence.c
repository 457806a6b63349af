/* test_precedence.c - a group of failures is represented by the test that
 * "raftlab next" reaches first, or else by its gate.
 * Layer: tests. The rule is that of tester/grade/README.md, "The failure that a
 * grade shows". */
#include "tests/support/suites.h"

#include <string.h>

#include "base/random.h"
#include "tester/grade/losses.h"
#include "tester/grade/precedence.h"
#include "tester/grade/sheet.h"
#include "tester/grade/status.h"
#include "tester/suite/ladder.h"
#include "tester/util/text.h"
#include "tests/support/grade_tables.h"

static const char *const lab_names[] = {"raft", "kvraft", "kvsrv1", "shardkv1"};

/* The names of the tests, as the command would run them. */
static json_t *order_of_next(const struct options *options)
{
    json_t *steps = ladder_read(options), *order = json_array();
    ck_assert(steps);

    for (size_t i = 0; i < json_array_size(steps); i++) {
        const char *words[32];
        struct options step = {.names = words};
        const json_t *word;
        while ((word = member_at(json_array_get(steps, i), "tests",
                                 (size_t)step.name_count))) {
            ck_assert_int_lt(step.name_count, ROWS(words));
            words[step.name_count++] = json_string_value(word);
        }

        struct selection selection;
        ck_assert(selection_make(&step, &selection));
        for (size_t k = 0; k < selection.count; k++) {
            json_array_append_new(order, json_string(selection.tests[k]->name));
        }
        free(selection.tests);
    }
    json_decref(steps);
    return order;
}

/* Drawn tests fail in one way. A gate among them stays open. */
static json_t *drawn_report(const struct rubric *rubric, uint64_t seed)
{
    struct sheet sheet;
    sheet_init(&sheet, rubric, NULL);

    for (size_t i = 0; i < rubric->count; i++) {
        struct mark *mark = &sheet.marks[i];
        mark->failed = random_below(random_at(seed, i), 2 + seed % 16) == 0 &&
                       !(mark->item->gate && mark_runs(mark) < 2);
        mark->passed = mark_runs(mark) - mark->failed;
        if (mark->failed) {
            json_object_set_new(mark->details, "failure",
                                json_pack("{s:s, s:s}", "cause", "the same",
                                          "what", mark->item->name));
        }
        sheet_settle(&sheet, mark);
    }

    json_t *report = sheet_report(&sheet);
    grade_status_set(report, GRADE_GRADED);
    sheet_free(&sheet);
    return report;
}

static bool has_failed(const json_t *rows, const char *name)
{
    return member_number(element_with(rows, "name", name), "failed") > 0;
}

/* NULL: there is no such failure. */
static const char *first_failed(const struct rubric *rubric, const json_t *rows,
                                const json_t *order, bool needs_gate)
{
    for (size_t i = 0; i < json_array_size(order) + rubric->count; i++) {
        bool is_task = i < json_array_size(order);
        const char *name = is_task
                               ? json_string_value(json_array_get(order, i))
                               : rubric->items[i - json_array_size(order)].name;
        if (has_failed(rows, name) &&
            (is_task || !needs_gate || rubric_item_named(rubric, name)->gate)) {
            return name;
        }
    }
    return NULL;
}

START_TEST(a_group_is_shown_by_its_earliest_task_or_its_gate)
{
    struct options options = {.grade.lab = lab_names[_i]};
    struct rubric rubric = {.count = 0};
    ck_assert(rubric_add_lab(&rubric, lab_names[_i]));
    precedence_assign(&rubric, &options);
    precedence_mark_basic(&rubric, &options);
    json_t *order = order_of_next(&options);

    int groups = 0;
    for (uint64_t seed = 0; seed < 32; seed++) {
        json_t *report = drawn_report(&rubric, seed);
        const json_t *rows = json_object_get(report, "tests");
        const char *wanted = first_failed(&rubric, rows, order, true);
        wanted = wanted ? wanted : first_failed(&rubric, rows, order, false);

        for (int for_student = 0; wanted && for_student <= 1; for_student++) {
            json_t *causes = losses_of(report, for_student);
            const json_t *cause = element_with(causes, "cause", "the same");
            ck_assert_str_eq(member_text(cause, "first"), wanted);
            ck_assert_str_eq(member_text(cause, "sentence"), wanted);
            groups += member_number(cause, "tests") > 1;
            json_decref(causes);
        }

        for (size_t i = 0; i < rubric.count; i++) {
            const json_t *row = json_array_get(rows, i);
            if (json_object_get(row, "failure")) {
                const json_t *shown = precedence_representative(rows, row);
                ck_assert_str_eq(member_text(shown, "name"), wanted);
            }
        }
        json_decref(report);
    }
    ck_assert_int_gt(groups, 10);

    json_decref(order);
    rubric_free(&rubric);
}
END_TEST

SUITE(tester_precedence)
{
    Suite *suite = suite_create("tester_precedence");
    TCase *tc = tcase_create("precedence");
    tcase_set_timeout(tc, 120);
    tcase_add_loop_test(tc, a_group_is_shown_by_its_earliest_task_or_its_gate,
                        0, ROWS(lab_names));
    suite_add_tcase(suite, tc);
    return suite;
}
