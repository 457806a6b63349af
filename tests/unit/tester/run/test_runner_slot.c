/* test_runner_slot.c - how a runner relays and keeps the output of a child.
 * Layer: tests. The test writes the child's pipe itself, so it decides where
 * each piece ends. */
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "tester/run/process/runner_slot.h"
#include "tests/support/rows.h"
#include "tests/support/suites.h"

static struct runner_job job;
static struct slot slot;
static struct verdict verdict;
static int child_fd;
static FILE *screen; /* our standard output */

static void set_up(void)
{
    int ends[2];
    ck_assert_int_eq(pipe2(ends, O_NONBLOCK), 0);
    child_fd = ends[1];
    slot = (struct slot){.output_fd = ends[0], .orders_fd = -1};
    ck_assert(slot_open(&slot));
    slot_begin(&slot, &job, 0);

    screen = tmpfile();
    ck_assert_int_eq(dup2(fileno(screen), STDOUT_FILENO), STDOUT_FILENO);
}

static void tear_down(void)
{
    slot_close(&slot);
    fclose(screen);
}

static void child_prints(const char *piece)
{
    ck_assert_int_eq(write(child_fd, piece, strlen(piece)), strlen(piece));
}

static void relay(const char *piece, bool show)
{
    child_prints(piece);
    ck_assert(slot_read_output(&slot, show));
}

static const char *shown(void)
{
    static char text[256];
    ssize_t size = pread(fileno(screen), text, sizeof(text) - 1, 0);
    ck_assert_int_ge(size, 0);
    text[size] = '\0';
    return text;
}

static const char *kept(void)
{
    slot_give_output(&slot, &verdict);
    return verdict.output;
}

/* ---- Relaying ------------------------------------------------------------*/

#define EURO "\xe2\x82\xac"

static const struct {
    const char *pieces[4];
    const char *at_once, *in_the_end, *kept;
} outputs[] = {
    {{"one ", "two"}, "one two", "one two", "one two"},
    {{"5 \xe2", "\x82\xac!"}, "5 " EURO "!", "5 " EURO "!", "5 " EURO "!"},
    {{"5 \xe2", "\x82", "\xac"}, "5 " EURO, "5 " EURO, "5 " EURO},
    {{"x\033[", "31mred"}, "x\033[31mred", "x\033[31mred", "xred"},
    {{"x\033[", "2J"}, "x?[2J", "x?[2J", "x?[2J"},
    {{"x\xc2", "\x9b"}, "x?", "x?", "x?"},
    {{"5 \xe2"}, "5 ", "5 ?", "5 ?"},
};

START_TEST(a_character_or_colour_may_be_split_between_reads)
{
    for (const char *const *piece = outputs[_i].pieces; *piece; piece++) {
        relay(*piece, true);
    }
    ck_assert(!slot_read_output(&slot, true));
    ck_assert_str_eq(shown(), outputs[_i].at_once);

    close(child_fd);
    ck_assert(!slot_read_output(&slot, true));
    ck_assert_int_eq(slot.output_fd, -1);
    ck_assert_str_eq(shown(), outputs[_i].in_the_end);
    ck_assert_str_eq(kept(), outputs[_i].kept);
}
END_TEST

START_TEST(output_is_shown_only_on_request)
{
    relay("quiet", false);
    ck_assert_str_eq(shown(), "");
    ck_assert_str_eq(kept(), "quiet");
}
END_TEST

static volatile sig_atomic_t failed_writes;

/* Each write to the closed pipe raises this signal. So a loop that retries
 * fails the test at its second attempt, instead of hanging. */
static void count_failed_write(int)
{
    if (++failed_writes > 1) {
        _exit(1);
    }
}

START_TEST(a_run_goes_on_when_its_reader_is_gone)
{
    int ends[2];
    sigset_t none;
    ck_assert_int_eq(pipe(ends), 0);
    ck_assert_int_eq(dup2(ends[1], STDOUT_FILENO), STDOUT_FILENO);
    close(ends[0]);
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    sigaction(SIGPIPE, &(struct sigaction){.sa_handler = count_failed_write},
              NULL);

    relay("nobody reads this", true);

    ck_assert_int_eq(failed_writes, 1);
    ck_assert_str_eq(kept(), "nobody reads this");
}
END_TEST

/* ---- Keeping -------------------------------------------------------------*/

/* _i: the bytes beyond what a verdict holds. */
START_TEST(output_is_cut_only_if_it_does_not_fit)
{
    static char all[sizeof(verdict.output) + 2];
    size_t size = sizeof(verdict.output) - 1 + (size_t)_i;
    for (size_t i = 0; i < size; i++) {
        all[i] = (char)('a' + i % 23);
    }

    for (size_t at = 0; at < size; at += 1000) {
        char piece[1001];
        snprintf(piece, sizeof(piece), "%.1000s", all + at);
        relay(piece, false);
    }

    ck_assert(strcmp(kept(), all + _i) == 0);
    ck_assert_int_eq(verdict.output_cut, _i > 0);
}
END_TEST

START_TEST(a_job_inherits_nothing_from_the_last_one)
{
    relay("old \xe2", true);
    slot.verdict->kind = VERDICT_PASS;
    slot.stop = RUNNER_STOP_CPU;
    slot.idle = true;
    slot.used_ns = 1;
    slot.looks = slot.sleeps = 1;

    slot_begin(&slot, &job, 500);
    relay("new", true);

    ck_assert_str_eq(shown(), "old new");
    ck_assert_str_eq(kept(), "new");
    ck_assert_int_eq(slot.verdict->kind, VERDICT_NOT_RUN);
    ck_assert(slot.stop == RUNNER_STOP_NONE && !slot.idle);
    ck_assert(slot.used_ns == 0 && slot.looks == 0 && slot.sleeps == 0);
    ck_assert(slot.started_ns == 500 && slot.changed_ns == 500 &&
              slot.weighed_ns == 500);
}
END_TEST

/* The pipe stays open, as when the child has left a process behind. */
START_TEST(a_vacated_slot_has_the_last_output_and_no_descriptors)
{
    int output_fd = slot.output_fd;
    int orders_fd = slot.orders_fd = dup(child_fd);
    slot.pid = getpid();
    child_prints("last words");

    slot_vacate(&slot, true);

    ck_assert_str_eq(shown(), "last words");
    ck_assert(slot.pid == 0 && slot.output_fd == -1 && slot.orders_fd == -1);
    ck_assert(fcntl(output_fd, F_GETFD) < 0 && fcntl(orders_fd, F_GETFD) < 0);
}
END_TEST

/* ---- A second try with short stalls --------------------------------------*/

static const struct {
    enum verdict_kind kind;
    bool abandoned;
    enum sim_policy policy;
    bool starts_again;
} stalled_runs[] = {
    {VERDICT_NOT_APPLICABLE, true, SIM_STALL_LONG, true},
    {VERDICT_NOT_APPLICABLE, false, SIM_STALL_LONG, false},
    {VERDICT_NOT_APPLICABLE, true, SIM_STALL, false},
    {VERDICT_FAIL, true, SIM_STALL_LONG, false},
};

START_TEST(only_a_test_that_long_stalls_have_ended_starts_again)
{
    bool again = stalled_runs[_i].starts_again;
    relay("tape", true);
    job.run.tape_fd = fileno(screen);
    job.run.settings.policy = stalled_runs[_i].policy;
    verdict.kind = stalled_runs[_i].kind;
    verdict.abandoned = stalled_runs[_i].abandoned;

    struct runner_jobs jobs = {.array = &job};
    ck_assert_int_eq(slot_shorten_stalls(&slot, &jobs, &verdict), again);

    ck_assert_int_eq(slot.shortened, again);
    ck_assert_int_eq(slot.job->run.settings.policy,
                     again ? SIM_STALL : stalled_runs[_i].policy);
    ck_assert_str_eq(shown(), again ? "" : "tape");
}
END_TEST

SUITE(tester_runner_slot)
{
    Suite *suite = suite_create("tester_runner_slot");
    TCase *all = tcase_create("slot");
    tcase_add_checked_fixture(all, set_up, tear_down);
    add_table_test(all, a_character_or_colour_may_be_split_between_reads,
                   outputs);
    tcase_add_test(all, output_is_shown_only_on_request);
    tcase_add_test(all, a_run_goes_on_when_its_reader_is_gone);
    tcase_add_loop_test(all, output_is_cut_only_if_it_does_not_fit, 0, 3);
    tcase_add_test(all, a_job_inherits_nothing_from_the_last_one);
    tcase_add_test(all, a_vacated_slot_has_the_last_output_and_no_descriptors);
    add_table_test(all, only_a_test_that_long_stalls_have_ended_starts_again,
                   stalled_runs);
    suite_add_tcase(suite, all);
    return suite;
}
