/* test_options.c - the options of a run, their limits and their defaults.
 * Layer: tests. */
#include <stdio.h>
#include <unistd.h>

#include "tests/support/embed_helper.h"
#include "tests/support/rows.h"
#include "tests/support/suites.h"

#define YEAR (SIM_SECOND * 3600 * 24 * 365)

static const struct {
    struct raftlab_options options;
    const char *objection; /* NULL: none */
} limits[] = {
    {{.peers = 0}, "the option peers"},
    {{.peers = 1}, NULL},
    {{.peers = RAFTLAB_PEERS_MAX}, NULL},
    {{.peers = RAFTLAB_PEERS_MAX + 1}, "the option peers"},
    {{.peers = 1, .policy = SIM_FIFO}, NULL},
    {{.peers = 1, .policy = SIM_SURW}, "the option policy"},
    {{.peers = 1, .time_limit = YEAR}, NULL},
    {{.peers = 1, .time_limit = YEAR + 1}, "the option time_limit"},
};

START_TEST(an_option_beyond_its_limits_is_refused_without_a_run)
{
    struct raftlab_result result =
        raftlab_run_raft(&limits[_i].options, do_nothing, NULL);

    if (!limits[_i].objection) {
        expect(result, RAFTLAB_PASSED, "passed");
        return;
    }
    expect(result, RAFTLAB_MISUSED, limits[_i].objection);
    ck_assert_str_eq(result.rule, "misuse");
    ck_assert_str_eq(result.code, "");
    ck_assert_str_eq(result.threads, "");
}
END_TEST

START_TEST(a_run_needs_options_and_a_body)
{
    struct raftlab_options options = usual_options();
    expect(raftlab_run_raft(NULL, do_nothing, NULL), RAFTLAB_MISUSED,
           "needs options and a body");
    expect(raftlab_run_raft(&options, NULL, NULL), RAFTLAB_MISUSED,
           "needs options and a body");
}
END_TEST

static const struct sleeper {
    sim_ns limit, sleep;
    enum raftlab_outcome outcome;
    const char *words;
} sleepers[] = {
    {0, 119 * SIM_SECOND, RAFTLAB_PASSED, "after 119.000 s"},
    {0, 121 * SIM_SECOND, RAFTLAB_FAILED, "limit of 120"},
    {1500 * SIM_MS, 1400 * SIM_MS, RAFTLAB_PASSED, "after 1.400 s"},
    {1500 * SIM_MS, 1600 * SIM_MS, RAFTLAB_FAILED, "limit of 1.500 s"},
    {1500 * SIM_MS, UINT64_MAX, RAFTLAB_FAILED, "limit of 1.500 s"},
};

static void sleep_for(struct raftlab_cluster *cluster, void *duration)
{
    raftlab_sleep(cluster, *(sim_ns *)duration);
}

START_TEST(the_time_limit_is_the_option_or_two_minutes)
{
    struct sleeper row = sleepers[_i];
    struct raftlab_options options = {
        .peers = 1, .time_limit = row.limit, .tape = ""};
    expect(raftlab_run_raft(&options, sleep_for, &row.sleep), row.outcome,
           row.words);
}
END_TEST

static uint64_t hash_of(uint64_t seed, enum sim_policy policy)
{
    struct raftlab_options options = usual_options();
    options.seed = seed;
    options.policy = policy;

    struct raftlab_result result =
        raftlab_run_raft(&options, commit_once, NULL);
    expect(result, RAFTLAB_PASSED, "passed");
    return result.hash;
}

START_TEST(the_seed_and_the_policy_determine_the_run)
{
    uint64_t first = hash_of(1, SIM_RANDOM);
    ck_assert_uint_ne(hash_of(2, SIM_RANDOM), first);
    ck_assert_uint_ne(hash_of(1, SIM_FIFO), first);
    ck_assert_uint_eq(hash_of(1, SIM_RANDOM), first);
}
END_TEST

static void put_often(struct raftlab_cluster *cluster, void *snapshot_bytes)
{
    struct raftlab_clerk *clerk = raftlab_clerk_new(cluster);
    for (int i = 0; i < 100; i++) {
        raftlab_put(clerk, bytes_of_text("key"), bytes_of_text("value"));
    }

    int leader = raftlab_await_leader(cluster, PATIENCE);
    *(size_t *)snapshot_bytes =
        persister_snapshot_bytes(raftlab_persister(cluster, leader));
}

/* _i: the state has a limit. */
START_TEST(a_service_takes_snapshots_only_with_a_limit)
{
    size_t snapshot_bytes = 0;
    struct raftlab_options options = usual_options();
    options.max_raft_state = _i ? 1000 : 0;

    expect(raftlab_run_kv(&options, put_often, &snapshot_bytes), RAFTLAB_PASSED,
           "passed");
    ck_assert_int_eq(snapshot_bytes > 0, _i);
}
END_TEST

static void log_two_topics(struct raftlab_cluster *cluster, void *)
{
    raftlab_sleep(cluster, SIM_MS);
    lab_log("apples", "one apple");
    lab_log("pears", "one pear");
}

/* A tape records all topics, whichever the option lists. */
static const struct {
    const char *log, *tape;
    bool has_apple, has_pear;
} logs[] = {
    {NULL, "", false, false},
    {"apples", "", true, false},
    {"all", "", true, true},
    {NULL, "unused.tape", false, false},
    {"apples", "unused.tape", true, false},
};

START_TEST(only_the_listed_topics_are_printed)
{
    char printed[4096] = "";
    FILE *file = tmpfile();
    ck_assert_int_eq(dup2(fileno(file), STDERR_FILENO), STDERR_FILENO);
    struct raftlab_options options = {
        .peers = 1, .log = logs[_i].log, .tape = logs[_i].tape};

    expect(raftlab_run_raft(&options, log_two_topics, NULL), RAFTLAB_PASSED,
           "passed");

    ck_assert_int_ge(pread(fileno(file), printed, sizeof(printed) - 1, 0), 0);
    ck_assert_int_eq(strstr(printed, "apples: one apple\n") != NULL,
                     logs[_i].has_apple);
    ck_assert_int_eq(strstr(printed, "pears: one pear\n") != NULL,
                     logs[_i].has_pear);
    fclose(file);
}
END_TEST

/* _i: the run fails. It has no tape, even if the option asks for one. */
START_TEST(a_real_run_warns_and_is_the_last)
{
    struct raftlab_options options = {
        .peers = 1, .real = true, .time_limit = YEAR, .tape = "unused.tape"};

    struct raftlab_result result =
        raftlab_run_raft(&options, _i ? give_up : do_nothing, NULL);
    expect(result, _i ? RAFTLAB_FAILED : RAFTLAB_PASSED,
           "\nwarning: real threads are not checked");
    ck_assert_int_ge(result.warnings, 1);
    ck_assert(!mentions(result, "tape"));

    options = usual_options();
    expect(raftlab_run_raft(&options, do_nothing, NULL), RAFTLAB_MISUSED,
           "no run can follow one on real threads");
}
END_TEST

SUITE(embed_options)
{
    Suite *suite = suite_create("embed_options");
    TCase *all = tcase_create("options");
    add_table_test(all, an_option_beyond_its_limits_is_refused_without_a_run,
                   limits);
    tcase_add_test(all, a_run_needs_options_and_a_body);
    add_table_test(all, the_time_limit_is_the_option_or_two_minutes, sleepers);
    tcase_add_test(all, the_seed_and_the_policy_determine_the_run);
    tcase_add_loop_test(all, a_service_takes_snapshots_only_with_a_limit, 0, 2);
    add_table_test(all, only_the_listed_topics_are_printed, logs);
    tcase_add_loop_test(all, a_real_run_warns_and_is_the_last, 0, 2);
    suite_add_tcase(suite, all);
    return suite;
}
