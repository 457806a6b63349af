/* test_damage.c - a failure is reported even if a wild pointer has damaged the
 * simulator's own records. Layer: tests. */
#include <signal.h>
#include <stdcountof.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/heap/heap_blocks.h"
#include "sim/node.h"
#include "tests/support/suites.h"

#ifndef SIM_ADDRESS_SANITIZER

static void links_heaps_in_a_cycle(struct heap_span *span)
{
    span->heap->next = span->heap;
}

static void links_spans_in_a_cycle(struct heap_span *span)
{
    span->next = span;
}

static void makes_the_check_crash(struct heap_span *span)
{
    span->blocks = NULL;
}

static void tries_again(int)
{
}

static void makes_the_check_endless(struct heap_span *span)
{
    makes_the_check_crash(span);
    signal(SIGSEGV, tries_again);
}

static const struct damage {
    void (*cause)(struct heap_span *span);
    bool is_described; /* the result still lists the threads */
} damages[] = {
    {links_heaps_in_a_cycle, true},
    {links_spans_in_a_cycle, true},
    {makes_the_check_crash, false},
    {makes_the_check_endless, false},
};

static void damages_and_fails(void *number)
{
    void *volatile block = malloc(40);
    damages[*(int *)number].cause(heap_span_of(block));
    sim_fail_rule(SIM_MISUSE, "the rule", "the first failure");
}

static void on_a_server(void *number)
{
    struct sim_node *node = sim_node_new("server", 0);
    sim_node_boot(node);
    sim_node_call(node, "body", damages_and_fails, number);
}

START_TEST(the_first_failure_is_kept)
{
    struct sim_result *result =
        mmap(NULL, sizeof(*result), PROT_READ | PROT_WRITE,
             MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    ck_assert_ptr_ne(result, MAP_FAILED);
    pid_t pid = fork();
    if (pid == 0) {
        sim_run(&(struct sim_options){.seed = 1}, on_a_server, &_i, result);
        _exit(0);
    }
    ck_assert_int_eq(waitpid(pid, NULL, 0), pid);
    ck_assert_int_eq(result->end, SIM_MISUSE);
    ck_assert_str_eq(result->rule, "the rule");
    ck_assert_str_eq(result->what, "the first failure");
    ck_assert_int_eq(result->stack_count > 0, damages[_i].is_described);
    munmap(result, sizeof(*result));
}
END_TEST

#endif

SUITE(sim_damage)
{
    Suite *suite = suite_create("sim_damage");
#ifndef SIM_ADDRESS_SANITIZER
    TCase *tc = tcase_create("damage");
    tcase_set_tags(tc, ALONE);
    tcase_add_loop_test(tc, the_first_failure_is_kept, 0, countof(damages));
    suite_add_tcase(suite, tc);
#endif
    return suite;
}
