/* test_stages.c - what Gradescope shows says nothing of what it shows later.
 * Layer: tests. The notation is that of grade_tables.h and scripted_workers.h.
 */
#include "tests/support/suites.h"

#include <string.h>

#include "base/random.h"
#include "tester/cluster/harness/impl.h"
#include "tester/grade/exam.h"
#include "tester/grade/feedback.h"
#include "tester/grade/formats.h"
#include "tester/grade/status.h"
#include "tester/util/files.h"
#include "tester/util/text.h"
#include "tests/support/grade_tables.h"
#include "tests/support/scripted_workers.h"
#include "tests/support/seeds.h"

enum { TESTS = 5, PARTS_MAX = 4 };

static uint64_t key, draws;

static size_t below(size_t bound)
{
    return (size_t)random_below(random_at(key, draws++), bound);
}

#define ONE_OF(list) (list)[below(ROWS(list))]

/* ---- Drawing ------------------------------------------------------------*/

struct drawn_rubric {
    char *top, *parts;
};

static void add_row(char **text, const char *subject, size_t part)
{
    size_t points = 1 + below(3);
    text_add(text, "%s{%s, 'points': %zu, 'visibility': '%s'",
             text_ends_with(*text, "[") ? "" : ", ", subject, points,
             visibility_words[below(2) ? VISIBLE : below(HIDDEN + 1)]);
    if (part > 0 && below(3) == 0) {
        text_add(text, ", 'needs': 'P%zu'", below(part));
    }
    text_add(text, "%s}", below(3) == 0 ? ", 'gate': '*'" : "");
}

static struct drawn_rubric draw_rubric(void)
{
    size_t excused = below(3), stopped = 1 + below(2);
    struct drawn_rubric drawn = {
        text_of("'safety_cap': 0.5, 'cap_crashes': true, 'cap_unfinished': "
                "true, 'excused_tests': %zu, 'stopped_tests': %zu, "
                "'budget_s': 100, 'partial_credit': %s",
                excused, stopped, below(2) ? "true" : "false"),
        text_of("'P0': [")};

    size_t part = 0, races_after = below(2 * TESTS);
    for (size_t i = 0; i < TESTS; i++) {
        if (i > 0 && part + 1 < PARTS_MAX && below(2)) {
            text_add(&drawn.parts, "], 'P%zu': [", ++part);
        }

        char *test = text_of("'test': '$%c'", (int)('a' + i));
        int raced = (int)below(TESTS - 1);
        char *races =
            text_of("'races': ['$%c', '$%c'], 'only_races': %s", 'a' + raced,
                    'b' + raced, below(2) ? "true" : "false");
        add_row(&drawn.parts, test, part);
        if (i == races_after) {
            add_row(&drawn.parts, races, part);
        }
        free(races);
        free(test);
    }
    text_add(&drawn.parts, "]");
    return drawn;
}

/* What a test does, also when the check for races repeats it. */
struct behaviour {
    const char *runs;
    int seconds;
};

static struct behaviour draw_behaviour(void)
{
    static const char *const runs[] = {"pppp", "pppp", "pppp", "nnnn", "nnnn",
                                       "ffff", "pppf", "pppu", "pppc", "h---",
                                       "ppp?", "tttt", "mmmm"};
    static const int seconds[] = {1, 1, 1, 1, 30, 60, 90, 1000};
    const char *drawn = ONE_OF(runs);
    return (struct behaviour){drawn, ONE_OF(seconds)};
}

static char *script_of(const struct behaviour *tests)
{
    char *script = NULL, *costs = NULL;
    for (int i = 0; i < TESTS; i++) {
        text_add(&script, "'$%c': '%s', 'race $%c': '%s', ", 'a' + i,
                 tests[i].runs, 'a' + i, tests[i].runs);
        text_add(&costs, "%s'$%c': %d", i > 0 ? ", " : "", 'a' + i,
                 tests[i].seconds);
    }
    text_add(&script, "'seconds': {%s}", costs);
    free(costs);
    return script;
}

/* ---- Grading ------------------------------------------------------------*/

static json_t *results; /* the file for Gradescope, as it was last written */
static double timeout_s;

static void publish(const struct exam *exam, enum grade_status status)
{
    json_t *report = sheet_report(&exam->sheet);
    grade_status_set(report, status);
    json_t *feedback = feedback_in_stages(&exam->sheet, report);
    struct bytes file = bytes_formatted(format_gradescope, feedback);

    json_decref(results);
    results = json_loadb((const char *)file.data, file.size, 0, NULL);
    ck_assert_ptr_nonnull(results);

    bytes_free(&file);
    json_decref(feedback);
    json_decref(report);
}

/* After its timeout, the platform has the last file from before. */
static bool on_mark(struct exam *exam, const struct mark *mark)
{
    (void)mark;
    bool is_in_time = exam->budget.asleep_s <= timeout_s;
    if (is_in_time) {
        publish(exam, GRADE_UNFINISHED);
    }
    return is_in_time;
}

/* The caller owns the file. */
static json_t *grade(const struct terms *terms, const char *script)
{
    struct exam exam = {.candidate = {.terms = terms,
                                      .plain.roles = ROLE_RAFT,
                                      .race.roles = ROLE_RAFT},
                        .budget = budget_begin(terms_budget_s(terms)),
                        .situations = json_object(),
                        .marked = on_mark,
                        .set_aside = on_mark};
    exam.candidate.budget = &exam.budget;
    exam.budget.slowness = 1;
    sheet_init(&exam.sheet, &terms->rubric, NULL);

    workers_follow(script);
    publish(&exam, GRADE_UNFINISHED);
    if (exam_run(&exam)) {
        publish(&exam, GRADE_GRADED);
    }

    json_decref(exam.situations);
    sheet_free(&exam.sheet);
    candidate_close(&exam.candidate);

    json_t *file = results;
    results = NULL;
    return file;
}

static enum visibility visibility_of(const json_t *row)
{
    enum visibility found = VISIBLE;
    while (!member_is(row, "visibility", visibility_words[found])) {
        ck_assert_int_lt(found++, HIDDEN);
    }
    return found;
}

/* What a student sees at that time, by Gradescope's specification. Takes over
 * the file; the caller frees the text. */
static char *screen_of(json_t *file, enum visibility now)
{
    json_t *rows = json_object_get(file, "tests");
    for (size_t i = json_array_size(rows); i-- > 0;) {
        if (visibility_of(json_array_get(rows, i)) > now) {
            json_array_remove(rows, i);
            json_object_del(file, "score");
        }
    }
    json_object_del(file, "extra_data");

    char *screen = json_dumps(file, JSON_SORT_KEYS);
    json_decref(file);
    return screen;
}

static char *screen_for(const struct terms *terms,
                        const struct behaviour *tests, enum visibility now)
{
    char *script = script_of(tests);
    char *screen = screen_of(grade(terms, script), now);
    free(script);
    return screen;
}

/* ---- The law ------------------------------------------------------------*/

/* Draw anew each test whose row is shown after that time. Returns how many. */
static size_t vary_later(const struct terms *terms, struct behaviour *tests,
                         enum visibility now)
{
    size_t varied = 0, number = 0;
    json_t *file = grade(terms, NULL);
    size_t first = member_is(member_at(file, "tests", 0), "name", "Summary");
    for (size_t i = 0; i < terms->rubric.count; i++) {
        if (terms->rubric.items[i].kind != ITEM_TEST) {
            continue;
        }
        if (visibility_of(member_at(file, "tests", first + i)) > now) {
            tests[number] = draw_behaviour();
            varied++;
        }
        number++;
    }
    json_decref(file);
    return varied;
}

START_TEST(grades_that_differ_only_in_later_tests_look_the_same)
{
    uint64_t seeds = test_seeds(5000), pairs = 0;
    for (uint64_t seed = 0; seed < seeds; seed++) {
        key = random_key(seed, 0);
        draws = 0;
        struct drawn_rubric drawn = draw_rubric();
        struct terms terms = workers_terms(drawn.top, drawn.parts);
        enum visibility now = (enum visibility)below(HIDDEN);
        timeout_s = below(3) ? 1e9 : (double)below(200);

        struct behaviour tests[TESTS];
        for (size_t i = 0; i < TESTS; i++) {
            tests[i] = draw_behaviour();
        }
        char *one = screen_for(&terms, tests, now);
        pairs += vary_later(&terms, tests, now) > 0;
        char *other = screen_for(&terms, tests, now);

        size_t same = 0;
        while (one[same] && one[same] == other[same]) {
            same++;
        }
        ck_assert_msg(one[same] == other[same],
                      "seed %d, %s, %s:\n%.200s\n%.200s", (int)seed,
                      visibility_words[now], drawn.parts, one + same,
                      other + same);

        free(other);
        free(one);
        terms_close(&terms);
        free(drawn.parts);
        free(drawn.top);
    }
    ck_assert_uint_gt(pairs, seeds / 2);
}
END_TEST

/* ---- Examples, which also show that no more is withheld -----------------*/

#define LATER(test) "{'test': '" test "', 'visibility': 'after_published'"
#define NOW         "{'visibility': 'visible'}"
#define THEN        "{'visibility': 'after_published'}"

static const struct {
    const char *name, *parts, *file, *script, *top;
} examples[] = {
    {"the summary comes with the last test", "'A': ['$a', " LATER("$b") "}]",
     "'output': '', 'score': 2, 'tests': [{'name': 'Summary', 'visibility': "
     "'after_published', 'score': null, 'status': null, 'output': 'some tests "
     "were not applicable, so 1 of 1 points count as 2 of 2\\n'}, " NOW
     ", " THEN "]",
     .script = "'$b': 'nnnn'"},
    {"without later tests it is at the top", "'A': ['$a', '$b']",
     "'output': 'some tests were not applicable, so 1 of 1 points count as 2 "
     "of 2\\n', 'tests': [" NOW ", " NOW "]",
     .script = "'$b': 'nnnn'"},
    {"a test waits for what it needs, and so does the next",
     "'A': ['$a', " LATER("$b") "}], 'B': [{'test': '$c', 'needs': 'A'}],"
                                "'C': [{'test': '$d', 'needs': 'B'}]",
     .file = "'tests': [" THEN ", " NOW ", " THEN ", " THEN ", " THEN "]"},
    {"of a part with a gate, it needs only the gate",
     "'A': [{'test': '$a', 'gate': '*'}, " LATER(
         "$b") "}], 'B': [{'test': '$c', 'needs': 'A'}]",
     .file = "'tests': [" THEN ", " NOW ", " THEN ", " NOW "]"},
    {"a check for races waits for its tests",
     "'A': [{'races': '$b'}, {'races': '$a', 'name': 'r'}, '$a', " LATER(
         "$b") "}]",
     .file = "'tests': [" THEN ", " THEN ", " NOW ", " NOW ", " THEN "]"},
    {"and for the gate that decides whether it runs them",
     "'A': [{'test': '$a', 'visibility': 'after_published', 'gate': '*'}, "
     "'$b'], 'B': [{'races': '$b', 'only_races': true}]",
     .file = "'tests': [" THEN ", " THEN ", " NOW ", " THEN "]"},
    {"an excuse that a cheaper test may take is left open",
     "'A': [{'test': '$a', 'points': 2}, " LATER("$b") "}]",
     "'score': 3, 'tests': [{}, {'visibility': 'visible', 'max_score': null, "
     "'status': null}, {}]",
     "'$a': 'nnnn'", "'excused_tests': 1"},
    {"no other excuse is", "'A': ['$a', " LATER("$b") ", 'points': 2}]",
     "'tests': [{}, {'max_score': 0}, {}]", "'$a': 'nnnn'",
     "'excused_tests': 1"},
    {"an endless test takes no time from a later one",
     "'A': ['$a', '$b', " LATER("$c") "}, " LATER("$d") "}]",
     "'tests': [{}, {'score': 0}, {'score': 0}, {'score': 1}, {'score': 1}]",
     "'seconds': {'$a': 1000, '$b': 1000, '$c': 90}", "'budget_s': 100"},
};

START_TEST(a_result_is_withheld_only_as_far_as_it_must_be)
{
    timeout_s = 1e9;
    struct terms terms = workers_terms(examples[_i].top, examples[_i].parts);
    json_t *file = grade(&terms, examples[_i].script);
    example_expect(examples[_i].name, file, examples[_i].file);
    json_decref(file);
    terms_close(&terms);
}
END_TEST

SUITE(tester_stages)
{
    Suite *suite = suite_create("tester_stages");
    TCase *tc = tcase_create("stages");
    tcase_add_test(tc, grades_that_differ_only_in_later_tests_look_the_same);
    tcase_add_loop_test(tc, a_result_is_withheld_only_as_far_as_it_must_be, 0,
                        ROWS(examples));
    suite_add_tcase(suite, tc);
    return suite;
}
