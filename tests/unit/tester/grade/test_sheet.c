/* test_sheet.c - each rule that leads from runs to a score, by example.
 * Layer: tests. The rules are those of docs/grading.md, and the notation is
 * that of grade_tables.h. */
#include "tests/support/suites.h"

#include <string.h>

#include "tester/grade/cap.h"
#include "tester/grade/status.h"
#include "tester/util/text.h"
#include "tests/support/grade_tables.h"

struct example {
    const char *name;
    /* A word for each item: its runs, or why it has none. B: it is over the
     * budget; L: the submission lacks its code; X: it is not checked. */
    const char *runs;
    const char *report;
    const char *top, *standing;
    bool opts_out;
};

#define ACCEPTS(what) "'corrections': [{'accept': '" what "'}]"
#define CAPS "'safety_cap': 0.9, 'cap_crashes': true, 'cap_unfinished': true"

static void fill_in(struct sheet *sheet, struct mark *mark, const char *runs)
{
    mark->over_budget = runs[0] == 'B';
    mark->lacks_code = runs[0] == 'L';
    if (strchr("BLX", runs[0])) {
        sheet_skip(mark, runs[0] == 'X' ? MARK_NOT_CHECKED : MARK_NOT_RUN, "");
        return;
    }

    json_t *result = example_result(runs);
    mark_restore(mark, result);
    sheet_settle(sheet, mark);
    json_decref(result);
}

static void check(const char *parts, const struct example *example)
{
    struct rubric rubric = example_rubric(example->top, parts);
    json_t *standing = example_json(example->standing);
    struct sheet sheet;
    sheet_init(&sheet, &rubric, standing);
    sheet.opts_out = example->opts_out;

    const char *runs = example->runs;
    for (struct mark *mark = sheet.marks; *runs; mark++) {
        fill_in(&sheet, mark, runs);
        runs += strcspn(runs, " ");
        runs += strspn(runs, " ");
    }

    json_t *report = sheet_report(&sheet);
    example_expect(example->name, report, example->report);
    json_decref(report);
    sheet_free(&sheet);
    json_decref(standing);
    rubric_free(&rubric);
}

#define CHECK_ALL(parts, table)                                                \
    for (size_t i = 0; i < ROWS(table); i++) {                                 \
        check(parts, &(table)[i]);                                             \
    }

static const char large_and_small[] = "'A': [{'test': '$a', 'points': 95}],"
                                      "'B': [{'test': '$b', 'points': 5}]";

START_TEST(a_test_earns_its_points_by_its_share_of_passes)
{
    static const struct example examples[] = {
        {"all runs pass", "pppp pppp",
         .report =
             "'score': 100, 'max_score': 100, 'provisional': null,"
             "'inapplicable': null, 'test_faults': null, 'raft_below': null,"
             "'deadlines_ignored': null, 'late_days_left': null"},
        {"one run fails", "pppp pppf",
         .report = "'score': 95, 'parts': [{'points_earned': 95}, {'points': 5,"
                   "'points_earned': 0}], 'tests': [{'verdict': 'pass', "
                   "'late_share': null},"
                   "{'verdict': 'fail', 'share': 0.75}]"},
        {"every run is counted", "pfn? pn--",
         .report = "'passed': 2, 'failed': 1, 'not_applicable': 2,"
                   "'not_judged': 1, 'not_run': 2, 'no_verdict': 1"},
        {"runs that are left out do not pass", "pppp ppp-",
         .report = "'score': 95, 'tests': [{}, {'verdict': 'not judged'}]"},
        {"accepting undecided runs does not excuse them", "pppp ppp-",
         "'points': 100", .standing = ACCEPTS("undecided")},
        {"a test that is never reached earns nothing", "pppp",
         .report = "'score': 95, 'points': 100"},
        {"a test that is not checked leaves the maximum", "pppp X",
         .report = "'score': 95, 'points': 95, 'max_score': 95, 'not_run': 0"},
        {"without a limit, one run that applies is enough", "pppp pnnn",
         .report = "'points_earned': 100, 'inapplicable': {'tests': ['$b']}"},
        {"nothing applies", "nnnn nnnn", .report = "'score': 0, 'points': 0"},
    };
    CHECK_ALL(large_and_small, examples);
}
END_TEST

#define PARTIAL "'partial_credit': true"

START_TEST(with_partial_credit_each_passing_run_earns_its_share)
{
    static const struct example examples[] = {
        {"one run fails", "pppp pppf",
         "'score': 98.75, 'tests': [{'partial_points': null}, {'verdict': "
         "'fail', 'points_earned': 3.75, 'partial_points': 3.75}]",
         .top = PARTIAL},
        {"a share is rounded down", "pppp ppfn", "'score': 98.33",
         .top = PARTIAL},
        {"an unsafe run earns nothing", "pppp pppu", "'score': 95",
         .top = PARTIAL},
        {"the cap stays", "pppp pppc", "'score': 90", .top = PARTIAL "," CAPS},
        {"runs that were left out", "pppp ph--", "'score': 96.25",
         .top = PARTIAL},
        {"undecided runs", "pppp ppp?",
         "'score': 98.75, 'provisional': ['undecided']", .top = PARTIAL},
        {"once they are accepted", "pppp pf??", "'score': 97.5", PARTIAL,
         .standing = ACCEPTS("undecided")},
        {"most runs did not apply", "ppppp pfnnn", "'score': 95",
         .top = PARTIAL ", 'seeds': 5, 'required': 0.8, 'excused_tests': 0"},
        {"enough runs still earn all", "pppp pppf", "'score': 100",
         .top = PARTIAL ", 'required': 0.75"},
        {"late", "ppff ffff",
         "'score': 23.75, 'tests': [{'late_share': 0.25}, {}]",
         PARTIAL ", 'deadline': '2027-01-01T00:00:00Z', 'late_penalty': 0.5",
         .standing = "'submitted': {'': 1798761601}"},
    };
    CHECK_ALL(large_and_small, examples);

    static const struct example others[] = {
        {"a closed gate", "pfff pppf pppp", "'score': 1.25", .top = PARTIAL},
        {"a race", "pppp pppp pppf", "'score': 2", .top = PARTIAL},
    };
    CHECK_ALL("'A': [{'test': '$a', 'gate': '*'}], 'B': [{'test': '$b', "
              "'needs': 'A'}, {'races': '$a'}]",
              others);
}
END_TEST

/* The points are powers of two, so a score tells which tests have earned. */
START_TEST(a_gate_opens_if_half_of_its_runs_pass)
{
    static const struct example examples[] = {
        {"half", "ppff pppp pppp pppp", .report = "'score': 14"},
        {"less than half, which also closes the next gate",
         "pfff pppp pppp pppp",
         .report = "'score': 2, 'tests': [{}, {'blocked_by': null},"
                   "{'blocked_by': '$a'}, {'blocked_by': '$c'}]"},
        {"the part's other tests do not matter", "pppp ffff pppp pppp",
         .report = "'score': 13"},
        {"inapplicable runs count", "pfnn pppp pppp pppp",
         .report = "'score': 2"},
        {"broken runs do not", "pftt pppp pppp pppp", .report = "'score': 14"},
        {"an excused gate is open", "nnnn pppp pppp pppp",
         .report = "'points_earned': 14, 'score': 15"},
        {"so is one that is not checked", "X pppp pppp pppp",
         .report = "'score': 14"},
        {"one that is over the budget is not", "B pppp pppp pppp",
         .report = "'score': 2"},
        {"an accepted undecided gate is open", "???? pppp pppp pppp",
         "'points': 14, 'score': 15", .standing = ACCEPTS("undecided")},
        {"nothing is excused behind a closed gate", "ffff pppp nnnn nnnn",
         "'points': 15, 'provisional': null, 'inapplicable': null",
         .top = "'excused_tests': 1"},
        {"nor behind a later one", "pppp pppp ffff nnnn",
         .report = "'points': 15"},
        {"nor is it accepted", "ffff pppp ???? pppp",
         "'points': 15, 'score': 2", .standing = ACCEPTS("undecided")},
    };
    CHECK_ALL("'A': [{'test': '$a', 'gate': '*'}, {'test': '$b', 'points': 2}],"
              "'B': [{'test': '$c', 'gate': '*', 'needs': 'A', 'points': 4}],"
              "'C': [{'test': '$d', 'needs': 'B', 'points': 8}]",
              examples);
}
END_TEST

START_TEST(form_closes_a_gate_only_if_all_of_its_several_tests_fail)
{
    static const struct example one[] = {
        {"form", "mmmm pppp", .report = "'score': 4"},
        {"harm", "ffff pppp", .report = "'score': 0"},
    };
    CHECK_ALL("'A': [{'test': '$a', 'gate': '*'}],"
              "'B': [{'test': '$c', 'needs': 'A', 'points': 4}]",
              one);

    static const struct example two[] = {
        {"the first", "mmmm pppp pppp", .report = "'score': 5"},
        {"the second", "pppp mmmm pppp", .report = "'score': 5"},
        {"both, but one in few runs", "mmmm ppmm pppp", .report = "'score': 4"},
        {"both", "mmmm mmmm pppp",
         .report = "'score': 0, 'tests': [{}, {}, {'blocked_by': '$a'}]"},
        {"harm is named first", "mmmm ffff pppp",
         .report = "'score': 0, 'tests': [{}, {}, {'blocked_by': '$b'}]"},
    };
    CHECK_ALL("'A': [{'test': ['$a', '$b'], 'gate': '*'}],"
              "'B': [{'test': '$c', 'needs': 'A', 'points': 4}]",
              two);
}
END_TEST

START_TEST(a_needed_part_without_a_gate_must_pass_whole)
{
    static const struct example examples[] = {
        {"it does", "pppp pppp pppp", .report = "'score': 7"},
        {"its first test fails", "pppf pppp pppp", .report = "'score': 2"},
        {"its last test fails", "pppp pppf pppp", .report = "'score': 1"},
        {"the first failure is named", "pppf pppf pppp",
         .report = "'tests': [{}, {}, {'blocked_by': '$a'}]"},
    };
    CHECK_ALL("'A': ['$a', {'test': '$b', 'points': 2}],"
              "'B': [{'test': '$c', 'needs': 'A', 'points': 4}]",
              examples);
}
END_TEST

START_TEST(the_cap_applies_to_whatever_may_hide_a_safety_bug)
{
    static const struct example examples[] = {
        {"an ordinary failure", "pppp pppf", "'score': 95", .top = CAPS},
        {"a safety bug", "pppp pppu",
         "'score': 90, 'points_earned': 90, 'provisional': null, 'safety_cap':"
         "{'reason': 'unsafe', 'test': '$b', 'points_lost': 5, 'share': 0.9}",
         .top = "'safety_cap': 0.9"},
        {"a rubric without a cap", "pppp pppu",
         .report = "'score': 95, 'safety_cap': null"},
        {"a score at the cap", "pppp pppu", "'score': 95, 'safety_cap': null",
         .top = "'safety_cap': 0.95"},
        {"a score below the cap", "pppu pppp", "'score': 5", .top = CAPS},
        {"a crash", "pppp pppc",
         "'score': 90, 'safety_cap': {'reason': 'crashed'}", .top = CAPS},
        {"a crash without cap_crashes", "pppp pppc", "'score': 95",
         .top = "'safety_cap': 0.9, 'cap_unfinished': true"},
        {"runs that were left out", "pppp ppf-",
         "'score': 90, 'provisional': null, 'safety_cap': {'reason': "
         "'unfinished'}",
         .top = CAPS},
        {"code that is lacking", "pppp L", "'score': 95", .top = CAPS},
        {"the budget", "pppp B",
         "'score': 90, 'provisional': ['budget'], 'safety_cap': {'reason':"
         "'budget', 'test': '$b'}, 'tests': [{'over_budget': null}, "
         "{'over_budget': true}]",
         .top = CAPS},
        {"the budget without cap_unfinished", "pppp B",
         "'score': 95, 'provisional': ['budget']", .top = "'safety_cap': 0.9"},
        {"an accepted budget", "pppp B", "'score': 95, 'provisional': null",
         CAPS, .standing = ACCEPTS("budget")},
        {"another acceptance", "pppp B",
         "'score': 90, 'provisional': ['budget']", CAPS,
         .standing = ACCEPTS("races")},
        {"no acceptance excuses a safety bug", "pppp pu--", "'score': 90", CAPS,
         .standing = ACCEPTS("budget")},
        {"an undecided run", "pppp ppp?",
         "'score': 90, 'safety_cap': {'reason': 'undecided'}", .top = CAPS},
        {"a stopped run that is accepted", "pppp pp!-",
         "'score': 95, 'provisional': null", CAPS,
         .standing = ACCEPTS("budget")},
        {"a test that is not excused", "pppp nnnn",
         "'score': 90, 'safety_cap': {'reason': 'not applicable'}",
         .top = CAPS ", 'excused_tests': 0"},
    };
    CHECK_ALL(large_and_small, examples);
}
END_TEST

/* Every test earns its points by one run, so only the cap costs any. */
START_TEST(the_cap_names_the_gravest_test_that_a_student_may_see)
{
    static const struct example examples[] = {
        {"the gravest comes last", "pppp pppc pppu",
         .report = "'safety_cap': {'test': '$c', 'reason': 'unsafe'}"},
        {"the gravest is hidden", "pppu pppc pppp",
         .report = "'safety_cap': {'test': '$a', 'reason': 'unsafe'}"},
        {"more feedback, and then the order", "pppu pppu pppu",
         .report = "'safety_cap': {'test': '$b'}"},
    };
    for (size_t i = 0; i < ROWS(examples); i++) {
        struct example example = examples[i];
        example.top = CAPS ", 'required': 0.25";
        check("'A': [{'test': '$a', 'feedback': 'nothing'}, '$b', '$c']",
              &example);
    }
}
END_TEST

START_TEST(only_safety_bugs_crashes_and_hangs_count_toward_the_cap)
{
    static const struct {
        enum verdict_kind kind;
        const char *rule;
        bool tests_kill;
        enum cap_reason reason;
    } runs[] = {
        {VERDICT_FAIL, "election safety", false, CAP_UNSAFE},
        {VERDICT_FAIL, "indexes start at 1", false, CAP_NONE},
        {VERDICT_DEADLOCK, "", false, CAP_CRASH},
        {VERDICT_DEADLOCK, "", true, CAP_NONE},
        {VERDICT_CRASH, "", true, CAP_CRASH},
        {VERDICT_EXIT, "", false, CAP_CRASH},
        {VERDICT_HEAP, "", false, CAP_CRASH},
        {VERDICT_MEMORY, "", false, CAP_CRASH},
        {VERDICT_MISUSE, "", false, CAP_CRASH},
        {VERDICT_LIVELOCK, "", false, CAP_CRASH},
        {VERDICT_PASS, "", false, CAP_NONE},
    };
    for (size_t i = 0; i < ROWS(runs); i++) {
        ck_assert_msg(cap_of_run(runs[i].kind, runs[i].rule,
                                 runs[i].tests_kill) == runs[i].reason,
                      "row %zu", i);
    }
}
END_TEST

START_TEST(inapplicable_tests_are_excused_up_to_the_limit)
{
    static const struct example examples[] = {
        {"within the limit", "pppp nnnn nnnn pppp",
         "'points': 6, 'score': 10, 'provisional': null, 'inapplicable':"
         "{'tests': ['$b', '$c'], 'unexcused': 0, 'for_staff': false}",
         .top = "'excused_tests': 2"},
        {"beyond it, the dearest is lost", "pppp nnnn nnnn nnnn",
         "'points': 6, 'points_earned': 1, 'provisional': ['not applicable'],"
         "'inapplicable': {'unexcused': 1, 'points': 5, 'for_staff': true}",
         .top = "'excused_tests': 2"},
        {"of equal ones, the first by name is excused", "pppp nnnn nnnn pppp",
         "'tests': [{}, {'points': 2}, {'points': 0}, {}]",
         .top = "'excused_tests': 1"},
        {"a failed test takes no excuse", "ffff pppp pppp nnnn", "'points': 5",
         .top = "'excused_tests': 1"},
        {"nor does a broken one", "tttt pppp pppp nnnn", "'points': 4",
         .top = "'excused_tests': 1"},
        {"the staff accept all", "pppp nnnn nnnn nnnn",
         "'score': 10, 'provisional': null, 'inapplicable': {'for_staff': "
         "false}",
         CAPS ", 'excused_tests': 0", .standing = ACCEPTS("not applicable")},
        {"half of the runs apply", "pppp ppnn fnnn pppp",
         .report = "'inapplicable': null"},
        {"without a limit, two are usual", "pppp nnnn nnnn pppp",
         .report = "'inapplicable': {'for_staff': false}"},
        {"and the staff hear of three", "pppp nnnn nnnn nnnn",
         .report = "'score': 10, 'provisional': null, 'inapplicable': "
                   "{'for_staff': true}"},
    };
    CHECK_ALL("'A': ['$a', {'test': ['$b', '$c'], 'points': 2},"
              "{'test': '$d', 'points': 5}]",
              examples);
}
END_TEST

START_TEST(a_search_that_does_not_apply_waits_for_the_staff)
{
    static const struct example examples[] = {
        {"it takes no excuse from a test", "n nnnn pppp",
         "'points': 2, 'score': 2, 'provisional': ['not applicable']",
         .top = "'excused_tests': 1"},
        {"accepting it lifts the cap, but earns nothing", "n pppp pppp",
         "'score': 3, 'provisional': null, 'inapplicable': {'for_staff': "
         "false}",
         "'excused_tests': 1, 'safety_cap': 0.5, 'cap_unfinished': true",
         .standing = ACCEPTS("not applicable")},
    };
    CHECK_ALL("'A': [{'search': 10}, {'test': '$a', 'points': 2}, '$b']",
              examples);
}
END_TEST

START_TEST(a_broken_test_counts_as_the_rest_of_its_part)
{
    static const struct example examples[] = {
        {"the rest passes", "tttt pppp ffff",
         .report = "'points': 80, 'score': 50, 'provisional': ['faulty test'],"
                   "'test_faults': [{}], 'inapplicable': null"},
        {"the rest fails, so it only leaves the total", "tttt ffff pppp",
         .report = "'score': 62.5"},
        {"its part has no other test", "pppp ffff tttt",
         .report = "'score': 40"},
        {"it fails in its other runs", "ttff pppp ffff",
         .report = "'score': 30"},
        {"it passes in its other runs", "ttpp pppp ffff",
         .report = "'score': 50"},
        {"an excused test only leaves the total", "nnnn pppp ffff",
         .report = "'score': 37.5"},
        {"a cap that does not apply", "tttt pppp ffff", "'score': 50",
         .top = "'safety_cap': 0.4"},
        {"the cap still holds", "tttt pppp uuuu", "'score': 40",
         .top = "'safety_cap': 0.4"},
        {"the staff accept it", "tttt pppp pppp",
         "'score': 100, 'provisional': null",
         .standing = ACCEPTS("faulty test")},
    };
    CHECK_ALL(
        "'A': [{'test': '$a', 'points': 20}, {'test': '$b', 'points': 30}],"
        "'B': [{'test': '$c', 'points': 50}]",
        examples);
}
END_TEST

START_TEST(sources_that_may_evade_the_race_detector_wait_for_the_staff)
{
    static const struct example examples[] = {
        {"ordinary sources", "pppp pppp",
         .report = "'score': 100, 'provisional': null"},
        {"no race is found", "pppp pppp",
         "'score': 95, 'provisional': ['races'], 'tests': [{}, {'verdict': "
         "'not judged'}]",
         .opts_out = true},
        {"nor in the runs that apply", "pppp ppnn",
         "'score': 95, 'provisional': ['races']", .opts_out = true},
        {"the staff accept them", "pppp pppp",
         "'score': 100, 'provisional': null", .standing = ACCEPTS("races"),
         .opts_out = true},
        {"a race is found", "pppp pppf", "'score': 95, 'provisional': null",
         .opts_out = true},
        {"no run applies", "pppp nnnn", "'provisional': null",
         .opts_out = true},
        {"the needed part fails", "ffff pppp", "'provisional': null",
         .opts_out = true},
        {"races that were left out cause no cap", "pppp f---", "'score': 95",
         .top = CAPS},
    };
    CHECK_ALL("'A': [{'test': '$a', 'points': 95}],"
              "'B': [{'races': '$a', 'needs': 'A', 'points': 5}]",
              examples);
}
END_TEST

#define DUE           "'deadline': '2027-01-01T00:00:00Z', 'late_penalty': 0.25"
#define TWO_DAYS_LATE "'submitted': {'': 1798934400}"

START_TEST(late_days_cost_unless_they_are_free)
{
    static const struct example examples[] = {
        {"no free days", "pppp pppp",
         "'score': 50, 'submitted': '2027-01-03T00:00:00Z', "
         "'deadlines_ignored':"
         "null, 'tests': [{'late_share': 0.5}, {}]",
         DUE, .standing = TWO_DAYS_LATE},
        {"the rubric's", "pppp pppp",
         "'score': 100, 'late_days_used': 2, 'late_days_left': 1",
         DUE ", 'late_days': 3", .standing = TWO_DAYS_LATE},
        {"the student's own", "pppp pppp",
         "'score': 75, 'late_days_used': 1, 'late_days_left': 0",
         DUE ", 'late_days': 3", .standing = TWO_DAYS_LATE ", 'late_days': 1"},
        {"the student has none left", "pppp pppp",
         "'score': 50, 'late_days_left': 0", DUE,
         .standing = TWO_DAYS_LATE ", 'late_days': 0"},
        {"the cap does not swallow the penalty", "pppp pppu", "'score': 45",
         DUE ", " CAPS, .standing = TWO_DAYS_LATE},
        {"one part is late", "pppp pppp",
         "'score': 97.5, 'on_time': true, 'parts': [{'submitted': null},"
         "{'submitted': '2027-01-03T00:00:00Z'}]",
         DUE, .standing = "'submitted': {'': 1, 'B': 1798934400}"},
        {"the time is unknown", "pppp pppp",
         "'score': 100, 'deadlines_ignored': true", .top = DUE},
    };
    CHECK_ALL(large_and_small, examples);
}
END_TEST

START_TEST(a_prerequisite_opens_its_gate_for_no_points_and_no_cap)
{
    static const struct example examples[] = {
        {"it passes", "pppp pppp pppp", "'score': 25, 'max_score': 25",
         .top = CAPS},
        {"it breaks a safety rule", "pppu pppp pppp",
         "'score': 25, 'safety_cap': null", .top = CAPS},
        {"it is never late", "pppp pppp pppp",
         "'score': 12.5, 'tests': [{'late_share': null}, {}, {}]", DUE,
         .standing = TWO_DAYS_LATE},
    };
    CHECK_ALL("'A': [{'test': '$a', 'points': 75, 'gate': '*',"
              "'prerequisite': true}],"
              "'B': [{'test': '$b', 'needs': 'A', 'points': 20}],"
              "'C': [{'test': '$c', 'points': 5}]",
              examples);
}
END_TEST

START_TEST(corrections_replace_the_score_and_then_add_to_it)
{
    static const struct example examples[] = {
        {"none", "pppp ffff",
         "'student': 'ada', 'score_before_corrections': null",
         .standing = "'student': 'ada'"},
        {"points add up", "pppp ffff",
         "'score': 96.5, 'score_before_corrections': 95, 'corrections': [{}, "
         "{}]",
         .standing = "'corrections': [{'points': 2}, {'points': -0.5}]"},
        {"the last score counts", "pppp ffff", "'score': 61",
         .standing =
             "'corrections': [{'score': 50}, {'score': 60}, {'points': 1}]"},
        {"no score is negative", "pppp ffff", "'score': 0",
         .standing = "'corrections': [{'points': -200}]"},
    };
    CHECK_ALL(large_and_small, examples);

    json_t *standing = example_json("'corrections': [{'points': 2}]");
    json_t *ungraded = json_object();
    standing_correct(standing, ungraded);
    example_expect("points alone make no score", ungraded, "'score': null");
    json_decref(ungraded);
    json_decref(standing);
}
END_TEST

START_TEST(a_report_gives_back_its_status_and_what_it_awaits)
{
    json_t *report = example_json("'provisional': [7, 'races', 'undecided']");
    for (enum acceptance what = 0; acceptance_words[what]; what++) {
        ck_assert(standing_is_awaited(report, what) ==
                  (what == ACCEPT_RACES || what == ACCEPT_UNDECIDED));
    }

    ck_assert_int_eq(grade_status_of(NULL), GRADE_UNKNOWN);
    for (enum grade_status status = GRADE_GRADED; status <= GRADE_UNKNOWN;
         status++) {
        grade_status_set(report, status);
        ck_assert_int_eq(grade_status_of(report), status);
    }
    json_decref(report);
}
END_TEST

/* Other programs decide by these members what a student sees. */
START_TEST(a_restored_row_has_the_present_terms_and_the_earlier_runs)
{
    struct rubric rubric = example_rubric(
        "'title': 'Lab 2'", "'A': ['$a'], 'B': [{'test': '$b', 'needs': 'A', "
                            "'visibility': 'hidden'}]");
    json_t *rows[] = {
        example_json(
            "'passed': 4, 'unsafe_runs': 0, 'crashed_runs': 0, 'belongs_to': "
            "'Z',"
            "'blocked_by': '$c', 'why': 'late', 'late_share': 1, 'replaced': 2,"
            "'unexplained_value': {'bytes': 9}"),
        example_json(
            "'failed': 4, 'unsafe_runs': 0, 'crashed_runs': 0, 'replaced': 1,"
            "'unexplained_value': {'bytes': 5}")};
    struct sheet sheet;
    sheet_init(&sheet, &rubric, NULL);
    for (size_t i = 0; i < ROWS(rows); i++) {
        mark_restore(&sheet.marks[i], rows[i]);
        sheet_settle(&sheet, &sheet.marks[i]);
        ck_assert(sheet.marks[i].reused);
        json_decref(rows[i]);
    }

    json_t *report = sheet_report(&sheet);
    example_expect(
        "restored", report,
        "'title': 'Lab 2', 'replaced': 3, 'unexplained_value': {'bytes': 9},"
        "'tests': [{'belongs_to': null, 'blocked_by': null, 'why': null,"
        "'late_share': null}, {'kind': 'test', 'name': '$b', 'part': 'B',"
        "'label': 'hidden test 2', 'belongs_to': 'A', 'visibility': "
        "'hidden'}]");
    json_decref(report);
    sheet_free(&sheet);
    rubric_free(&rubric);
}
END_TEST

SUITE(tester_sheet)
{
    Suite *suite = suite_create("tester_sheet");
    TCase *tc = tcase_create("sheet");
    tcase_add_test(tc, a_test_earns_its_points_by_its_share_of_passes);
    tcase_add_test(tc, with_partial_credit_each_passing_run_earns_its_share);
    tcase_add_test(tc, a_gate_opens_if_half_of_its_runs_pass);
    tcase_add_test(tc,
                   form_closes_a_gate_only_if_all_of_its_several_tests_fail);
    tcase_add_test(tc, a_needed_part_without_a_gate_must_pass_whole);
    tcase_add_test(tc, the_cap_applies_to_whatever_may_hide_a_safety_bug);
    tcase_add_test(tc, the_cap_names_the_gravest_test_that_a_student_may_see);
    tcase_add_test(tc, only_safety_bugs_crashes_and_hangs_count_toward_the_cap);
    tcase_add_test(tc, inapplicable_tests_are_excused_up_to_the_limit);
    tcase_add_test(tc, a_search_that_does_not_apply_waits_for_the_staff);
    tcase_add_test(tc, a_broken_test_counts_as_the_rest_of_its_part);
    tcase_add_test(tc,
                   sources_that_may_evade_the_race_detector_wait_for_the_staff);
    tcase_add_test(tc, late_days_cost_unless_they_are_free);
    tcase_add_test(tc, a_prerequisite_opens_its_gate_for_no_points_and_no_cap);
    tcase_add_test(tc, corrections_replace_the_score_and_then_add_to_it);
    tcase_add_test(tc, a_report_gives_back_its_status_and_what_it_awaits);
    tcase_add_test(tc,
                   a_restored_row_has_the_present_terms_and_the_earlier_runs);
    suite_add_tcase(suite, tc);
    return suite;
}
