/* test_cluster.c - randomized clusters with message loss, crashes and
 * membership changes have the properties of Raft. Layer: tests. "make cores"
 * tries more seeds. */
#include <inttypes.h>

#include "tests/support/rc_cluster.h"
#include "tests/support/seeds.h"
#include "tests/support/suites.h"

enum { STEPS = 6000 };

/* Figure 3, at every step. */
START_TEST(every_safety_property_holds)
{
    struct cluster_result sum = {.broken = NULL};
    uint64_t rested = 0, elected = 0, seeds = test_seeds(150);
    for (uint64_t seed = 1; seed <= seeds; seed++) {
        struct cluster_result is = cluster_run(seed, STEPS);
        ck_assert_msg(!is.broken, "seed %" PRIu64 ", step %" PRIu64 ": %s",
                      seed, is.step, is.broken);
        sum.committed += is.committed;
        sum.changes += is.changes;
        sum.restored += is.restored;
        sum.reads += is.reads;
        sum.leased += is.leased;
        sum.leaders += is.leaders;
        rested += is.came_to_rest;
        elected += is.elected;
    }
    /* And it all did happen. */
    ck_assert_uint_gt(sum.committed, 20 * seeds);
    ck_assert_uint_gt(sum.changes, 4 * seeds);
    ck_assert_uint_gt(sum.restored, seeds / 2);
    ck_assert_uint_gt(sum.reads, seeds);
    ck_assert_uint_gt(sum.leased, seeds / 4);
    ck_assert_uint_gt(sum.leaders, 3 * seeds);
    ck_assert_uint_gt(rested, seeds / 2);
    ck_assert_uint_gt(elected, seeds / 4);
}
END_TEST

START_TEST(the_same_seed_is_the_same_run)
{
    for (uint64_t seed = 1; seed <= 20; seed++) {
        struct cluster_result once = cluster_run(seed, STEPS);
        struct cluster_result twice = cluster_run(seed, STEPS);
        ck_assert_uint_eq(once.hash, twice.hash);
        ck_assert_uint_ne(once.hash, cluster_run(seed + 1, STEPS).hash);
    }
}
END_TEST

SUITE(raftcore_cluster)
{
    Suite *suite = suite_create("raftcore_cluster");
    TCase *tcase = tcase_create("cluster");
    tcase_add_test(tcase, every_safety_property_holds);
    tcase_add_test(tcase, the_same_seed_is_the_same_run);
    suite_add_tcase(suite, tcase);
    return suite;
}
