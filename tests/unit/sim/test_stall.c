/* test_stall.c - policy stall: threads and servers that lie still.
 * Layer: tests. */
#include <pthread.h>
#include <unistd.h>

#include "sim/node.h"
#include "tests/support/seeds.h"
#include "tests/support/sim_helper.h"
#include "tests/support/suites.h"

enum { LATE_MAX = 4000 };

/* When a thread that sleeps again and again woke up late, and by how much. */
struct watch {
    size_t count;
    struct {
        sim_ns from, to;
    } late[LATE_MAX];
};

/* It holds a mutex, or its short sleeps would be merged (sim/polling.h). */
static void sleeps(void *argument)
{
    struct watch *watch = argument;
    pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    pthread_mutex_lock(&mutex);
    while (sim_now() < 20 * SIM_SECOND) {
        sim_ns due = sim_now() + 200 * SIM_US;
        usleep(200);
        if (sim_now() > due + 20 * SIM_US && watch->count < LATE_MAX) {
            watch->late[watch->count].from = due;
            watch->late[watch->count++].to = sim_now();
        }
    }
    pthread_mutex_unlock(&mutex);
}

static void watch_server(void *watch)
{
    struct sim_node *node = sim_node_new("server", 0);
    sim_node_boot(node);
    ck_assert(sim_node_call(node, "sleeps", sleeps, watch));
    sim_node_free(node);
}

/* How long it was late within the 200 ms from the beginning of late[first]. */
static sim_ns late_within(const struct watch *watch, size_t first)
{
    sim_ns end = watch->late[first].from + 200 * SIM_MS;
    sim_ns sum = 0;
    for (size_t i = first; i < watch->count && watch->late[i].from < end; i++) {
        sim_ns to = watch->late[i].to < end ? watch->late[i].to : end;
        sum += to - watch->late[i].from;
    }
    return sum;
}

/* The bound from which it follows that a right Raft passes: stall.c. */
START_TEST(a_server_lies_still_for_a_tenth_of_200_ms_at_most)
{
    static struct watch watch;
    for (uint64_t seed = 1; seed <= test_seeds(20); seed++) {
        watch.count = 0;
        uint64_t hash = sim_ok(seed, SIM_STALL, watch_server, &watch);
        ck_assert_uint_gt(watch.count, 20);
        for (size_t i = 0; i < watch.count; i++) {
            sim_ns took = watch.late[i].to - watch.late[i].from;
            ck_assert_uint_le(took, 10 * SIM_MS + 20 * SIM_US);
            ck_assert_uint_le(late_within(&watch, i),
                              20 * SIM_MS + SIM_MS / 10);
        }
        ck_assert_uint_eq(sim_ok(seed, SIM_STALL, watch_server, &watch), hash);
        watch.count = 0;
        sim_ok(seed, SIM_RANDOM, watch_server, &watch);
        ck_assert_uint_eq(watch.count, 0);
    }
}
END_TEST

static void crash_often(void *unused)
{
    static struct watch watch;
    (void)unused;
    struct sim_node *node = sim_node_new("server", 0);
    for (useconds_t i = 1; i <= 200; i++) {
        sim_node_boot(node);
        for (int k = 0; k < 3; k++) {
            sim_node_spawn(node, "sleeps", sleeps, &watch);
        }
        usleep(i * 1237 % 50000);
        sim_node_crash(node);
    }
    sim_node_free(node);
}

START_TEST(a_crash_ends_a_stall)
{
    for (uint64_t seed = 1; seed <= 10; seed++) {
        sim_ok(seed, SIM_STALL, crash_often, NULL);
    }
}
END_TEST

/* Notes when it last ran. */
static void ticks(void *last)
{
    for (;;) {
        *(sim_ns *)last = sim_now();
        usleep(1000);
    }
}

static struct sim_node *ticking_server(sim_ns last[2])
{
    struct sim_node *node = sim_node_new("server", 0);
    sim_node_boot(node);
    sim_node_spawn(node, "ticks", ticks, &last[0]);
    sim_node_spawn(node, "ticks", ticks, &last[1]);
    return node;
}

struct long_stall {
    bool set_clock;
    sim_ns end;
};

/* Setting the clock moves the ends of sleeps; it must not move a stall's. */
static void stall_for_long(void *argument)
{
    struct long_stall *stall = argument;
    sim_ns last[2] = {0, 0};
    struct sim_node *node = ticking_server(last);
    sim_long_stalls(true);
    while (sim_now() < last[0] + SIM_SECOND ||
           sim_now() < last[1] + SIM_SECOND) {
        ck_assert_uint_lt(sim_now(), last[0] + 2010 * SIM_MS);
        ck_assert_uint_lt(sim_now(), 1000 * SIM_SECOND);
        sim_sleep(10 * SIM_MS);
    }
    sim_ns before = last[0];
    if (stall->set_clock) {
        sim_node_set_clock(node, 1, 1);
    }
    while (last[0] == before) {
        sim_sleep(100 * SIM_US);
    }
    stall->end = last[0];
    sim_long_stalls(false);
    for (int i = 0; i < 200; i++) {
        sim_sleep(20 * SIM_MS);
        ck_assert_uint_lt(sim_now(), last[i % 2] + 15 * SIM_MS);
    }
    sim_node_free(node);
}

START_TEST(long_stalls_last_until_they_are_turned_off)
{
    for (int policy = SIM_RANDOM; policy <= SIM_STALL; policy++) {
        struct long_stall set = {.set_clock = true},
                          kept = {.set_clock = false};
        sim_ok((uint64_t)policy, (enum sim_policy)policy, stall_for_long, &set);
        sim_ok((uint64_t)policy, (enum sim_policy)policy, stall_for_long,
               &kept);
        ck_assert_uint_eq(set.end, kept.end);
    }
}
END_TEST

static void pause_often(void *unused)
{
    (void)unused;
    sim_ns last[2] = {0, 0};
    struct sim_node *node = ticking_server(last);
    for (int i = 0; i < 2000; i++) {
        sim_sleep(3 * SIM_MS);
        ck_assert(!sim_node_paused(node));
        sim_node_pause(node);
        sim_ns since = sim_now();
        sim_sleep(200 * SIM_MS);
        ck_assert(last[0] <= since && last[1] <= since);
        sim_node_resume(node);
    }
    sim_node_free(node);
}

START_TEST(the_end_of_a_stall_ends_no_pause)
{
    sim_ok(1, SIM_STALL, pause_often, NULL);
}
END_TEST

static void finishes(void *done)
{
    *(bool *)done = true;
}

/* Counts how often a sleep was not enough. It is as long as the longest stall,
 * so a stall of the other thread alone is over in time. */
static void trusts_sleeps(void *misses)
{
    for (int i = 0; i < 200; i++) {
        bool done = false;
        sim_spawn("finishes", finishes, &done);
        sim_ns before = sim_now();
        usleep(10000);
        *(int *)misses += !done;
        ck_assert_uint_ge(sim_now(), before + 10 * SIM_MS);
        usleep(300000);
    }
}

static void trusting_server(void *misses)
{
    struct sim_node *node = sim_node_new("server", 0);
    sim_node_boot(node);
    ck_assert(sim_node_call(node, "trusts", trusts_sleeps, misses));
    sim_node_free(node);
}

START_TEST(with_stalls_a_short_sleep_orders_nothing)
{
    int misses = 0;
    sim_ok(1, SIM_RANDOM, trusting_server, &misses);
    ck_assert_int_eq(misses, 0);
    sim_ok(1, SIM_STALL, trusting_server, &misses);
    ck_assert_int_ge(misses, 25);
}
END_TEST

SUITE(sim_stall)
{
    Suite *suite = suite_create("sim_stall");
    TCase *tc = tcase_create("stall");
    tcase_add_test(tc, a_server_lies_still_for_a_tenth_of_200_ms_at_most);
    tcase_add_test(tc, a_crash_ends_a_stall);
    tcase_add_test(tc, long_stalls_last_until_they_are_turned_off);
    tcase_add_test(tc, the_end_of_a_stall_ends_no_pause);
    tcase_add_test(tc, with_stalls_a_short_sleep_orders_nothing);
    suite_add_tcase(suite, tc);
    return suite;
}
