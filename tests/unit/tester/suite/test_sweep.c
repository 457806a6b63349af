/* test_sweep.c - how a sweep is split into shards, and how they add up.
 * Layer: tests. tests/e2e/sweep.sh runs them. */
#include "tester/suite/sweep/merge.h"
#include "tests/support/suites.h"

enum { MOST = 4, SEEDS = 7, SHARD_SEEDS = 3 };

/* One test; the last seed is the largest number. */
static struct plan plan_of(int plugin_count, int policy_count)
{
    char error[SWEEP_ERROR_BYTES];
    struct plan plan;
    json_t *file =
        json_pack("{ss ss ss}", "name", "a", "path", "a", "hash", "");
    json_t *plugins = json_array(), *policies = json_array();
    for (int i = 0; i < plugin_count; i++) {
        json_array_append(plugins, file);
    }
    for (int i = 0; i < policy_count; i++) {
        json_array_append_new(policies, json_string("pct"));
    }
    json_t *json = json_pack(
        "{si s[o] so s[s] so ss si si si sb}", "version", PLAN_VERSION,
        "program", file, "plugins", plugins, "tests", "T", "policies", policies,
        "first_seed", "18446744073709551609", "seeds", SEEDS, "shard_seeds",
        SHARD_SEEDS, "time_limit_s", 0, "race", false);
    ck_assert(plan_take(&plan, json, error));
    return plan;
}

/* The first seed fails. */
static json_t *result_of(const struct plan *plan, size_t number,
                         uint64_t passed, uint64_t digest)
{
    struct counts counts = {.passed = passed, .failed = 1, .digest = digest};
    struct shard_failure failure = {plan_shard(plan, number).first_seed,
                                    "cause", number == 0 ? "lowest" : "other"};
    json_t *result = shard_file_new(plan, number);
    shard_file_add_test(result, &counts);
    shard_file_add_failure(result, failure);
    shard_file_seal(result, "host", 1);
    return result;
}

static bool add(struct merge *merge, size_t number, uint64_t digest)
{
    json_t *result = result_of(merge->plan, number, SHARD_SEEDS - 1, digest);
    bool agrees = merge_add(merge, "folder", number, result);
    json_decref(result);
    return agrees;
}

START_TEST(shards_take_turns_and_hold_each_run_once)
{
    struct plan plan = plan_of(1 + _i / MOST, 1 + _i % MOST);
    size_t pairs = plan.plugin_count * plan.policy_count;
    uint64_t done[MOST][MOST] = {{0}}, runs = 0;
    for (size_t i = 0; i < plan.shard_count; i++) {
        struct plan_shard shard = plan_shard(&plan, i);
        uint64_t *seeds = &done[shard.plugin][shard.policy];
        ck_assert_uint_eq(*seeds, i / pairs * SHARD_SEEDS);
        ck_assert_uint_eq(shard.first_seed, plan.first_seed + *seeds);
        *seeds += shard.seeds;
        runs += shard.seeds;
    }
    ck_assert_uint_eq(runs, pairs * SEEDS);
    plan_release(&plan);
}
END_TEST

START_TEST(shards_are_neither_too_few_nor_too_many)
{
    ck_assert_uint_eq(plan_shard_seeds(28, 1, 1), 1);
    ck_assert_uint_eq(plan_shard_seeds(28, 1, 200), 10);
    ck_assert_uint_eq(plan_shard_seeds(28, 1, 35714), 36);
    ck_assert_uint_eq(plan_shard_seeds(28, 300, 20), 20);
    ck_assert_uint_eq(plan_shard_seeds(28, 1, PLAN_SEEDS_MAX), 10000);
}
END_TEST

START_TEST(a_result_accounts_for_exactly_its_runs)
{
    const char *differs;
    struct plan plan = plan_of(1, 1);
    json_t *result = result_of(&plan, 0, (uint64_t)_i, 0);
    ck_assert_int_eq(shard_file_check(result, &plan, 0, &differs),
                     _i + 1 == SHARD_SEEDS ? SHARD_FILE_VALID
                                           : SHARD_FILE_DAMAGED);
    json_decref(result);
    plan_release(&plan);
}
END_TEST

START_TEST(a_shard_counts_once_in_any_order)
{
    struct plan plan = plan_of(1, 1);
    struct merge merge;
    merge_init(&merge, &plan);
    ck_assert(add(&merge, (size_t)_i, 5));
    ck_assert(add(&merge, (size_t)(1 - _i), 5));
    ck_assert(add(&merge, 0, 5));
    ck_assert(!add(&merge, 0, 6));
    ck_assert_uint_eq(merge_missing_runs(&merge), 1);
    const struct merge_cell *cell = merge_row(&merge, 0, 0);
    ck_assert_uint_eq(cell->counts.digest, 10);
    ck_assert_uint_eq(cell->causes[0].runs, 2);
    ck_assert_str_eq(cell->causes[0].what, "lowest");
    merge_release(&merge);
    plan_release(&plan);
}
END_TEST

SUITE(tester_sweep)
{
    Suite *suite = suite_create("tester_sweep");
    TCase *shards = tcase_create("shards");
    tcase_add_loop_test(shards, shards_take_turns_and_hold_each_run_once, 0,
                        MOST * MOST);
    tcase_add_test(shards, shards_are_neither_too_few_nor_too_many);
    tcase_add_loop_test(shards, a_result_accounts_for_exactly_its_runs, 1, 4);
    tcase_add_loop_test(shards, a_shard_counts_once_in_any_order, 0, 2);
    suite_add_tcase(suite, shards);
    return suite;
}
