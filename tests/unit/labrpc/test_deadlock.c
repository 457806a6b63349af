/* test_deadlock.c - calls in circles of waiting threads: only a handler that
 * runs counts, and only while its call cannot fail by itself.
 * Layer: tests. */
#include <check.h>
#include <pthread.h>

#include "labrpc/network.h"
#include "sim/node.h"
#include "tests/support/sim_helper.h"
#include "tests/support/suites.h"

RECORD(knock, INT(from));
struct house;
LABRPC_METHOD(house, House, Knock, knock, knock);
static const struct labrpc_method *const methods[] = {&rpc_Knock, NULL};

/* Each of two servers has a mutex, which its handler locks, and an end that
 * leads to the other one. */
static struct house {
    pthread_mutex_t mutex;
    struct sim_node *node;
    struct labrpc_server *server;
    struct labrpc_end *end;
    int calls; /* that have returned */
} houses[2];
static struct labrpc_network *net;

void on_Knock(struct house *house, const struct knock *args,
              struct knock *reply)
{
    pthread_mutex_lock(&house->mutex);
    reply->from = args->from;
    pthread_mutex_unlock(&house->mutex);
}

static void call_with_mutex(void *argument)
{
    struct house *house = argument;
    struct knock args = {.from = 1}, reply = {.from = 0};
    pthread_mutex_lock(&house->mutex);
    (void)call_Knock(house->end, &args, &reply);
    pthread_mutex_unlock(&house->mutex);
    house->calls++;
}

static const char *const names[] = {"0", "1"};

static void build(void)
{
    net = labrpc_new(1);
    for (int i = 0; i < 2; i++) {
        struct house *house = &houses[i];
        *house = (struct house){.mutex = PTHREAD_MUTEX_INITIALIZER};
        house->node = sim_node_new("server", i);
        sim_node_boot(house->node);
        house->server = labrpc_server_new(house->node);
        labrpc_server_add(house->server, "House", house, methods);
        labrpc_add_server(net, names[i], house->server);
        house->end = labrpc_end_new(net, names[i]);
        labrpc_connect(net, names[i], names[1 - i]);
        labrpc_enable(net, names[i], true);
    }
}

static void demolish(void)
{
    labrpc_cleanup(net);
    labrpc_free(net);
    for (int i = 0; i < 2; i++) {
        labrpc_server_free(houses[i].server);
        sim_node_free(houses[i].node);
    }
    sim_sleep(SIM_MS); /* timers free the rest */
}

static void call_both_ways(void)
{
    for (int i = 0; i < 2; i++) {
        sim_node_spawn(houses[i].node, "caller", call_with_mutex, &houses[i]);
    }
}

static void call_each_other(void *unused)
{
    (void)unused;
    build();
    call_both_ways();
    sim_sleep(SIM_SECOND);
}

START_TEST(two_servers_that_call_each_other_with_a_mutex_are_a_deadlock)
{
    struct sim_result *result = sim_of(1, SIM_RANDOM, call_each_other, NULL);
    ck_assert_int_eq(result->end, SIM_DEADLOCK);
    ck_assert_str_eq(result->rule, "mutex held over a call");
    ck_assert(strstr(result->what, "server0/caller "));
    ck_assert(strstr(result->what, "House.Knock from server 0"));
    ck_assert(strstr(result->what, "server1/caller "));
    ck_assert(strstr(result->what, "House.Knock from server 1"));
    ck_assert_uint_lt(result->now, 2 * SIM_MS);
    /* Of each caller where it locked and calls, of each handler where it
     * waits. */
    ck_assert_uint_eq(result->site_count, 6);
}
END_TEST

/* A call with the mutex held is no deadlock as long as the other server can
 * reply. */
static void call_one_way(void *unused)
{
    (void)unused;
    build();
    for (int i = 0; i < 2; i++) {
        sim_node_spawn(houses[i].node, "caller", call_with_mutex, &houses[i]);
        sim_sleep(10 * SIM_MS);
        ck_assert_int_eq(houses[i].calls, 1);
    }
    demolish();
}

/* The circle closes while one of the ends is cut. */
static void call_each_other_with_a_cut(void)
{
    build();
    pthread_mutex_lock(&houses[1].mutex);
    sim_node_spawn(houses[0].node, "caller", call_with_mutex, &houses[0]);
    sim_sleep(10 * SIM_MS); /* its handler waits for the tester */
    labrpc_enable(net, names[0], false);
    sim_node_spawn(houses[1].node, "caller", call_with_mutex, &houses[1]);
    pthread_mutex_unlock(&houses[1].mutex);
    sim_sleep(20 * SIM_MS);
}

/* That call fails at the next check, and the circle opens. */
static void cut_one(void *unused)
{
    (void)unused;
    call_each_other_with_a_cut();
    sim_sleep(SIM_SECOND);
    ck_assert_int_eq(houses[0].calls, 1);
    ck_assert_int_eq(houses[1].calls, 1);
    demolish();
}

START_TEST(a_call_that_returns_by_itself_is_no_deadlock)
{
    for (uint64_t seed = 1; seed <= 20; seed++) {
        sim_ok(seed, SIM_RANDOM, call_one_way, NULL);
        sim_ok(seed, SIM_RANDOM, cut_one, NULL);
    }
}
END_TEST

/* The end is enabled again before the check, so that nothing opens the circle:
 * who waits for one of its mutexes next finds it. */
static void mend_in_time(void *unused)
{
    (void)unused;
    call_each_other_with_a_cut();
    labrpc_enable(net, names[0], true);
    sim_sleep(SIM_SECOND);
    pthread_mutex_lock(&houses[0].mutex);
    demolish();
}

START_TEST(a_circle_is_found_by_who_waits_for_it)
{
    int found = 0;
    for (uint64_t seed = 1; seed <= 20; seed++) {
        struct sim_result *result =
            sim_of(seed, SIM_RANDOM, mend_in_time, NULL);
        /* Without a deadlock if the handler was faster than the caller. */
        found += result->end == SIM_DEADLOCK && result->now > SIM_SECOND;
        ck_assert(result->end == SIM_DEADLOCK || result->end == SIM_DONE);
    }
    ck_assert_int_gt(found, 0);
    ck_assert_int_lt(found, 20);
}
END_TEST

SUITE(labrpc_deadlock)
{
    Suite *suite = suite_create("labrpc_deadlock");
    TCase *tc = tcase_create("deadlock");
    tcase_add_test(
        tc, two_servers_that_call_each_other_with_a_mutex_are_a_deadlock);
    tcase_add_test(tc, a_call_that_returns_by_itself_is_no_deadlock);
    tcase_add_test(tc, a_circle_is_found_by_who_waits_for_it);
    suite_add_tcase(suite, tc);
    return suite;
}
