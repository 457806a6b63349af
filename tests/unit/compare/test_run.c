/* test_run.c - what the comparison of replicated logs relies on.
 * Layer: tests. */
#include <string.h>

#include "hosts/compare/compare.h"
#include "tests/support/suites.h"

enum { SEEDS = 5 };
#define MS INT64_C(1000000)

static struct conditions lossy(void)
{
    return (struct conditions){
        .servers = 3,
        .loss_permille = 50,
        .delay_ns = 10 * MS,
        .jitter_ns = 2 * MS,
        .duration_ns = 1000 * MS,
    };
}

static double mean_ms(const struct protocol *protocol, struct conditions is)
{
    double sum = 0;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        sum += compare_run(protocol, &is, seed).mean_ms;
    }
    return sum / SEEDS;
}

static const struct protocol *const protocols[] = {
    &compare_raftcore, &compare_traft_ordered, &compare_traft};
enum { PROTOCOLS = sizeof(protocols) / sizeof(protocols[0]) };

START_TEST(the_same_seed_gives_the_same_figures)
{
    struct conditions is = lossy();
    for (int i = 0; i < PROTOCOLS; i++) {
        struct figures once = compare_run(protocols[i], &is, 1);
        struct figures twice = compare_run(protocols[i], &is, 1);
        struct figures other = compare_run(protocols[i], &is, 2);
        ck_assert_mem_eq(&once, &twice, sizeof once);
        ck_assert_mem_ne(&once, &other, sizeof once);
    }
}
END_TEST

START_TEST(without_an_order_a_lost_message_delays_less)
{
    double unordered = mean_ms(&compare_traft, lossy());
    ck_assert_double_ge(unordered, 20); /* there and back */
    ck_assert_double_lt(unordered, 0.9 * mean_ms(&compare_raftcore, lossy()));
    ck_assert_double_lt(unordered,
                        0.9 * mean_ms(&compare_traft_ordered, lossy()));
}
END_TEST

/* A follower refuses what overtakes. If each record that it refused came again
 * by itself, it would be overtaken again: ten times the delay. */
START_TEST(with_an_order_traft_recovers_like_raft)
{
    struct conditions is = lossy();
    is.loss_permille = 0;
    ck_assert_double_lt(mean_ms(&compare_traft_ordered, is),
                        1.25 * mean_ms(&compare_raftcore, is));
}
END_TEST

START_TEST(all_commands_survive_a_crash_of_the_leader)
{
    struct conditions is = lossy();
    is.crash = true;
    for (int i = 0; i < PROTOCOLS; i++) { /* else it would not end */
        struct figures figures = compare_run(protocols[i], &is, 1);
        ck_assert_double_gt(figures.outage_ms, 900);
        ck_assert_double_gt(figures.max_ms, figures.outage_ms);
    }
}
END_TEST

START_TEST(clients_that_wait_are_slowed_by_the_round_trip)
{
    struct conditions is = lossy();
    is.jitter_ns = 0;
    is.loss_permille = 0;
    is.clients = 10;
    double per_s = compare_run(&compare_traft, &is, 1).per_s;
    ck_assert_double_ge(per_s, 480); /* 10 in 20 ms, but for the beginning */
    ck_assert_double_le(per_s, 500);
}
END_TEST

START_TEST(times_are_summed_up)
{
    int64_t ns[200];
    struct figures figures = {.messages = 7};
    for (int i = 0; i < 200; i++) {
        ns[i] = (200 - i) * MS;
    }
    compare_times(&figures, ns, 200);
    ck_assert_double_eq_tol(figures.mean_ms, 100.5, 1e-9);
    ck_assert_double_eq_tol(figures.p50_ms, 100, 1e-9);
    ck_assert_double_eq_tol(figures.p99_ms, 198, 1e-9);
    ck_assert_double_eq_tol(figures.max_ms, 200, 1e-9);
    ck_assert_double_eq(figures.messages, 7);
}
END_TEST

/* 1 .. 20: standard deviation 5.9161; Student's t for 19 degrees of freedom is
 * 2.0930, for 4 degrees 2.7764. */
START_TEST(an_estimate_says_how_good_it_is)
{
    double figures[20];
    for (int i = 0; i < 20; i++) {
        figures[i] = i + 1;
    }
    struct estimate of_20 = compare_estimate(figures, 20);
    ck_assert_double_eq_tol(of_20.mean, 10.5, 1e-9);
    ck_assert_double_eq_tol(of_20.within, 2.0930 * 5.9161 / 4.4721, 0.001);
    struct estimate of_5 = compare_estimate(figures, 5);
    ck_assert_double_eq_tol(of_5.within, 2.7764 * 1.5811 / 2.2361, 0.02);
}
END_TEST

SUITE(compare_run)
{
    Suite *suite = suite_create("compare_run");
    TCase *run = tcase_create("run"), *figures = tcase_create("figures");
    tcase_add_test(run, the_same_seed_gives_the_same_figures);
    tcase_add_test(run, without_an_order_a_lost_message_delays_less);
    tcase_add_test(run, with_an_order_traft_recovers_like_raft);
    tcase_add_test(run, all_commands_survive_a_crash_of_the_leader);
    tcase_add_test(run, clients_that_wait_are_slowed_by_the_round_trip);
    tcase_add_test(figures, times_are_summed_up);
    tcase_add_test(figures, an_estimate_says_how_good_it_is);
    suite_add_tcase(suite, run);
    suite_add_tcase(suite, figures);
    return suite;
}
