/* test_retry.c - what grade --failed-first runs before a whole grade.
 * Layer: tests. The notation is that of grade_tables.h and scripted_workers.h.
 */
#include "tests/support/suites.h"

#include <unistd.h>

#include "tester/grade/retry.h"
#include "tester/run/setup/interrupt.h"
#include "tester/util/text.h"
#include "tests/support/grade_tables.h"
#include "tests/support/scripted_workers.h"

/* A report in which one item has failed in this test. */
#define FAILED(item, test)                                                     \
    "'losses': [{'first': '" item "'}], 'tests': [{'name': '" item "',"        \
    "'failed': 1, 'failure': {'test': '" test                                  \
    "', 'seed': '77', 'policy': 'fifo'}}]"

static const struct {
    const char *name;
    int status;
    const char *workers; /* members of workers_started() */
    const char *report, *last_failure, *script;
} examples[] = {
    {"no report", STATUS_PASSED, .workers = "'workers': []"},
    {"the failed run, and then all seeds", STATUS_PASSED,
     "'workers': ['load', '$b', 'load', '$b'], 'options': [{}, {'--seed': '77',"
     "'--seeds': '1', '--policy': 'fifo'}, {}, {'--seeds': '4', '--policy':"
     "'mixed', '--fail-fast': ''}]",
     .report = FAILED("$b", "$b"), .last_failure = "'test': '$b'"},
    {"it fails again", STATUS_FAILED, "'workers': ['load', '$b']",
     FAILED("$b", "$b"), "'test': '$a'", "'$b': 'f'"},
    {"the last failure comes next", STATUS_FAILED,
     "'workers': ['load', '$b', 'load', '$b', 'load', '$a']",
     FAILED("$b", "$b"), "'test': '$a'", "'$a': 'pf--'"},
    {"a cause without a failed run is passed over", STATUS_PASSED,
     "'workers': ['load', '$b']",
     .report =
         "'losses': [{'first': '$a'}, {'first': '$b'}], 'tests': [{'name':"
         "'$a', 'failed': 0}, {'name': '$b', 'failed': 1, 'failure': {'seed': "
         "'77'}}]"},
    {"a stored report has causes instead of losses", STATUS_FAILED,
     "'workers': ['load', '$b']",
     "'causes': [{'first': '$b'}], 'tests': [{'name': '$b', 'failed': 1,"
     "'failure': {'test': '$b', 'seed': '77', 'policy': 'fifo'}}]",
     .script = "'$b': 'f'"},
    {"a check for races runs only the test that failed", STATUS_PASSED,
     "'workers': ['load', 'load', '$b', 'load', 'load', '$b']",
     .report = FAILED("races", "$b")},
    {"a search has no single run", STATUS_PASSED,
     "'workers': ['load', 'search']", .report = FAILED("search", "")},
    {"the terms lack the test", STATUS_PASSED, "'workers': []",
     .report = FAILED("$e", "$e")},
    {"the code does not load", STATUS_USAGE, "'workers': ['load']",
     FAILED("$b", "$b"), .script = "'loads': false"},
};

START_TEST(the_costliest_failure_runs_first_and_the_last_one_next)
{
    struct terms terms = workers_terms(
        "'secret': 'known to the staff alone'",
        "'A': ['$a', '$b', {'races': ['$a', '$b', '$c'], 'name': 'races'},"
        "{'search': 10, 'name': 'search'}]");
    terms.options.json_path = "report.json";
    terms.options.mixed = true;

    for (size_t i = 0; i < ROWS(examples); i++) {
        if (examples[i].report) {
            example_write("report.json", example_json(examples[i].report));
        }
        example_write("raftlab/last-failure.json",
                      example_json(examples[i].last_failure));
        workers_follow(examples[i].script);

        ck_assert_msg(retry_failed(&terms) == examples[i].status, "%s",
                      examples[i].name);
        example_expect(examples[i].name, workers_started(),
                       examples[i].workers);
        ck_assert(example_has_printed() ==
                  (examples[i].status != STATUS_PASSED));
        remove("report.json");
    }
    terms_close(&terms);
}
END_TEST

START_TEST(an_interrupted_retry_has_no_verdict)
{
    struct terms terms = workers_terms(NULL, "'A': ['$a']");
    terms.options.json_path = "report.json";
    example_write("report.json", example_json(FAILED("$a", "$a")));
    workers_follow(NULL);

    interrupt_after(1e-6);
    while (!*interrupt_watch()) {
        usleep(1000);
    }
    ck_assert_int_eq(retry_failed(&terms), STATUS_INTERRUPTED);
    terms_close(&terms);
}
END_TEST

SUITE(tester_retry)
{
    Suite *suite = suite_create("tester_retry");
    TCase *tc = tcase_create("retry");
    tcase_add_checked_fixture(tc, example_enter_folder, example_leave_folder);
    tcase_add_test(tc, the_costliest_failure_runs_first_and_the_last_one_next);
    tcase_add_test(tc, an_interrupted_retry_has_no_verdict);
    suite_add_tcase(suite, tc);
    return suite;
}
