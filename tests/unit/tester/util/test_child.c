/* test_child.c - helper processes end with their parent.
 * Layer: tests. */
#include "tests/support/suites.h"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tester/util/child.h"

/* Once its parent has gone, a survivor exits with status 0. */
[[noreturn]] static void outlive_parent(int ready)
{
    pid_t parent = getppid();
    if (write(ready, "", 1) != 1) {
        _exit(1);
    }
    while (getppid() == parent) {
        usleep(1000);
    }
    /* The kernel sets the new parent just before it sends the signal, under a
     * lock for which wait() has to wait. */
    wait(NULL);
    _exit(0);
}

static void dies_by(int death_signal)
{
    int status = 0;
    ck_assert_int_eq(prctl(PR_SET_CHILD_SUBREAPER, 1UL), 0);
    pid_t parent = child_start(SIGKILL);
    if (parent == 0) {
        int fd;
        char byte;
        signal(SIGTERM, SIG_IGN); /* the child must not inherit this */
        if (child_start_piped(death_signal, &fd) == 0) {
            outlive_parent(fd);
        }
        _exit(read(fd, &byte, 1) == 1 ? 7 : 1);
    }
    ck_assert_int_eq(child_wait(parent), W_EXITCODE(7, 0));
    ck_assert_int_gt(wait(&status), 0);
    ck_assert_int_eq(status, W_EXITCODE(0, death_signal));
    ck_assert_int_eq(child_wait(parent), -1);
    ck_assert_int_eq(prctl(PR_SET_CHILD_SUBREAPER, 0UL), 0);
}

START_TEST(a_child_is_killed_when_its_parent_ends)
{
    dies_by(SIGKILL);
}
END_TEST

START_TEST(a_child_may_ask_for_a_signal_that_its_parent_ignores)
{
    dies_by(SIGTERM);
}
END_TEST

SUITE(tester_child)
{
    Suite *suite = suite_create("tester_child");
    TCase *all = tcase_create("child");
    tcase_set_tags(all, ALONE);
    tcase_add_test(all, a_child_is_killed_when_its_parent_ends);
    tcase_add_test(all, a_child_may_ask_for_a_signal_that_its_parent_ignores);
    suite_add_tcase(suite, all);
    return suite;
}
