/* test_watchdog.c - the watchdog counts all copies of a run, and no others.
 * Layer: tests. tests/e2e/judge.sh has a real run with too many copies. */
#include "tests/support/suites.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tester/run/cage/cage.h"
#include "tester/run/process/watchdog.h"
#include "tester/util/child.h"
#include "tester/util/processes.h"

enum shape { CHILDREN, CHAIN, ORPHANS, SHAPES };

static const struct runner_options options = {.forks = 1, .limit_s = 1000};

/* Every copy waits until the test closes this pipe, or ends. */
static int hold[2];

[[noreturn]] static void wait_for_end(int ready_fd)
{
    char byte;
    close(ready_fd);
    _exit(read(hold[0], &byte, 1) == 0 ? 0 : 1);
}

static void make_copy(enum shape shape, int ready_fd)
{
    pid_t pid = fork();
    if (shape == ORPHANS && pid == 0 && fork() != 0) {
        _exit(0);
    }
    if (shape == ORPHANS && pid != 0) {
        child_wait(pid);
    }
    if ((pid == 0) != (shape == CHAIN)) {
        wait_for_end(ready_fd);
    }
}

/* Returns once the run has a process group of so many members. */
static pid_t start_run(enum shape shape, int members)
{
    int ready[2];
    ck_assert_int_eq(pipe(ready), 0);

    pid_t pid = fork();
    ck_assert_int_ge(pid, 0);
    if (pid == 0) {
        setpgid(0, 0);
        close(hold[1]);
        for (int i = 1; i < members; i++) {
            make_copy(shape, ready[1]);
        }
        wait_for_end(ready[1]);
    }

    char byte;
    close(ready[1]);
    ck_assert_int_eq(read(ready[0], &byte, 1), 0);
    close(ready[0]);
    return pid;
}

static enum runner_stop look_at(pid_t run)
{
    struct slot slot = {.pid = run};
    watchdog_look(&options, &slot, 0, WATCHDOG_MS * 1000000L);
    return slot.stop;
}

/* A line of a search may have 64 processes. */
START_TEST(copies_count_however_they_are_related)
{
    ck_assert_int_eq(pipe(hold), 0);
    watchdog_begin(&options);
    pid_t modest = start_run(_i, 40), prolific = start_run(_i, 65);

    ck_assert_int_eq(look_at(modest), RUNNER_STOP_NONE);
    ck_assert_int_eq(look_at(prolific),
                     CAGE_SANITIZED ? RUNNER_STOP_NONE : RUNNER_STOP_COPIES);

    close(hold[1]);
    child_wait_group(modest);
    child_wait_group(prolific);
    ck_assert(waitpid(-1, NULL, WNOHANG) < 0 && errno == ECHILD);
}
END_TEST

START_TEST(both_ways_of_listing_find_the_descendants)
{
    ck_assert_int_eq(pipe(hold), 0);
    pid_t run = start_run(_i, 5);

    struct pids all = {NULL, 0}, below = {NULL, 0};
    pids_add_all(&all);
    pids_add(&below, run);
    pids_add_descendants(&below);

    size_t members = 0;
    for (size_t i = 0; i < all.count; i++) {
        members += getpgid(all.at[i]) == run;
    }
    ck_assert_uint_eq(members, 5);
    ck_assert_uint_eq(below.count, pids_have_children() ? 5 : 1);

    close(hold[1]);
    child_wait(run);
    free(below.at);
    free(all.at);
}
END_TEST

SUITE(tester_watchdog)
{
    Suite *suite = suite_create("tester_watchdog");
    TCase *tc = tcase_create("watchdog");
    tcase_set_timeout(tc, 120);
    tcase_add_loop_test(tc, copies_count_however_they_are_related, 0, SHAPES);
    tcase_add_loop_test(tc, both_ways_of_listing_find_the_descendants, CHILDREN,
                        ORPHANS);
    suite_add_tcase(suite, tc);
    return suite;
}
