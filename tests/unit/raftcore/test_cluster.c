/* test_cluster.c - randomized clusters with message loss, crashes and
 * membership changes have the properties of Raft. Layer: tests. A larger EFFORT
 * tries more seeds. */
#include <inttypes.h>

#include "tests/support/rc_cluster.h"
#include "tests/support/seeds.h"
#include "tests/support/suites.h"
#include "tests/support/varied.h"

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
        sum.resumed += is.resumed;
        sum.refused += is.refused;
        sum.early += is.early;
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
    ck_assert_uint_gt(sum.resumed, seeds / 2);
    ck_assert_uint_gt(sum.refused, seeds / 10);
    ck_assert_uint_gt(sum.early, seeds);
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

/* clang-format off */
#define OPTIONS(X) \
    X(id) X(election_tick) X(heartbeat_tick) X(storage) X(applied) \
    X(async_storage_writes) X(max_size_per_msg) \
    X(max_committed_size_per_ready) X(max_uncommitted_entries_size) \
    X(max_inflight_msgs) X(max_inflight_bytes) X(check_quorum) X(pre_vote) \
    X(read_only_option) X(disable_proposal_forwarding) \
    X(disable_conf_change_validation) X(step_down_on_removal) \
    X(report_refused_changes) X(member_epochs) X(priority) X(commit_group) \
    X(commit_group_self) X(commit_in_votes) X(keep_going_after_loss) \
    X(logger) X(tracer) X(random) X(random_self) X(seed)
/* clang-format on */

START_TEST(every_option_is_varied)
{
    enum { SEEDS = 100 };
    struct rc_config configs[SEEDS];
    for (uint64_t i = 0; i < SEEDS; i++) {
        configs[i] = cluster_run(i + 1, STEPS / 100).config;
    }
    ASSERT_ALL_VARY(struct rc_config, OPTIONS, configs, SEEDS);
}
END_TEST

SUITE(raftcore_cluster)
{
    Suite *suite = suite_create("raftcore_cluster");
    TCase *tcase = tcase_create("cluster");
    tcase_add_test(tcase, every_safety_property_holds);
    tcase_add_test(tcase, the_same_seed_is_the_same_run);
    tcase_add_test(tcase, every_option_is_varied);
    suite_add_tcase(suite, tcase);
    return suite;
}
