/* test_budget.c - what counts against a submission's budget, and its size.
 * Layer: tests. tests/e2e/budget.sh has the reports. */
#include <check.h>
#include <math.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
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

enum { WORK_MS = 100 };

static void compute(void)
{
    while (clock() < CLOCKS_PER_SEC / 1000 * WORK_MS) {
        for (volatile int i = 0; i < 100000; i++) {
        }
    }
}

/* Returns a worker whose child has computed, and which waits for that child to
 * end. Both end when *hold is closed. */
static pid_t parent_of_busy_child(int *hold)
{
    int ends[2];
    char byte = 0;
    ck_assert_int_eq(socketpair(AF_UNIX, SOCK_STREAM, 0, ends), 0);

    pid_t pid = fork();
    ck_assert_int_ge(pid, 0);
    if (pid == 0) {
        close(ends[0]);
        if (fork() == 0) {
            compute();
            _exit(write(ends[1], &byte, 1) != 1 ||
                  read(ends[1], &byte, 1) != 0);
        }
        _exit(wait(NULL) < 0);
    }

    close(ends[1]);
    ck_assert_int_eq(read(ends[0], &byte, 1), 1);
    *hold = ends[0];
    return pid;
}

/* The kernel reports the time of a running process in whole ticks. */
START_TEST(the_cpu_time_of_a_workers_descendants_counts)
{
    struct budget budget = budget_begin(1000), of_idle = budget,
                  at_end = budget;
    int hold;
    pid_t idle = sleeper(), busy = parent_of_busy_child(&hold);

    double busy_ms = budget_forgive(&budget, busy);
    ck_assert_double_ge(busy_ms, WORK_MS / 2.0);
    ck_assert_double_lt(budget_forgive(&of_idle, idle), busy_ms);
    end(idle);

    close(hold);
    ck_assert_int_eq(waitpid(busy, NULL, 0), busy);
    ck_assert_double_ge(budget_forgive(&at_end, 0), WORK_MS);
}
END_TEST

START_TEST(a_worker_that_cannot_be_seen_does_not_sleep)
{
    pid_t gone = sleeper();
    end(gone);

    struct budget budget = budget_begin(3);
    budget_look(&budget, gone);
    ck_assert_double_eq(budget.asleep_s, 0);
}
END_TEST

START_TEST(a_regrade_keeps_the_slowness_and_needs_it_only_beyond_the_budget)
{
    struct budget budget = budget_begin(10);
    json_t *earlier = json_pack("{s:i}", "slowness", 2);
    budget.earlier = earlier;
    budget.record = json_object();

    ck_assert(budget_affords(&budget, 10000));
    ck_assert_uint_eq(json_object_size(budget.record), 0);

    ck_assert(budget_affords(&budget, 20000));
    ck_assert(!budget_affords(&budget, 20001));
    ck_assert(json_equal(budget.record, earlier));
    json_decref(budget.record);
    json_decref(earlier);
}
END_TEST

static long page_faults(void)
{
    struct rusage usage;
    ck_assert_int_eq(getrusage(RUSAGE_SELF, &usage), 0);
    return usage.ru_minflt;
}

/* The measurement takes 256 ms of CPU time on a machine whose slowness is 1.
 * Each of its 32 samples touches new memory. */
START_TEST(the_slowness_is_what_its_measurement_took)
{
    struct budget budget = budget_begin(1);
    compute(); /* which must not count */

    long faults = page_faults();
    clock_t began = clock();
    budget_affords(&budget, 2000);
    double ratio = (double)(clock() - began) / CLOCKS_PER_SEC / 0.256;

    ck_assert_int_ge(page_faults() - faults, 32);
    ck_assert_double_ge(budget.slowness, fmax(1, ratio / 2));
    ck_assert_double_le(budget.slowness, fmax(1, ratio + 1.0 / 16));
}
END_TEST

/* The work ends beyond its share, between two looks. */
START_TEST(finished_work_pays_its_own_cost_and_the_next_has_a_new_share)
{
    struct budget budget = budget_begin(10);
    budget.slowness = 1;
    budget_offer(&budget, 2000, 4);
    budget.asleep_s = 2;
    ck_assert(!budget_is_spent(&budget));
    budget.asleep_s = 3;
    ck_assert(budget_is_spent(&budget));

    budget_record(&budget, "late", 0);
    ck_assert_double_eq(budget.recorded_ms, 3000);
    ck_assert(!budget_is_spent(&budget));

    budget_close(&budget);
    ck_assert(budget_is_spent(&budget));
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
    tcase_add_test(tc, the_cpu_time_of_a_workers_descendants_counts);
    tcase_add_test(tc, a_worker_that_cannot_be_seen_does_not_sleep);
    tcase_add_test(
        tc, a_regrade_keeps_the_slowness_and_needs_it_only_beyond_the_budget);
    tcase_add_test(tc, the_slowness_is_what_its_measurement_took);
    tcase_add_test(
        tc, finished_work_pays_its_own_cost_and_the_next_has_a_new_share);
    suite_add_tcase(suite, tc);
    return suite;
}
