/* test_reuse.c - a reused child keeps nothing of its last run, and reports no
 * failure. Layer: tests. */
#include "tests/support/suites.h"

#include <fenv.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/time.h>
#include <unistd.h>

#include "sim/node.h"
#include "tester/labs/registry.h"
#include "tester/run/process/reuse.h"
#include "tests/support/plugin_path.h"
#include "tests/support/runner_helper.h"

static struct sim_plugin *reference;
static const char *plugin = "raft.so";
static void (*action)(uint64_t tag, struct verdict *verdict);

static void act_and_name_process(uint64_t tag, struct verdict *verdict)
{
    pass(verdict);
    action(tag, verdict);
    verdict->line = getpid();
}

static const struct verdict *run_caged(void (*act)(uint64_t, struct verdict *),
                                       bool reuse)
{
    static const char *const any[] = {NULL};
    static struct seen seen;
    struct runner_job jobs[JOBS_MAX];
    struct runner_options options = {.parallel = 1,
                                     .child = child,
                                     .copies = 7,
                                     .unexplained = true,
                                     .reuse = reuse};
    char error[512];
    reference = sim_plugin_open(plugin_path(plugin), any, error, sizeof(error));
    for (uint64_t i = 0; i < JOBS_MAX; i++) {
        jobs[i] = (struct runner_job){.run = {.impl = reference}, .tag = i};
    }
    memset(&seen, 0, sizeof(seen));
    seen.act = act_and_name_process;
    action = act;
    ck_assert_int_eq(runner_run(&options, jobs, JOBS_MAX, done, &seen), LAB_OK);
    ck_assert_int_eq(seen.count, JOBS_MAX);
    sim_plugin_free(reference);
    return seen.verdicts;
}

/* The first job has a child of its own. A repeat would show as another one. */
static void expect_one_child(const struct verdict *verdicts)
{
    for (int i = 1; i < JOBS_MAX; i++) {
        ck_assert_int_eq(verdicts[i].kind, VERDICT_PASS);
        ck_assert_int_eq(verdicts[i].line, verdicts[1].line);
    }
    ck_assert_uint_eq(reuse_totals.reused, JOBS_MAX - 2);
}

/* ---- What a run leaves behind --------------------------------------------*/

static const uint64_t litter = UINT64_C(0x6c69747465726564);
static uint64_t found;

static __attribute__((noinline)) void look_and_litter(uintptr_t at,
                                                      size_t count)
{
    volatile uint64_t *words = (uint64_t *)at;
    for (size_t i = 0; i < count; i++) {
        found += words[i] == litter;
        words[i] = litter;
    }
}

static void litter_heap_and_stack(void *unused)
{
    enum { WORDS = 8192 };
    uint64_t frame[WORDS];
    (void)unused;
    look_and_litter((uintptr_t)frame, WORDS);
    look_and_litter((uintptr_t)malloc(sizeof(frame)), WORDS);
    look_and_litter((uintptr_t)malloc(4 * sizeof(frame[0])), 4);
}

static void litter_in_a_run(void *unused)
{
    struct sim_node *node = sim_node_new("server", 0);
    sim_node_boot(node);
    sim_node_call(node, "litter", litter_heap_and_stack, unused);
    litter_heap_and_stack(unused);
}

static void act_litter(uint64_t tag, struct verdict *verdict)
{
    static uint64_t data[2] = {1}, bss[1 << 15];
    static _Thread_local uint64_t own;
    look_and_litter((uintptr_t)data, 2);
    look_and_litter((uintptr_t)bss, sizeof(bss) / sizeof(bss[0]));
    look_and_litter((uintptr_t)&own, 1);
    found += fegetround() != FE_TONEAREST;
    fesetround(FE_UPWARD);
    sim_run(&(struct sim_options){.seed = tag}, litter_in_a_run, NULL,
            &verdict->run);
    printf("job %d found %d", (int)tag, (int)found);
}

START_TEST(a_run_finds_nothing_of_the_last_one)
{
    const struct verdict *verdicts = run_caged(act_litter, true);
    expect_one_child(verdicts);
    for (int i = 0; i < JOBS_MAX; i++) {
        char output[32];
        snprintf(output, sizeof(output), "job %d found 0", i);
        ck_assert_str_eq(verdicts[i].output, output);
    }
}
END_TEST

/* With many threads, then few, then many again. */
static void act_lab(uint64_t tag, struct verdict *verdict)
{
    static const char *const tests[] = {"TestManyElections2A", "TestPersist22C",
                                        "TestSnapshotAllCrash2D"};
    struct lab_run how = {.seed = tag, .impl = reference};
    lab_test_run(lab_test_find(tests[tag % 3]), &how, verdict);
}

START_TEST(hashes_are_those_of_new_processes)
{
    uint64_t hashes[JOBS_MAX];
    lab_tests(&(size_t){0}); /* the first call opens a file */
    const struct verdict *verdicts = run_caged(act_lab, false);
    ck_assert_int_ne(verdicts[1].line, verdicts[2].line);
    for (int i = 0; i < JOBS_MAX; i++) {
        hashes[i] = verdicts[i].run.hash;
    }
    verdicts = run_caged(act_lab, true);
    expect_one_child(verdicts);
    for (int i = 0; i < JOBS_MAX; i++) {
        ck_assert_uint_eq(verdicts[i].run.hash, hashes[i]);
    }
}
END_TEST

/* ---- What no rewind takes back -------------------------------------------*/

enum {
    FAILS,
    EXITS,
    IS_STOPPED,
    CLOSES_OUTPUT,
    CLOSES_ORDERS,
    SPEAKS_EARLY,
    HARMS
};
static int harm;

static void act_harm(uint64_t tag, struct verdict *verdict)
{
    bool harmed = close(STDIN_FILENO) != 0; /* by an earlier run */
    printf("%d\n", (int)tag);
    if (harm == FAILS && harmed) {
        verdict->kind = VERDICT_FAIL;
    } else if (harm == EXITS && harmed) {
        _exit(1);
    } else if (harm == IS_STOPPED && harmed) { /* in raft_kill: still a pass */
        verdict->run.end = SIM_CPU_LIMIT;
        _exit(RUNNER_STATUS_SIGNAL);
    } else if (harm == CLOSES_OUTPUT) {
        close(STDOUT_FILENO);
    } else if (harm == CLOSES_ORDERS) {
        close(RUNNER_LINK_FD);
    } else if (harm == SPEAKS_EARLY && harmed) {
        verdict->kind = VERDICT_NOT_RUN;
        while (write(RUNNER_LINK_FD, "", 1) == 1) {
        }
    }
}

START_TEST(harm_to_the_process_changes_no_verdict)
{
    harm = _i;
    const struct verdict *verdicts = run_caged(act_harm, true);
    ck_assert_uint_eq(reuse_totals.unrewound,
                      harm == CLOSES_OUTPUT ? JOBS_MAX - 1 : 0);
    ck_assert_uint_eq(reuse_totals.repeated,
                      harm != CLOSES_OUTPUT && harm != CLOSES_ORDERS);
    for (int i = 0; i < JOBS_MAX; i++) {
        char output[] = {(char)('0' + i), '\n', '\0'};
        ck_assert_int_eq(verdicts[i].kind, VERDICT_PASS);
        ck_assert_int_eq(verdicts[i].run.end, SIM_DONE);
        ck_assert_str_eq(verdicts[i].output, output);
    }
}
END_TEST

static void act_fail_third(uint64_t tag, struct verdict *verdict)
{
    verdict->kind = tag == 3 ? VERDICT_FAIL : VERDICT_PASS;
}

START_TEST(a_failure_comes_from_a_new_child_and_suspends_reuse)
{
    const struct verdict *verdicts = run_caged(act_fail_third, true);
    ck_assert_int_eq(verdicts[1].line, verdicts[2].line);
    ck_assert_int_eq(verdicts[3].kind, VERDICT_FAIL);
    for (int i = 3; i < JOBS_MAX; i++) {
        ck_assert_int_ne(verdicts[i].line, verdicts[i - 1].line);
    }
}
END_TEST

START_TEST(a_plugin_that_maps_memory_gets_new_children)
{
    plugin = "plugins/maps_memory.so";
    const struct verdict *verdicts = run_caged(act_fail_third, true);
    ck_assert_int_ne(verdicts[1].line, verdicts[2].line);
}
END_TEST

/* ---- Judges --------------------------------------------------------------*/

enum { FORGED = 4 };

static void run_lab(const struct runner_job *job, struct verdict *verdict,
                    void *unused)
{
    (void)unused;
    if (job->tag == FORGED) {
        pass(verdict);
    } else {
        lab_test_run(job->test, &job->run, verdict);
    }
    verdict->line = getpid();
}

/* The judge that has refused a transcript ends, and another takes over. */
START_TEST(a_judge_is_reused_but_its_runs_are_not)
{
    static const char *const any[] = {NULL};
    static struct seen seen;
    struct runner_job jobs[JOBS_MAX];
    struct runner_options options = {.parallel = 1,
                                     .child = run_lab,
                                     .copies = 7,
                                     .unexplained = true,
                                     .reuse = true,
                                     .judge = true};
    options.limit_s = 30000; /* or a slow machine retires the judge early */
    char error[512];
    reference = sim_plugin_open(plugin_path(plugin), any, error, sizeof(error));
    for (uint64_t i = 0; i < JOBS_MAX; i++) {
        jobs[i] = (struct runner_job){
            .test = lab_test_find(i % 2 ? "TestPersist22C" : "TestRejoin2B"),
            .run = {.seed = i, .impl = reference},
            .tag = i};
    }
    ck_assert_int_eq(runner_run(&options, jobs, JOBS_MAX, done, &seen), LAB_OK);
    for (int i = 0; i < JOBS_MAX; i++) {
        ck_assert_int_eq(seen.verdicts[i].kind,
                         i == FORGED ? VERDICT_UNCONFIRMED : VERDICT_PASS);
    }
    ck_assert_int_ne(seen.verdicts[1].line, seen.verdicts[2].line);
    ck_assert_uint_eq(reuse_totals.reused, 0);
    ck_assert_uint_eq(reuse_totals.judged, JOBS_MAX - 2);
    sim_plugin_free(reference);
}
END_TEST

/* Stops the timer, as if this run had used up its time. */
static void use_up_budget(uint64_t tag, struct verdict *verdict)
{
    struct itimerval stopped = {0}, left = {0};
    setitimer(ITIMER_VIRTUAL, &stopped, &left);
    verdict->scenario_step = timerisset(&left.it_value);
    (void)tag;
}

START_TEST(each_run_of_a_reused_child_has_its_own_cpu_budget)
{
    const struct verdict *verdicts = run_caged(use_up_budget, true);
    expect_one_child(verdicts);
    for (int i = 1; i < JOBS_MAX; i++) {
        ck_assert_int_eq(verdicts[i].scenario_step, 1);
    }
}
END_TEST

SUITE(tester_reuse)
{
    Suite *suite = suite_create("tester_reuse");
    TCase *runs = tcase_create("runs");
    tcase_set_timeout(runs, 0); /* the runner limits each process */
    tcase_set_tags(runs,
                   ALONE); /* a process that has had a run is not marked */
    if (reuse_is_possible()) {
        tcase_add_test(runs, a_run_finds_nothing_of_the_last_one);
        tcase_add_test(runs, hashes_are_those_of_new_processes);
        tcase_add_loop_test(runs, harm_to_the_process_changes_no_verdict, 0,
                            HARMS);
        tcase_add_test(runs,
                       a_failure_comes_from_a_new_child_and_suspends_reuse);
        tcase_add_test(runs, a_plugin_that_maps_memory_gets_new_children);
        tcase_add_test(runs, a_judge_is_reused_but_its_runs_are_not);
        tcase_add_test(runs, each_run_of_a_reused_child_has_its_own_cpu_budget);
    } else if (!sim_has_address_sanitizer()) {
        suite_skip("reusing processes", "not possible on this machine",
                   6 + HARMS);
    }
    suite_add_tcase(suite, runs);
    return suite;
}
