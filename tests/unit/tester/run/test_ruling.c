/* test_ruling.c - which verdict follows from what a run claims, how its process
 * has ended, and what its judge or a repetition has found.
 * Layer: tests. */
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

#include "sim/heap/fence.h"
#include "tester/run/process/repeat.h"
#include "tester/run/process/ruling.h"
#include "tester/run/process/test_fault.h"
#include "tester/run/process/watchdog.h"
#include "tests/support/rows.h"
#include "tests/support/suites.h"

static struct verdict claimed, found;

/* In the tables: VERDICT_INTERNAL, by the fault of a course's test. */
enum { TEST_FAULT = VERDICT_INTERNAL + 1 };

static void fill(struct verdict *verdict, int kind, const char *what)
{
    verdict->kind = kind == TEST_FAULT ? VERDICT_INTERNAL : kind;
    snprintf(verdict->rule, sizeof(verdict->rule), "%s",
             kind == TEST_FAULT ? TEST_FAULT_RULE : what);
    snprintf(verdict->what, sizeof(verdict->what), "%s", what);
}

static void expect(enum verdict_kind kind, const char *words)
{
    ck_assert_msg(claimed.kind == kind && strstr(claimed.what, words), "%s: %s",
                  verdict_text(claimed.kind), claimed.what);
}

/* ---- The end of the process ----------------------------------------------*/

#define EXITED(status) W_EXITCODE(status, 0)
#define KILLED(signal) W_EXITCODE(0, signal)

static const struct {
    enum verdict_kind claim;
    enum sim_end end;
    int wait_status;
    enum verdict_kind kind;
    const char *words;
} endings[] = {
    {VERDICT_PASS, SIM_DONE, EXITED(0), VERDICT_PASS, "own"},
    {VERDICT_NOT_RUN, SIM_DONE, EXITED(0), VERDICT_EXIT, "status 0"},
    {VERDICT_FAIL, SIM_FAILED, EXITED(1), VERDICT_EXIT, "status 1"},
    {VERDICT_CRASH, SIM_CRASHED, EXITED(3), VERDICT_CRASH, "own"},
    {VERDICT_PASS, SIM_DONE, EXITED(3), VERDICT_EXIT, "status 3"},
    {VERDICT_PASS, SIM_LIVELOCK, EXITED(3), VERDICT_PASS, "own"},
    {VERDICT_PASS, SIM_CPU_LIMIT, EXITED(3), VERDICT_PASS, "own"},
    {VERDICT_PASS, SIM_DONE, EXITED(RUNNER_STATUS_RACE), VERDICT_EXIT, "66"},
    {VERDICT_PASS, SIM_DONE, EXITED(125), VERDICT_INTERNAL, "not be set up"},
    {VERDICT_PASS, SIM_DONE, KILLED(SIGBUS), VERDICT_CRASH, "by SIGBUS"},
    {VERDICT_PASS, SIM_DONE, KILLED(SIGXFSZ), VERDICT_CRASH, "wrote a file"},
    {VERDICT_PASS, SIM_DONE, KILLED(SIGSYS), VERDICT_MISUSE, "system call"},
    {VERDICT_PASS, SIM_DONE, KILLED(SIGXCPU), VERDICT_NOT_JUDGED, "CPU time"},
    {VERDICT_PASS, SIM_DONE, KILLED(SIGKILL), VERDICT_INTERNAL, "SIGKILL"},
};

START_TEST(a_claim_stands_only_if_the_exit_status_fits_it)
{
    fill(&claimed, endings[_i].claim, "own");
    claimed.run.end = endings[_i].end;
    runner_judge(&claimed, endings[_i].wait_status, RUNNER_STOP_NONE,
                 &(struct runner_options){.limit_s = 5});
    expect(endings[_i].kind, endings[_i].words);
}
END_TEST

static const struct {
    enum runner_stop stop;
    enum verdict_kind kind;
    const char *words;
} stops[] = {
    {RUNNER_STOP_MEMORY, VERDICT_MEMORY, "MiB in memory"},
    {RUNNER_STOP_COPIES, VERDICT_NOT_JUDGED, "its copies"},
    {RUNNER_STOP_BLOCKED, VERDICT_NOT_JUDGED, "5 s in which it used no CPU"},
    {RUNNER_STOP_ASLEEP, VERDICT_NOT_JUDGED, "20 s of real time"},
    {RUNNER_STOP_CPU, VERDICT_NOT_JUDGED, "5 s of CPU time"},
    {RUNNER_STOP_LARGE, VERDICT_NOT_JUDGED, "more than 512 MiB"},
};

START_TEST(a_run_that_the_runner_has_stopped_never_passes)
{
    fill(&claimed, VERDICT_PASS, "own");
    runner_judge(&claimed, EXITED(0), stops[_i].stop,
                 &(struct runner_options){.limit_s = 5});
    expect(stops[_i].kind, stops[_i].words);
}
END_TEST

static const struct {
    enum runner_stop before;
    int wait_status;
    struct timeval user, system;
    enum runner_stop after;
} kills[] = {
    {RUNNER_STOP_NONE,
     KILLED(SIGKILL),
     {2, 600000},
     {2, 400000},
     RUNNER_STOP_CPU},
    {RUNNER_STOP_NONE,
     KILLED(SIGKILL),
     {2, 600000},
     {2, 399999},
     RUNNER_STOP_NONE},
    {RUNNER_STOP_NONE, KILLED(SIGSEGV), {9, 0}, {0, 0}, RUNNER_STOP_NONE},
    {RUNNER_STOP_MEMORY, KILLED(SIGKILL), {9, 0}, {0, 0}, RUNNER_STOP_MEMORY},
};

START_TEST(a_kill_after_the_limit_of_cpu_time_is_put_down_to_that_limit)
{
    struct slot slot = {.stop = kills[_i].before,
                        .wait_status = kills[_i].wait_status};
    struct rusage used = {.ru_utime = kills[_i].user,
                          .ru_stime = kills[_i].system};
    watchdog_ended(&(struct runner_options){.limit_s = 5}, &slot, &used);
    ck_assert_int_eq(slot.stop, kills[_i].after);
}
END_TEST

enum { HALF_THE_LIMIT_KIB = 512 << 10 };

static const struct {
    int wait_status;
    long peak_kib;
    enum runner_stop stop;
} peaks[] = {
    {KILLED(SIGKILL), HALF_THE_LIMIT_KIB + 1, RUNNER_STOP_LARGE},
    {KILLED(SIGKILL), HALF_THE_LIMIT_KIB, RUNNER_STOP_NONE},
    {KILLED(SIGSEGV), HALF_THE_LIMIT_KIB + 1, RUNNER_STOP_NONE},
    {EXITED(0), HALF_THE_LIMIT_KIB + 1, RUNNER_STOP_NONE},
};

START_TEST(the_kill_of_a_large_run_is_not_put_down_to_the_machine)
{
    struct slot slot = {.wait_status = peaks[_i].wait_status};
    struct rusage used = {.ru_maxrss = peaks[_i].peak_kib};
    watchdog_ended(&(struct runner_options){.limit_s = 5}, &slot, &used);
    ck_assert_int_eq(slot.stop, peaks[_i].stop);
}
END_TEST

/* ---- The judge -----------------------------------------------------------*/

START_TEST(only_a_claim_that_could_help_the_solution_needs_a_judge)
{
    fill(&claimed, _i, "own");
    ck_assert_int_eq(ruling_is_needed(&claimed),
                     _i == VERDICT_PASS || _i == VERDICT_NOT_APPLICABLE ||
                         _i == VERDICT_UNKNOWN || _i == TEST_FAULT);

    ruling_without_judge(&claimed);
    ck_assert_int_eq(strstr(claimed.what, "own\neither the test") != NULL,
                     _i == TEST_FAULT);
}
END_TEST

static const struct {
    int claim, finding;
    enum verdict_kind kind;
    const char *rule, *words;
} rulings[] = {
    {VERDICT_PASS, VERDICT_PASS, VERDICT_PASS, "found", "found"},
    {VERDICT_UNKNOWN, VERDICT_UNKNOWN, VERDICT_UNKNOWN, "found", "found"},
    {VERDICT_PASS, VERDICT_FAIL, VERDICT_FAIL, "found", "found"},
    {VERDICT_PASS, VERDICT_NOT_JUDGED, VERDICT_NOT_JUDGED, "found", "found"},
    {VERDICT_PASS, VERDICT_INTERNAL, VERDICT_INTERNAL, "found", "found"},
    {VERDICT_PASS, VERDICT_UNCONFIRMED, VERDICT_UNCONFIRMED, "",
     "it claims \"pass\", but found"},
    {VERDICT_NOT_APPLICABLE, VERDICT_PASS, VERDICT_UNCONFIRMED, "",
     "\"not applicable\", but the judge ends with \"pass\": found"},
    {TEST_FAULT, TEST_FAULT, VERDICT_INTERNAL, TEST_FAULT_RULE,
     "found\nthis happens without the solution's code too"},
    {TEST_FAULT, VERDICT_FAIL, VERDICT_FAIL, "found", "found"},
    {TEST_FAULT, VERDICT_PASS, VERDICT_CRASH, TEST_DAMAGE_RULE, "not happen"},
    {TEST_FAULT, VERDICT_UNCONFIRMED, VERDICT_CRASH, TEST_DAMAGE_RULE,
     "not happen"},
};

START_TEST(a_claim_is_replaced_unless_the_judge_finds_the_same)
{
    fill(&claimed, rulings[_i].claim, "secret");
    fill(&found, rulings[_i].finding, "found");
    ruling_make(&claimed, &found);

    expect(rulings[_i].kind, rulings[_i].words);
    ck_assert_str_eq(claimed.rule, rulings[_i].rule);
    ck_assert_ptr_null(strstr(claimed.what, "secret"));
}
END_TEST

START_TEST(a_refuted_hang_of_the_test_is_a_livelock_and_quotes_nothing)
{
    fill(&claimed, TEST_FAULT, "secret");
    claimed.run = (struct sim_result){.end = SIM_LIVELOCK, .what = "secret"};
    fill(&found, VERDICT_PASS, "");
    ruling_make(&claimed, &found);

    ck_assert_int_eq(claimed.kind, VERDICT_LIVELOCK);
    ck_assert_str_eq(claimed.run.what, "");
}
END_TEST

static void fill_figures(struct verdict *verdict, uint32_t number)
{
    verdict->stats = (struct lab_stats){.rpcs = number,
                                        .situations = number,
                                        .faults = number,
                                        .storm_percent = number};
    verdict->figures.count = number;
    verdict->abandoned = (int)number;
    verdict->run.now = number;
}

START_TEST(the_figures_of_a_pass_are_those_of_the_judge)
{
    enum { OWN = 1, JUDGES = 2 };
    claimed.kind = found.kind = VERDICT_PASS;
    fill_figures(&claimed, OWN);
    fill_figures(&found, JUDGES);
    ruling_make(&claimed, &found);

    ck_assert_uint_eq(claimed.stats.rpcs, JUDGES);
    ck_assert_uint_eq(claimed.figures.count, JUDGES);
    ck_assert_int_eq(claimed.abandoned, JUDGES);
    ck_assert_uint_eq(claimed.run.now, JUDGES);

    /* A judge does not count these. */
    ck_assert_uint_eq(claimed.stats.situations, OWN);
    ck_assert_uint_eq(claimed.stats.faults, OWN);
    ck_assert_uint_eq(claimed.stats.storm_percent, OWN);
}
END_TEST

/* _i: the test has broken down, so its own stack is of interest. */
START_TEST(the_threads_of_puppets_are_not_shown)
{
    fill(&claimed, VERDICT_PASS, "");
    fill(&found, _i ? TEST_FAULT : VERDICT_FAIL, "found");
    found.run = (struct sim_result){
        .threads = "puppets", .stack_count = 3, .advice_count = 1};
    ruling_make(&claimed, &found);

    ck_assert_str_eq(claimed.run.threads, "");
    ck_assert_uint_eq(claimed.run.stack_count, _i);
    ck_assert_uint_eq(claimed.run.advice_count, 0);
}
END_TEST

static const struct {
    bool misused_step;
    const char *what, *located;
} faults[] = {
    {false, "it crashed", "after tests/a.c:9: it crashed"},
    {true, "no such server", "tests/a.c:9: no such server"},
    {false, "tests/a.c:9: assertion", "tests/a.c:9: assertion"},
};

START_TEST(a_fault_of_the_test_without_a_stack_names_the_last_step)
{
    fill(&claimed, TEST_FAULT, faults[_i].what);
    snprintf(claimed.file, sizeof(claimed.file), "tests/a.c");
    claimed.line = 9;
    claimed.misused_step = faults[_i].misused_step;

    test_fault_locate(NULL, &claimed);
    ck_assert_str_eq(claimed.what, faults[_i].located);
}
END_TEST

/* ---- Repetitions ---------------------------------------------------------*/

static const struct {
    enum verdict_kind kind;
    const char *rule;
    enum repeat_result with_same_hash, with_other_hash;
} repetitions[] = {
    {VERDICT_FAIL, "", REPEAT_SAME, REPEAT_DIFFERENT},
    {VERDICT_NOT_JUDGED, "", REPEAT_NOT_RUN, REPEAT_NOT_RUN},
    {VERDICT_INTERNAL, "", REPEAT_NOT_RUN, REPEAT_NOT_RUN},
    {VERDICT_LIVELOCK, "", REPEAT_SAME, REPEAT_NOT_RUN},
    {VERDICT_MEMORY, "", REPEAT_SAME, REPEAT_NOT_RUN},
    {VERDICT_MEMORY, SIM_FENCES_USED_UP, REPEAT_SAME, REPEAT_DIFFERENT},
};

START_TEST(a_repetition_that_a_limit_has_ended_proves_no_difference)
{
    fill(&found, repetitions[_i].kind, repetitions[_i].rule);
    found.run.hash = 1;

    ck_assert_int_eq(repeat_compare(&found, 1), repetitions[_i].with_same_hash);
    ck_assert_int_eq(repeat_compare(&found, 2),
                     repetitions[_i].with_other_hash);
    ck_assert_int_eq(repeat_compare(NULL, 1), REPEAT_NOT_RUN);
}
END_TEST

SUITE(tester_ruling)
{
    Suite *suite = suite_create("tester_ruling");
    TCase *ends = tcase_create("ends");
    add_table_test(ends, a_claim_stands_only_if_the_exit_status_fits_it,
                   endings);
    add_table_test(ends, a_run_that_the_runner_has_stopped_never_passes, stops);
    add_table_test(ends,
                   a_kill_after_the_limit_of_cpu_time_is_put_down_to_that_limit,
                   kills);
    add_table_test(ends, the_kill_of_a_large_run_is_not_put_down_to_the_machine,
                   peaks);
    add_table_test(ends,
                   a_repetition_that_a_limit_has_ended_proves_no_difference,
                   repetitions);
    suite_add_tcase(suite, ends);

    TCase *judge = tcase_create("judge");
    tcase_add_loop_test(judge,
                        only_a_claim_that_could_help_the_solution_needs_a_judge,
                        0, TEST_FAULT + 1);
    add_table_test(judge, a_claim_is_replaced_unless_the_judge_finds_the_same,
                   rulings);
    tcase_add_test(judge,
                   a_refuted_hang_of_the_test_is_a_livelock_and_quotes_nothing);
    tcase_add_test(judge, the_figures_of_a_pass_are_those_of_the_judge);
    tcase_add_loop_test(judge, the_threads_of_puppets_are_not_shown, 0, 2);
    add_table_test(
        judge, a_fault_of_the_test_without_a_stack_names_the_last_step, faults);
    suite_add_tcase(suite, judge);
    return suite;
}
