/* test_deadlock.c - which circles of waiting threads end a run, and which do
 * not. tests/unit/labrpc/test_deadlock.c has those across servers.
 * Layer: tests. */
#include <check.h>
#include <pthread.h>
#include <time.h>
#include <unistd.h>

#include "sim/node.h"
#include "tests/support/sim_helper.h"
#include "tests/support/suites.h"

static pthread_mutex_t one, two;
static pthread_rwlock_t rwlock;
static pthread_t other;

/* Run it on a server, while the tester has better things to do. */
static void on_server(void *body)
{
    struct sim_node *node = sim_node_new("server", 3);
    one = two = (pthread_mutex_t)PTHREAD_MUTEX_INITIALIZER;
    rwlock = (pthread_rwlock_t)PTHREAD_RWLOCK_INITIALIZER;
    sim_node_boot(node);
    sim_node_spawn(node, "first", *(void (**)(void *))body, node);
    sim_sleep(SIM_SECOND);
    sim_node_free(node);
}

static struct sim_result *run(void (*body)(void *))
{
    return sim_of(1, SIM_RANDOM, on_server, &body);
}

/* It is a deadlock by this rule, with this in its sentence. */
static struct sim_result *found(void (*body)(void *), const char *rule,
                                const char *what)
{
    struct sim_result *result = run(body);
    ck_assert_msg(result->end == SIM_DEADLOCK, "got %s: %s",
                  sim_end_text(result->end), result->what);
    ck_assert_str_eq(result->rule, rule);
    ck_assert_msg(strstr(result->what, what), "%s", result->what);
    ck_assert_uint_lt(result->now, 10 * SIM_MS); /* at once */
    return result;
}

/* The test goes on, whatever the server does. */
static void not_found(void (*body)(void *))
{
    struct sim_result *result = run(body);
    ck_assert_msg(result->end == SIM_DONE, "got %s: %s",
                  sim_end_text(result->end), result->what);
}

/* ---- Locks ---------------------------------------------------------------*/

static void *take_two_one(void *unused)
{
    pthread_mutex_lock(&two);
    usleep(1000);
    pthread_mutex_lock(&one);
    pthread_mutex_unlock(&one);
    pthread_mutex_unlock(&two);
    return unused;
}

static void take_in_both_orders(void *unused)
{
    (void)unused;
    pthread_create(&other, NULL, take_two_one, NULL);
    pthread_mutex_lock(&one);
    usleep(1000);
    pthread_mutex_lock(&two);
}

static void take_until(void *node)
{
    struct timespec until;
    pthread_create(&other, NULL, take_two_one, NULL);
    pthread_mutex_lock(&one);
    usleep(500);
    clock_gettime(CLOCK_MONOTONIC, &until);
    until.tv_sec++;
    (void)node;
    pthread_mutex_clocklock(&two, CLOCK_MONOTONIC, &until);
}

static void take_by_stopped_clock(void *node)
{
    sim_node_set_clock(node, 0, 1);
    take_until(node);
}

START_TEST(locks_in_different_orders_are_a_deadlock)
{
    struct sim_result *result = found(take_in_both_orders, "lock order",
                                      " waits for a mutex held by server3/");
    /* Who waits where, and where the other one locked it. */
    ck_assert_uint_eq(result->site_count, 4);
    ck_assert_str_eq(result->sites[0].does, "waits for a mutex");
    ck_assert_str_eq(result->sites[1].does, "locked it");
    ck_assert_str_ne(result->sites[0].thread, result->sites[1].thread);
    ck_assert_str_eq(result->sites[1].thread, result->sites[2].thread);
    not_found(take_until);
}
END_TEST

/* Its deadline never comes, but the clock may run again. */
START_TEST(a_wait_by_a_stopped_clock_is_none)
{
    not_found(take_by_stopped_clock);
}
END_TEST

static void read_and_write(void *unused)
{
    (void)unused;
    pthread_rwlock_rdlock(&rwlock);
    pthread_rwlock_rdlock(&rwlock);
    pthread_rwlock_unlock(&rwlock);
    pthread_rwlock_unlock(&rwlock);
    pthread_rwlock_rdlock(&rwlock);
    pthread_rwlock_wrlock(&rwlock);
}

static void *write_with_one(void *unused)
{
    pthread_mutex_lock(&one);
    usleep(1000);
    pthread_rwlock_wrlock(&rwlock);
    return unused;
}

static void read_with_one(void *unused)
{
    (void)unused;
    pthread_create(&other, NULL, write_with_one, NULL);
    pthread_rwlock_rdlock(&rwlock);
    usleep(1000);
    pthread_mutex_lock(&one);
}

START_TEST(read_write_locks_take_part)
{
    found(read_and_write, "mutex locked twice",
          "server3/first locks a read-write lock that it holds already");
    found(read_with_one, "lock order",
          " waits for a read-write lock held by server3/first");
}
END_TEST

/* ---- Joins ---------------------------------------------------------------*/

static void *take_one(void *unused)
{
    pthread_setname_np(pthread_self(), "taker");
    usleep(1000);
    pthread_mutex_lock(&one);
    pthread_mutex_unlock(&one);
    return unused;
}

static void join_with_mutex(void *unused)
{
    (void)unused;
    pthread_mutex_lock(&one);
    pthread_create(&other, NULL, take_one, NULL);
    pthread_join(other, NULL);
}

static void *join_it(void *thread)
{
    pthread_join(*(pthread_t *)thread, NULL);
    return NULL;
}

static void join_each_other(void *unused)
{
    static pthread_t me;
    (void)unused;
    me = pthread_self();
    pthread_create(&other, NULL, join_it, &me);
    usleep(1000);
    pthread_join(other, NULL);
}

START_TEST(a_join_counts_only_with_a_lock)
{
    found(join_with_mutex, "mutex held over a wait",
          "server3/first waits for another thread to end\nmeanwhile, "
          "server3/taker waits for a mutex that server3/first holds");
    not_found(join_each_other);
}
END_TEST

/* ---- Locks that are never unlocked ---------------------------------------*/

static void *return_locked(void *unused)
{
    pthread_setname_np(pthread_self(), "leaver");
    pthread_mutex_lock(&one);
    return unused;
}

static void wait_after_return(void *unused)
{
    (void)unused;
    pthread_create(&other, NULL, return_locked, NULL);
    pthread_join(other, NULL);
    /* A new thread is never taken for the one that has ended. */
    pthread_create(&other, NULL, take_one, NULL);
}

static void *return_locked_late(void *unused)
{
    pthread_setname_np(pthread_self(), "late leaver");
    pthread_mutex_lock(&one);
    usleep(3000);
    return unused;
}

static void wait_before_return(void *unused)
{
    (void)unused;
    pthread_create(&other, NULL, return_locked_late, NULL);
    pthread_detach(other);
    usleep(1000);
    pthread_mutex_lock(&one);
}

static void nobody_waits(void *unused)
{
    (void)unused;
    pthread_mutex_lock(&one);
}

START_TEST(a_mutex_left_locked_is_traced_to_its_last_holder)
{
    struct sim_result *result =
        found(wait_after_return, "mutex left locked",
              "server3/leaver has returned without unlocking a mutex, "
              "for which server3/taker waits");
    ck_assert_uint_eq(result->site_count, 2);
    ck_assert_str_eq(result->sites[0].thread, "server3/leaver");
    ck_assert_uint_eq(result->sites[0].frame_count, 1);
    found(wait_before_return, "mutex left locked",
          "server3/late leaver has returned");
    not_found(nobody_waits);
    result = run(nobody_waits);
    ck_assert_uint_eq(result->advice_count, 1);
    ck_assert_str_eq(result->advice[0].rule, "mutex left locked");
}
END_TEST

/* ---- Busy waits ----------------------------------------------------------*/

/* Look every so often whether a second has passed. */
static void look(long pause_ns)
{
    struct timespec now = {.tv_sec = 0}, begin;
    clock_gettime(CLOCK_MONOTONIC, &begin);
    while (now.tv_sec <= begin.tv_sec) {
        pthread_mutex_lock(&one);
        clock_gettime(CLOCK_MONOTONIC, &now);
        pthread_mutex_unlock(&one);
        if (pause_ns > 0) {
            nanosleep(&(struct timespec){.tv_nsec = pause_ns}, NULL);
        }
    }
}

static void look_all_the_time(void *unused)
{
    (void)unused;
    look(0);
}

static void look_often(void *unused)
{
    (void)unused;
    look(1000000);
}

START_TEST(a_busy_wait_is_noted)
{
    struct sim_result *result = run(look_all_the_time);
    ck_assert_int_eq(result->end, SIM_DONE);
    ck_assert_uint_eq(result->advice_count, 1);
    ck_assert_str_eq(result->advice[0].rule, "busy wait");
    ck_assert_str_eq(result->advice[0].thread, "server3/first");
    ck_assert_uint_eq(run(look_often)->advice_count, 0);
}
END_TEST

static void sleep_a_second(void *unused)
{
    const struct timespec left_of_a_wait = {.tv_nsec = -5};
    const struct timespec second = {.tv_nsec = 1000000000};
    (void)unused;
    ck_assert_int_eq(nanosleep(&left_of_a_wait, NULL), -1);
    ck_assert_int_eq(nanosleep(&second, NULL), -1);
}

START_TEST(a_sleep_that_is_none_is_noted)
{
    struct sim_result *result = run(sleep_a_second);
    ck_assert_uint_eq(result->advice_count, 1);
    ck_assert_str_eq(result->advice[0].rule, "invalid time");
}
END_TEST

SUITE(sim_deadlock)
{
    Suite *suite = suite_create("sim_deadlock");
    TCase *tc = tcase_create("deadlock");
    tcase_add_test(tc, locks_in_different_orders_are_a_deadlock);
    tcase_add_test(tc, a_wait_by_a_stopped_clock_is_none);
    tcase_add_test(tc, read_write_locks_take_part);
    tcase_add_test(tc, a_join_counts_only_with_a_lock);
    tcase_add_test(tc, a_mutex_left_locked_is_traced_to_its_last_holder);
    tcase_add_test(tc, a_busy_wait_is_noted);
    tcase_add_test(tc, a_sleep_that_is_none_is_noted);
    suite_add_tcase(suite, tc);
    return suite;
}
