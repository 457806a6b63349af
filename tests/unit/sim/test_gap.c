/* test_gap.c - holding a thread between an unlock and its next lock.
 * Layer: tests. */
#include <pthread.h>
#include <unistd.h>

#include "sim/node.h"
#include "tests/support/sim_helper.h"
#include "tests/support/suites.h"

static pthread_mutex_t outer, inner;
static pthread_cond_t finished;
static int sections; /* that the worker has completed */

static void section(void)
{
    pthread_mutex_lock(&outer);
    pthread_mutex_lock(&inner);
    pthread_mutex_unlock(&inner);
    pthread_mutex_lock(&inner); /* no gap: it holds a mutex */
    sections++;
    pthread_mutex_unlock(&inner);
    pthread_cond_broadcast(&finished);
    pthread_mutex_unlock(&outer);
}

/* Its gaps are before the second and the fourth section. */
static void work(void *)
{
    section();
    section();
    usleep(1000);
    section();
    section();
}

static void wait_for_worker(void *)
{
    pthread_mutex_lock(&outer);
    while (sections < 4) {
        pthread_cond_wait(&finished, &outer);
    }
    pthread_mutex_unlock(&outer);
}

static struct sim_node *start_worker(uint64_t nth)
{
    struct sim_node *node = sim_node_new("server", 0);
    sections = 0;
    pthread_mutex_init(&outer, NULL);
    pthread_mutex_init(&inner, NULL);
    pthread_cond_init(&finished, NULL);
    sim_node_boot(node);
    sim_node_hold_at(node, nth);
    sim_node_spawn(node, "worker", work, NULL);
    sim_sleep(SIM_SECOND);
    return node;
}

static void hold_each(void *)
{
    static const int sections_before[] = {1, 3, 4};
    for (uint64_t nth = 1; nth <= 3; nth++) {
        struct sim_node *node = start_worker(nth);
        ck_assert_int_eq(sections, sections_before[nth - 1]);
        ck_assert_int_eq(sim_node_holding(node), nth < 3);
        ck_assert_uint_eq(sim_node_gaps(node), nth < 3 ? nth : 2);
        sim_node_release(node);
        sim_sleep(SIM_SECOND);
        ck_assert_int_eq(sections, 4);
        sim_node_free(node);
    }
}

static void call_while_held(void *)
{
    struct sim_node *node = start_worker(1);
    ck_assert(sim_node_call(node, "caller", wait_for_worker, NULL));
    ck_assert(!sim_node_holding(node));
    sim_node_free(node);
}

static void crash_while_held(void *)
{
    struct sim_node *node = start_worker(1);
    sim_node_crash(node);
    ck_assert(!sim_node_holding(node));
    sim_node_release(node);
    sim_sleep(SIM_SECOND);
    ck_assert_int_eq(sections, 1);
    sim_node_free(node);
}

START_TEST(only_a_lock_straight_after_the_last_unlock_is_a_gap)
{
    sim_ok(1, SIM_RANDOM, hold_each, NULL);
}
END_TEST

/* A Raft may hand each call to one thread, which may be the held one. */
START_TEST(a_call_that_needs_the_held_thread_releases_it)
{
    sim_ok(1, SIM_RANDOM, call_while_held, NULL);
}
END_TEST

START_TEST(a_crash_kills_the_held_thread)
{
    sim_ok(1, SIM_RANDOM, crash_while_held, NULL);
}
END_TEST

SUITE(sim_gap)
{
    Suite *suite = suite_create("sim_gap");
    TCase *tc = tcase_create("gap");
    tcase_add_test(tc, only_a_lock_straight_after_the_last_unlock_is_a_gap);
    tcase_add_test(tc, a_call_that_needs_the_held_thread_releases_it);
    tcase_add_test(tc, a_crash_kills_the_held_thread);
    suite_add_tcase(suite, tc);
    return suite;
}
