/* test_runner.c - whatever a child does, it gets a verdict and the next one
 * runs. Layer: tests. The children run small functions instead of lab tests. */
#include "tests/support/suites.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "tests/support/runner_helper.h"

/* ---- Ends ---------------------------------------------------------------*/

static void act_note_tag(uint64_t tag, struct verdict *verdict)
{
    verdict->run.hash = 1000 + tag;
    printf("job %d\n", (int)tag);
    pass(verdict);
}

START_TEST(every_job_has_its_own_verdict_and_output)
{
    struct seen *seen =
        run(act_note_tag, JOBS_MAX, (struct runner_options){.parallel = 3});
    ck_assert_int_eq(seen->count, JOBS_MAX);
    for (uint64_t i = 0; i < JOBS_MAX; i++) {
        char output[16];
        snprintf(output, sizeof(output), "job %d\n", (int)i);
        ck_assert_int_eq(seen->verdicts[i].kind, VERDICT_PASS);
        ck_assert_uint_eq(seen->verdicts[i].run.hash, 1000 + i);
        ck_assert_str_eq(seen->verdicts[i].output, output);
        ck_assert(!seen->verdicts[i].output_cut);
        ck_assert(seen->verdicts[i].wall_s > 0);
    }
}
END_TEST

static void act_crash(uint64_t tag, struct verdict *verdict)
{
    if (tag == 1) {
        signal(SIGSEGV, SIG_DFL); /* the sanitizers have a handler */
        raise(SIGSEGV);
    }
    pass(verdict);
}

START_TEST(death_by_signal_is_a_crash_that_names_it)
{
    const struct verdict *verdict = run_bad(act_crash);
    ck_assert_int_eq(verdict->kind, VERDICT_CRASH);
    ck_assert_ptr_nonnull(strstr(verdict->what, "SIGSEGV"));
}
END_TEST

static void act_exit(uint64_t tag, struct verdict *verdict)
{
    if (tag == 1) {
        _exit(0);
    }
    pass(verdict);
}

START_TEST(exit_before_the_verdict_is_no_pass)
{
    const struct verdict *verdict = run_bad(act_exit);
    ck_assert_int_eq(verdict->kind, VERDICT_EXIT);
    ck_assert_ptr_nonnull(strstr(verdict->what, "status 0"));
}
END_TEST

static void act_pass_then_exit(uint64_t tag, struct verdict *verdict)
{
    pass(verdict);
    if (tag == 1) {
        _exit(RUNNER_STATUS_SIGNAL);
    }
}

/* Exit status 3 belongs to verdicts of fatal signals. */
START_TEST(a_pass_with_a_wrong_exit_status_is_no_pass)
{
    ck_assert_int_eq(run_bad(act_pass_then_exit)->kind, VERDICT_EXIT);
}
END_TEST

static void act_fail_by_signal(uint64_t tag, struct verdict *verdict)
{
    pass(verdict);
    if (tag == 1) {
        verdict->kind = VERDICT_CRASH;
        snprintf(verdict->what, sizeof(verdict->what), "said by the child");
        _exit(RUNNER_STATUS_SIGNAL);
    }
}

START_TEST(a_complete_verdict_of_a_fatal_signal_is_kept)
{
    const struct verdict *verdict = run_bad(act_fail_by_signal);
    ck_assert_int_eq(verdict->kind, VERDICT_CRASH);
    ck_assert_str_eq(verdict->what, "said by the child");
}
END_TEST

static void act_stop(uint64_t tag, struct verdict *verdict)
{
    if (tag == 1) {
        raise(SIGSTOP);
    }
    pass(verdict);
}

START_TEST(a_run_that_neither_computes_nor_ends_is_not_judged)
{
    struct runner_options options = {.parallel = 2, .limit_s = 1};
    const struct verdict *verdict = &run(act_stop, 4, options)->verdicts[1];
    ck_assert_int_eq(verdict->kind, VERDICT_NOT_JUDGED);
    ck_assert_ptr_nonnull(strstr(verdict->what, "1 s in which it used no CPU"));
}
END_TEST

static void act_compute(uint64_t tag, struct verdict *verdict)
{
    volatile int *line = &verdict->line; /* a compiler may drop such loops */
    while (tag == 1) {
        *line ^= 1; /* a count would overflow on a fast machine */
    }
    pass(verdict);
}

START_TEST(a_run_beyond_its_cpu_time_is_not_judged)
{
    struct runner_options options = {.parallel = 2, .limit_s = 1};
    const struct verdict *verdict = &run(act_compute, 4, options)->verdicts[1];
    ck_assert_int_eq(verdict->kind, VERDICT_NOT_JUDGED);
    ck_assert_ptr_nonnull(strstr(verdict->what, "after 1 s of CPU time"));
}
END_TEST

static void act_compute_on(uint64_t tag, struct verdict *verdict)
{
    signal(SIGXCPU, SIG_IGN); /* as if its handler never returned */
    act_compute(tag, verdict);
}

static void act_doze(uint64_t tag, struct verdict *verdict)
{
    while (tag == 1) {
        usleep(20000);
    }
    pass(verdict);
}

static void act_overstay(uint64_t tag, struct verdict *verdict)
{
    (tag == 1 ? act_compute_on : act_doze)(tag > 0, verdict);
}

START_TEST(a_run_that_overstays_is_ended_in_any_state)
{
    struct runner_options options = {.parallel = 3, .limit_s = 1};
    const struct verdict *verdicts = run(act_overstay, 3, options)->verdicts;
    ck_assert_int_eq(verdicts[0].kind, VERDICT_PASS);
    ck_assert_int_eq(verdicts[1].kind, VERDICT_NOT_JUDGED);
    ck_assert_ptr_nonnull(strstr(verdicts[1].what, "after 1 s of CPU time"));
    ck_assert_int_eq(verdicts[2].kind, VERDICT_NOT_JUDGED);
    ck_assert_ptr_nonnull(strstr(verdicts[2].what, "system calls for 4 s"));
}
END_TEST

/* It computes a little now and then, for longer than the limit: as a run does
 * that waits for a processor. */
static void act_slowly(uint64_t tag, struct verdict *verdict)
{
    for (int i = 0; tag == 1 && i < 15; i++) {
        usleep(100000);
    }
    pass(verdict);
}

START_TEST(real_time_changes_no_verdict)
{
    struct runner_options options = {.parallel = 2, .limit_s = 1};
    ck_assert_int_eq(run(act_slowly, 4, options)->verdicts[1].kind,
                     VERDICT_PASS);
}
END_TEST

static bool is_even(const struct runner_job *job, void *context)
{
    (void)context;
    return job->tag % 2 == 0;
}

START_TEST(jobs_that_are_not_wanted_do_not_run)
{
    struct runner_options options = {.parallel = 3, .wanted = is_even};
    struct seen *seen = run(act_note_tag, JOBS_MAX, options);
    ck_assert_int_eq(seen->count, JOBS_MAX / 2);
    for (int i = 0; i < JOBS_MAX; i++) {
        ck_assert_int_eq(seen->verdicts[i].kind,
                         i % 2 == 0 ? VERDICT_PASS : VERDICT_NOT_RUN);
    }
}
END_TEST

static void act_overwrite(uint64_t tag, struct verdict *verdict)
{
    if (tag == 1) {
        memset(verdict, 'x', sizeof(*verdict));
        return;
    }
    pass(verdict);
}

START_TEST(an_overwritten_verdict_is_still_text)
{
    const struct verdict *verdict = run_bad(act_overwrite);
    ck_assert_int_eq(verdict->kind, VERDICT_EXIT);
    ck_assert_uint_lt(strlen(verdict->rule), sizeof(verdict->rule));
    ck_assert_uint_lt(strlen(verdict->servers), sizeof(verdict->servers));
    ck_assert_uint_lt(strlen(verdict->run.threads),
                      sizeof(verdict->run.threads));
    ck_assert_str_eq(verdict->output, "");
}
END_TEST

/* Its group is killed; a session of its own is not. */
static void act_leave_writer(uint64_t tag, struct verdict *verdict)
{
    (void)tag;
    pass(verdict);
    if (fork() == 0) {
        setsid();
        signal(SIGALRM, SIG_DFL); /* check handles it */
        ualarm(200000, 0);
        for (int i = 0;; i++) {
            memset(verdict->what, 'a' + i % 26, 8);
        }
    }
    usleep(10000); /* it has a session now */
}

static bool done_twice(const struct runner_job *job,
                       const struct verdict *verdict, void *context)
{
    struct seen *seen = context;
    (void)job;
    seen->verdicts[0] = *verdict;
    usleep(20000);
    seen->count = memcmp(&seen->verdicts[0], verdict, sizeof(*verdict)) == 0;
    return true;
}

START_TEST(a_process_left_behind_cannot_change_a_verdict_that_is_read)
{
    static struct seen seen = {.act = act_leave_writer};
    struct runner_job job = {.tag = 0};
    struct runner_options options = {.parallel = 1, .child = child};
    ck_assert_int_eq(runner_run(&options, &job, 1, done_twice, &seen), LAB_OK);
    ck_assert_int_eq(seen.count, 1);
    ck_assert_int_eq(seen.verdicts[0].kind, VERDICT_PASS);
}
END_TEST

/* ---- Output and descriptors ---------------------------------------------*/

enum { LINES = 60000, LINE_BYTES = 50 };

static void act_print(uint64_t tag, struct verdict *verdict)
{
    for (int i = 0; tag == 1 && i < LINES; i++) {
        printf("%0*d\n", LINE_BYTES - 1, i);
    }
    pass(verdict);
}

START_TEST(the_end_of_megabytes_of_output_is_kept)
{
    const struct verdict *verdict = run_bad(act_print);
    size_t length = strlen(verdict->output);
    char last[LINE_BYTES + 1];
    snprintf(last, sizeof(last), "%0*d\n", LINE_BYTES - 1, LINES - 1);
    ck_assert_int_eq(verdict->kind, VERDICT_PASS);
    ck_assert(verdict->output_cut);
    ck_assert_uint_eq(length, sizeof(verdict->output) - 1);
    ck_assert_str_eq(verdict->output + length - LINE_BYTES, last);
    /* Every line follows the one before. */
    const char *at = strchr(verdict->output, '\n') + 1;
    for (int number = atoi(at); *at != '\0'; at += LINE_BYTES) {
        ck_assert_int_eq(atoi(at), number++);
    }
}
END_TEST

static void act_close_all(uint64_t tag, struct verdict *verdict)
{
    if (tag == 1) {
        printf("last%cwords\n", 0);
        for (int fd = 0; fd < 256; fd++) {
            close(fd);
        }
        usleep(20000);
    }
    pass(verdict);
}

START_TEST(closing_all_descriptors_loses_no_verdict)
{
    const struct verdict *verdict = run_bad(act_close_all);
    ck_assert_int_eq(verdict->kind, VERDICT_PASS);
    ck_assert_str_eq(verdict->output, "last?words\n");
}
END_TEST

static void act_count_descriptors(uint64_t tag, struct verdict *verdict)
{
    char byte;
    (void)tag;
    for (int fd = 0; fd < 256; fd++) {
        if (fcntl(fd, F_GETFD) >= 0) {
            verdict->line++;
        }
    }
    if (read(STDIN_FILENO, &byte, 1) == 0) {
        pass(verdict);
    }
}

START_TEST(a_child_has_no_descriptors_of_others)
{
    struct seen *seen =
        run(act_count_descriptors, 4, (struct runner_options){.parallel = 2});
    for (int i = 0; i < 4; i++) {
        ck_assert_int_eq(seen->verdicts[i].kind, VERDICT_PASS);
        ck_assert_int_eq(seen->verdicts[i].line, 4); /* 0, 1, 2, verdict */
    }
}
END_TEST

static void act_leave_process(uint64_t tag, struct verdict *verdict)
{
    if (tag == 1 && fork() == 0) {
        sleep(600);
    }
    pass(verdict);
}

/* It sleeps for ten minutes. */
START_TEST(processes_left_behind_are_not_waited_for)
{
    time_t began = time(NULL);
    ck_assert_int_eq(run_bad(act_leave_process)->kind, VERDICT_PASS);
    ck_assert_int_lt((int)(time(NULL) - began), 200);
}
END_TEST

/* ---- Stopping -----------------------------------------------------------*/

static volatile sig_atomic_t stop_flag;

static void act_sleep_from_3(uint64_t tag, struct verdict *verdict)
{
    if (tag >= 3) {
        sleep(600);
    }
    pass(verdict);
}

static void stop_now(void *context)
{
    struct seen *seen = context;
    stop_flag = seen->count == 3;
}

START_TEST(the_stop_flag_keeps_finished_jobs)
{
    struct seen *seen =
        run(act_sleep_from_3, JOBS_MAX,
            (struct runner_options){
                .parallel = 2, .tick = stop_now, .stop = &stop_flag});
    ck_assert_int_eq(seen->count, 3);
    for (int i = 0; i < 3; i++) {
        ck_assert_int_eq(seen->verdicts[i].kind, VERDICT_PASS);
    }
}
END_TEST

static bool done_once(const struct runner_job *job,
                      const struct verdict *verdict, void *context)
{
    struct seen *seen = context;
    (void)job;
    (void)verdict;
    seen->count++;
    return false;
}

START_TEST(done_can_stop_it)
{
    struct seen seen = {.act = act_note_tag};
    struct runner_job jobs[JOBS_MAX];
    struct runner_options options = {.parallel = 2, .child = child};
    memset(jobs, 0, sizeof(jobs));
    ck_assert_int_eq(runner_run(&options, jobs, JOBS_MAX, done_once, &seen),
                     LAB_OK);
    ck_assert_int_eq(seen.count, 1);
}
END_TEST

START_TEST(no_jobs_are_no_work)
{
    ck_assert_int_eq(run(act_note_tag, 0, (struct runner_options){0})->count,
                     0);
}
END_TEST

SUITE(tester_runner)
{
    Suite *suite = suite_create("tester_runner");
    TCase *ends = tcase_create("ends");
    tcase_add_test(ends, every_job_has_its_own_verdict_and_output);
    tcase_add_test(ends, death_by_signal_is_a_crash_that_names_it);
    tcase_add_test(ends, exit_before_the_verdict_is_no_pass);
    tcase_add_test(ends, a_pass_with_a_wrong_exit_status_is_no_pass);
    tcase_add_test(ends, a_complete_verdict_of_a_fatal_signal_is_kept);
    tcase_add_test(ends, a_run_that_neither_computes_nor_ends_is_not_judged);
    tcase_add_test(ends, a_run_beyond_its_cpu_time_is_not_judged);
    tcase_add_test(ends, a_run_that_overstays_is_ended_in_any_state);
    tcase_add_test(ends, real_time_changes_no_verdict);
    tcase_add_test(ends, an_overwritten_verdict_is_still_text);
    tcase_add_test(ends,
                   a_process_left_behind_cannot_change_a_verdict_that_is_read);
    suite_add_tcase(suite, ends);
    TCase *output = tcase_create("output");
    tcase_add_test(output, the_end_of_megabytes_of_output_is_kept);
    tcase_add_test(output, closing_all_descriptors_loses_no_verdict);
    tcase_add_test(output, a_child_has_no_descriptors_of_others);
    tcase_add_test(output, processes_left_behind_are_not_waited_for);
    suite_add_tcase(suite, output);
    TCase *stopping = tcase_create("stopping");
    tcase_add_test(stopping, jobs_that_are_not_wanted_do_not_run);
    tcase_add_test(stopping, the_stop_flag_keeps_finished_jobs);
    tcase_add_test(stopping, done_can_stop_it);
    tcase_add_test(stopping, no_jobs_are_no_work);
    suite_add_tcase(suite, stopping);
    return suite;
}
