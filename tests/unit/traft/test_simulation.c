/* test_simulation.c - random clusters of traft keep all invariants; without a
 * rule they do not.
 * Layer: tests. A larger EFFORT tries more seeds. */
#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "base/assert.h"
#include "tests/support/seeds.h"
#include "tests/support/suites.h"
#include "tests/support/tr_simulation.h"
#include "tests/support/varied.h"
#include "traft/removable.h"

enum { EVENTS = 900, SEARCH = 600 };

START_TEST(every_invariant_holds)
{
    struct simulation_result sum = {.broken = NULL};
    uint64_t seeds = test_seeds(300);
    for (uint64_t seed = 1; seed <= seeds; seed++) {
        struct simulation_result is = simulate(seed, EVENTS);
        ck_assert_msg(!is.broken, "seed %" PRIu64 ", event %" PRIu64 ": %s",
                      seed, is.event, is.broken);
        sum.committed += is.committed;
        sum.leaders += is.leaders;
        sum.changes += is.changes;
        sum.restored += is.restored;
        sum.reads += is.reads;
        sum.answers += is.answers;
        sum.parts += is.parts;
    }
    /* And it all did happen. */
    ck_assert_uint_gt(sum.committed, 40 * seeds);
    ck_assert_uint_gt(sum.leaders, 3 * seeds);
    ck_assert_uint_gt(sum.changes, seeds);
    ck_assert_uint_gt(sum.restored, seeds / 2);
    ck_assert_uint_gt(sum.reads, 5 * seeds);
    ck_assert_uint_gt(sum.answers, 30 * seeds);
    ck_assert_uint_gt(sum.parts, seeds);
}
END_TEST

START_TEST(the_same_seed_is_the_same_run)
{
    for (uint64_t seed = 1; seed <= test_seeds(20); seed++) {
        struct simulation_result once = simulate(seed, EVENTS);
        struct simulation_result twice = simulate(seed, EVENTS);
        ck_assert_uint_eq(once.hash, twice.hash);
        ck_assert_uint_ne(once.hash, simulate(seed + 1, EVENTS).hash);
    }
}
END_TEST

/* clang-format off */
#define OPTIONS(X) \
    X(id) X(cluster_id) X(cluster) X(rules) X(seed) X(lease) X(heartbeat) \
    X(resend) X(part) X(drift_permille) X(pre_vote) X(ordered) X(batch)
/* clang-format on */

START_TEST(every_option_is_varied)
{
    enum { SEEDS = 60 };
    static const struct tr_cluster
        by_quorums[64]; /* to compare no addresses of the heap */
    struct tr_config configs[SEEDS];
    for (uint64_t i = 0; i < SEEDS; i++) {
        struct simulation_result is = simulate(i + 1, 0);
        configs[i] = is.config;
        configs[i].cluster = &by_quorums[is.quorums];
    }
    ASSERT_ALL_VARY(struct tr_config, OPTIONS, configs, SEEDS);
}
END_TEST

/* A lease must end, a timeout be drawn, votes and records go and come. Rarely
 * that is not enough: only the node with the newest log can win, or the winner
 * is not in the configuration that it brings about. */
START_TEST(a_leader_comes_soon_after_a_heal)
{
    uint64_t late = 0, heals = test_seeds(300);
    for (uint64_t seed = 1; seed <= heals; seed++) {
        int64_t lease, round_trip;
        int64_t took = simulate_heal(seed, &lease, &round_trip);
        ck_assert_int_ge(took, 0);
        late += took > lease + lease / 5 + 3 * round_trip;
    }
    ck_assert_uint_le(late, heals / 100);
}
END_TEST

/* ---- Without a rule ------------------------------------------------------*/

/* Bits of rules. Those that are searched must break some cluster in SEARCH
 * seeds; for all others there are scripts (test_rules.c). */
static const struct {
    uint64_t rules;
    bool searched;
} rows[] = {
#define BIT(name) (UINT64_C(1) << TR_RULE_##name)
    {BIT(SYNC), true},          {BIT(PROMISE), true},
    {BIT(VOTES), true},         {BIT(ALL_SLOTS), true},
    {BIT(FILL), true},          {BIT(NEWEST), false},
    {BIT(HELD), false},         {BIT(DEPENDS), true},
    {BIT(FULL_DEPENDS), false}, {BIT(GHOSTS), false},
    {BIT(MEET), false},         {BIT(ESTABLISHED), false},
    {BIT(BARRIER), false},      {BIT(BARRIER) | BIT(RECOUNT), false},
    {BIT(FORMER), false},       {BIT(STOP), true},
    {BIT(LOYAL), false},        {BIT(ABSTAIN), false},
#undef BIT
};

static void end_quietly(const char *message)
{
    (void)message;
    _exit(1);
}

static void limit_cpu(void)
{
    struct rlimit limit;
    getrlimit(RLIMIT_CPU, &limit);
    limit.rlim_cur = (rlim_t)(clock() / CLOCKS_PER_SEC) + 2;
    setrlimit(RLIMIT_CPU, &limit);
}

/* Return the first seed behind this one, up to the last, that breaks a cluster;
 * 0: none does. They run in a process of their own: one may fail an assertion,
 * or go on for ever. */
static uint64_t next_broken(uint64_t seed, uint64_t last)
{
    int status = 0;
    uint64_t *at = mmap(NULL, sizeof *at, PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    ck_assert(at != MAP_FAILED);
    pid_t child = fork();
    ck_assert_int_ge(child, 0);
    if (child == 0) {
        lab_assert_set_hook(end_quietly);
        for (*at = seed + 1; *at <= last; ++*at) {
            limit_cpu();
            if (simulate_usual(*at, EVENTS).broken) {
                _exit(1);
            }
        }
        _exit(0);
    }
    ck_assert_int_eq(waitpid(child, &status, 0), child);
    seed = status != 0 ? *at : 0;
    munmap(at, sizeof *at);
    return seed;
}

static void print_row(int row, uint64_t broken, uint64_t schedules)
{
    static const char *const texts[] = {
#define TEXT(name, text) text,
        TR_REMOVABLE_RULES(TEXT)
#undef TEXT
    };
    const char *between = "| ";
    if (row == 0) {
        printf("| without the rule | clusters that break |\n"
               "|---|---|\n");
    }
    for (int i = 0; i < TR_RULE_COUNT; i++) {
        if (rows[row].rules >> i & 1) {
            printf("%s%s", between, texts[i]);
            between = "; ";
        }
    }
    printf(" | %.2f %% |\n", 100.0 * (double)broken / (double)schedules);
}

/* TR_SCHEDULES=1500: try so many without each rule, and print a table. */
START_TEST(a_cluster_breaks_without_a_rule)
{
    const char *text = getenv("TR_SCHEDULES");
    uint64_t schedules = text ? strtoull(text, NULL, 10) : SEARCH;
    uint64_t broken = 0, seed = 0;
    tr_removed = rows[_i].rules;
    while ((text || (rows[_i].searched && broken == 0)) &&
           (seed = next_broken(seed, schedules)) > 0) {
        broken++;
    }
    if (text) {
        print_row(_i, broken, schedules);
    }
    ck_assert_msg(broken > 0 || !rows[_i].searched || schedules < SEARCH,
                  "row %d: nothing breaks in %d seeds", _i, (int)schedules);
}
END_TEST

SUITE(traft_simulation)
{
    Suite *suite = suite_create("traft_simulation");
    TCase *right = tcase_create("right"), *without = tcase_create("without");
    tcase_add_test(right, every_invariant_holds);
    tcase_add_test(right, the_same_seed_is_the_same_run);
    tcase_add_test(right, a_leader_comes_soon_after_a_heal);
    tcase_add_test(right, every_option_is_varied);
    tcase_set_tags(without, ALONE);
    tcase_add_loop_test(without, a_cluster_breaks_without_a_rule, 0,
                        sizeof rows / sizeof rows[0]);
    suite_add_tcase(suite, right);
    suite_add_tcase(suite, without);
    return suite;
}
