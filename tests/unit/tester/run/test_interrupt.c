/* test_interrupt.c - a limit on CPU time counts work, and not waiting.
 * Layer: tests. */
#include "tests/support/suites.h"

#include <unistd.h>

#include "tester/run/setup/interrupt.h"
#include "tester/util/child.h"

START_TEST(waiting_uses_up_no_cpu_time)
{
    interrupt_count_cpu();
    interrupt_after(0.2);
    usleep(600000);

    ck_assert_int_eq(*interrupt_watch(), 0);
    interrupt_cancel_timer();
}
END_TEST

START_TEST(a_child_that_still_runs_uses_it_up)
{
    interrupt_count_cpu();
    interrupt_after(0.1);
    pid_t child = child_start(SIGKILL);
    ck_assert_int_ge(child, 0);
    if (child == 0) {
        for (;;) {
        }
    }

    while (*interrupt_watch() != SIGALRM) {
        usleep(1000);
    }
    ck_assert_double_ge(interrupt_clock_s(), 0.1);
    interrupt_cancel_timer();
    kill(child, SIGKILL);
    child_wait(child);
}
END_TEST

SUITE(tester_interrupt)
{
    Suite *suite = suite_create("tester_interrupt");
    TCase *all = tcase_create("interrupt");
    tcase_set_tags(all, ALONE);
    tcase_add_test(all, waiting_uses_up_no_cpu_time);
    tcase_add_test(all, a_child_that_still_runs_uses_it_up);
    suite_add_tcase(suite, all);
    return suite;
}
