/* test_budget.c - what counts against a submission's budget, and its size.
 * Layer: tests. tests/e2e/budget.sh has the reports. */
#include <check.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tester/grade/budget.h"
#include "tester/grade/terms.h"
#include "tester/util/text.h"
#include "tests/support/suites.h"

static pid_t sleeper(void)
{
    pid_t pid = fork();
    ck_assert_int_ge(pid, 0);
    if (pid == 0) {
        pause();
        _exit(0);
    }
    return pid;
}

static void end(pid_t pid)
{
    kill(pid, SIGKILL);
    ck_assert_int_eq(waitpid(pid, NULL, 0), pid);
}

/* A blocked run takes no CPU time, but holds the grader's slot. */
START_TEST(sleeping_spends_the_budget)
{
    struct budget budget = budget_begin(3);
    pid_t pid = sleeper();
    for (int i = 0; i < 100000 && !budget_look(&budget, pid); i++) {
        usleep(1000);
    }
    end(pid);
    ck_assert(budget_is_spent(&budget));
    ck_assert_double_gt(budget.asleep_s, 2);
}
END_TEST

/* It stands for any process that the machine does not let run. */
START_TEST(a_suspended_worker_spends_nothing)
{
    struct budget budget = budget_begin(3);
    pid_t pid = sleeper();
    kill(pid, SIGSTOP);
    ck_assert_int_eq(waitpid(pid, NULL, WUNTRACED), pid);
    for (int i = 0; i < 10; i++) {
        budget_look(&budget, pid);
    }
    end(pid);
    ck_assert(!budget_is_spent(&budget));
}
END_TEST

START_TEST(a_slow_machine_gets_more)
{
    struct budget budget = budget_begin(10);
    budget.slowness = 3;
    budget.asleep_s = 29;
    ck_assert(!budget_is_spent(&budget));
    budget.asleep_s = 31;
    ck_assert(budget_is_spent(&budget));
}
END_TEST

/* The first test ended too late, between two looks, and the second never ran.
 */
START_TEST(a_regrade_pays_again_and_ends_at_the_same_place)
{
    struct budget first = budget_begin(10);
    first.record = json_object();
    first.slowness = 1;
    json_object_set_new(first.record, "slowness", json_integer(1));
    first.asleep_s = 10.5;
    budget_record(&first, "finished", 0);
    ck_assert(budget_is_spent(&first));
    budget_close(&first);

    for (int seconds = 9; seconds <= 11; seconds++) {
        struct budget again = budget_begin(seconds);
        again.earlier = first.record;
        ck_assert(
            budget_affords(&again, member_number(first.record, "finished")) ==
            (seconds >= 10));
        budget_reuse(&again, "finished");
        ck_assert(budget_has_grown(&again, 0) == (seconds == 11));
        again.asleep_s = 1.5; /* more than the remainder */
        ck_assert(budget_is_spent(&again));
    }
    json_decref(first.record);
}
END_TEST

#define PARTS                                                                  \
    "\"points\": 1, \"parts\": [{\"name\": \"A\", \"tests\": [{\"test\": "     \
    "\"TestBackup2B\"}, "                                                      \
    "{\"search\": 1000}]}]}"

START_TEST(the_budget_grows_with_the_work)
{
    struct terms terms = {.more_work = 1};
    ck_assert(
        rubric_add_text(&terms.rubric, "old", "{\"seeds\": 50, " PARTS, false));
    ck_assert_double_eq(terms_budget_s(&terms), 600 + 50 * 5 + 10);
    rubric_free(&terms.rubric);

    ck_assert(rubric_add_text(&terms.rubric, "new", "{\"budget_s\": 7, " PARTS,
                              false));
    ck_assert_double_eq(terms_budget_s(&terms), 7);
    terms.more_work = 2.5;
    terms.options.verify = true;
    ck_assert_double_eq(terms_budget_s(&terms), 70);
    rubric_free(&terms.rubric);
}
END_TEST

SUITE(tester_budget)
{
    Suite *suite = suite_create("tester_budget");
    TCase *tc = tcase_create("budget");
    tcase_add_test(tc, sleeping_spends_the_budget);
    tcase_add_test(tc, a_suspended_worker_spends_nothing);
    tcase_add_test(tc, a_slow_machine_gets_more);
    tcase_add_test(tc, a_regrade_pays_again_and_ends_at_the_same_place);
    tcase_add_test(tc, the_budget_grows_with_the_work);
    suite_add_tcase(suite, tc);
    return suite;
}
