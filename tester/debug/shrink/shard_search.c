/* shard_search.c - looks for a failure of a sharded lab among short drafts.
 * Layer: tester/debug/shrink. See shard_search.h. */
#include "tester/debug/shrink/shard_search.h"

#include "tester/cluster/scenario/like/like_shards.h"
#include "tester/labs/registry.h"
#include "tester/run/report/rules.h"

/* Budgets, in scheduling steps. */
enum {
    SEARCH_WORK = 25000000,
    BETTER_WORK = 2000000, /* after the first finding */
    MEASURE_WORK = 500000, /* of one finding */
    POLISH_WORK = 7000000,
};

enum {
    STAGES_MAX = 4,
    /* A call that hangs for the whole 60 s costs as much as ten drafts. So the
     * search waits less, and only confirms its results with the fair limit. */
    PATIENCE_S = 4,
};

static const double often = 0.5;

static struct {
    struct prober *prober;
    const struct ingredients *run;
    const struct lab_test *stages[STAGES_MAX]; /* the first is the largest */
    size_t stage_count;
    struct rated tried;
} search;

static int largest_group(const struct lab_test *test)
{
    int largest = 0;
    for (const struct lab_groups *kind = test->groups; kind->count; kind++) {
        largest = kind->servers > largest ? kind->servers : largest;
    }
    return largest;
}

/* Tests with fewer servers cost less, and give a smaller picture, unless one of
 * their groups is larger. Those of the rounds take snapshots, which the
 * solution may not have written yet. */
static void find_stages(const struct lab_test *failing, bool any_test)
{
    size_t count;
    const struct lab_test *const *tests = lab_tests(&count);
    search.stages[0] = failing;
    search.stage_count = 1;

    for (size_t i = 0; any_test && failing->max_raft_state > 0 && i < count;
         i++) {
        const struct lab_test *test = tests[i];
        if (test->service == failing->service && like_is_sharded(test) &&
            test->any_limit && !test->scenario &&
            test->servers < failing->servers &&
            largest_group(test) <= largest_group(failing) &&
            __builtin_popcount(like_holders(test)) > 1 &&
            search.stage_count < STAGES_MAX) {
            search.stages[search.stage_count++] = test;
        }
    }
}

static void make_draft(void *, size_t number)
{
    struct shrink_plan *plan = &search.tried.plan;
    shard_draft(plan, search.stages[number % search.stage_count], search.run,
                number);
    plan->head.patience_s = PATIENCE_S;
    search.tried.witness = plan->head.seed;
}

/* Does it fail at its witness with the limit that its file will have? */
static bool confirm(struct rated *rated)
{
    rated->plan.head.patience_s = 0;
    return plan_is_valid(&rated->plan) &&
           probe_from(search.prober, plan_subject(&rated->plan), rated->witness,
                      1);
}

/* The draft has just failed. Keep it if it is the best so far. */
static void take_finding(struct rated *best)
{
    struct prober *prober = search.prober;
    struct rated *tried = &search.tried;
    uint64_t witness = tried->witness;
    if (!confirm(tried)) {
        return;
    }
    if (prober->any_wrong_answer) {
        prober->key = key_of(&prober->verdict);
        prober->any_wrong_answer = false;
    }

    int64_t left = best->rate > 0 ? prober->work : BETTER_WORK;
    prober->work = MEASURE_WORK;
    tried->plan.head.patience_s = PATIENCE_S;
    polish_measure(tried, prober);
    tried->witness = witness;
    prober->work += left - MEASURE_WORK;

    if (polish_worth(tried) > polish_worth(best)) {
        *best = *tried;
    }
}

/* Return false if no scenario can break the rule, as with a limit of size. */
static bool adapt_key(struct prober *prober, enum actions_fit fit)
{
    struct failure_key *key = &prober->key;
    const struct rule *rule = rule_of(key->kind, key->rule);
    bool is_check = key->kind == VERDICT_FAIL;
    prober->needs_premise =
        key->kind == VERDICT_TIMEOUT ||
        (is_check && rule_is(rule, STUCK) && rule->symptom == NO_PROGRESS);
    prober->any_wrong_answer =
        is_check && rule->symptom == WRONG_ANSWER && key->detail[0] == '\0';

    if (prober->needs_premise) {
        *key = (struct failure_key){VERDICT_FAIL, .rule = "a call returns"};
    }
    return fit != ACTIONS_PASS || prober->needs_premise ||
           rule->symptom == WRONG_ANSWER || rule_is(rule, SAFETY) ||
           rule->symptom == UNFINISHED_CHANGE;
}

bool shard_search(struct rated *best, struct prober *prober,
                  const struct ingredients *run, enum actions_fit fit,
                  size_t *drafted)
{
    static struct rated found;
    struct changes drafts = {*drafted, SIZE_MAX, .make = make_draft};
    uint64_t runs_before = prober->runs;
    search.prober = prober;
    search.run = run;
    find_stages(prober->test, prober->any_test);
    best->rate = 0;
    prober->work = adapt_key(prober, fit) ? SEARCH_WORK : 0;

    for (; best->rate < often; drafts.first++) {
        make_draft(NULL, 0); /* a process must have room for the most servers */
        if (!probe_changes(prober, plan_subject(&search.tried.plan), &drafts)) {
            break;
        }
        take_finding(best);
    }
    prober->any_wrong_answer = false;
    *drafted += (size_t)(prober->runs - runs_before);
    if (best->rate == 0) {
        return false;
    }

    found = *best;
    prober->work = POLISH_WORK;
    polish(best, prober);
    if (!confirm(best)) {
        *best = found;
        best->plan.head.patience_s = 0;
    }
    return true;
}
