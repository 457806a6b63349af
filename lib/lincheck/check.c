/* check.c - checking a history, key by key.
 * Layer: lincheck. Linearizability is local (Herlihy and Wing, Theorem 1): a
 * history is linearizable if and only if its operations on each key are. So
 * each key is a partition that is searched by itself.
 *
 * One key may take minutes while another shows a violation at once. So the keys
 * take turns, with a budget that grows in each round, and the round that finds
 * a violation is the last. */
#include <stdlib.h>

#include "base/assert.h"
#include "lincheck/model.h"
#include "lincheck/prefix.h"
#include "lincheck/solve.h"

/* The first round suffices for a key that needs little backtracking. A search
 * starts anew in each round, so the rounds before the last one cost at most
 * 8/7 of what the key needs. */
enum { FIRST_STEPS = 256, FIRST_STEPS_PER_OP = 4, GROWTH = 8 };

const struct lin_options lin_default_options = {
    .steps = 200000000,
    .bytes = (size_t)2 << 30,
};

const char *lin_verdict_text(enum lin_verdict verdict)
{
    static const char *const texts[] = {
        [LIN_LINEARIZABLE] = "linearizable",
        [LIN_NOT_LINEARIZABLE] = "not-linearizable",
        [LIN_UNKNOWN] = "unknown",
    };
    LAB_ASSERT(verdict <= LIN_UNKNOWN);
    return texts[verdict];
}

/* ---- Partitioning --------------------------------------------------------*/

/* The operations grouped by key, keys in the order of their first operations.
 * Group g has ops[first[g]] to ops[first[g + 1] - 1]. */
struct groups {
    uint32_t *ops;
    uint32_t *first;
    size_t count;
};

/* Return the group number of each operation, the caller's to free(). */
static uint32_t *group_numbers(const struct lin_history *history, bool whole,
                               size_t *group_count)
{
    uint32_t *group = lab_xcalloc(history->count + 1, sizeof(*group));
    uint32_t highest = 0;
    for (size_t i = 0; i < history->count; i++) {
        uint32_t key = history->ops[i].key;
        highest = key > highest ? key : highest;
    }
    uint32_t *by_key = lab_xcalloc((size_t)highest + 1, sizeof(*by_key));
    *group_count = whole && history->count > 0 ? 1 : 0;
    for (size_t i = 0; i < history->count && !whole; i++) {
        uint32_t *number = &by_key[history->ops[i].key];
        if (*number == 0) {
            *group_count += 1;
            *number = (uint32_t)*group_count;
        }
        group[i] = *number - 1;
    }
    free(by_key);
    return group;
}

static void groups_init(struct groups *groups,
                        const struct lin_history *history, bool whole)
{
    /* Counting sort. The count of group g starts at first[g + 2], so that
     * afterwards first[g + 1] is its write position, and in the end where the
     * next group begins. */
    uint32_t *group = group_numbers(history, whole, &groups->count);
    groups->first = lab_xcalloc(groups->count + 2, sizeof(*groups->first));
    groups->ops = lab_xcalloc(history->count + 1, sizeof(*groups->ops));
    for (size_t i = 0; i < history->count; i++) {
        groups->first[group[i] + 2]++;
    }
    for (size_t g = 2; g < groups->count + 2; g++) {
        groups->first[g] += groups->first[g - 1];
    }
    for (uint32_t i = 0; i < history->count; i++) {
        groups->ops[groups->first[group[i] + 1]++] = i;
    }
    LAB_ASSERT(groups->first[groups->count] == history->count);
    free(group);
}

/* ---- One key -------------------------------------------------------------*/

struct check {
    struct lin_history *history;
    const struct lin_options *limits;
    struct lin_result *result;
    struct groups groups;
    uint32_t *scratch;
};

/* Search one key with at most this many steps. It stays skipped if more steps
 * could decide it. */
static void check_key(struct check *check, size_t group, uint64_t steps)
{
    struct lin_result *result = check->result;
    struct lin_key_result *key = &result->keys[group];
    struct lin_options limits = *check->limits;
    limits.steps = steps;
    struct search_options options = {
        .limits = &limits,
        .look_ahead = true,
        .steps = &result->steps,
        .bytes_peak = &result->bytes_peak,
    };
    struct partition part;
    struct prefix_input input = {&part, check->history,
                                 check->groups.ops + check->groups.first[group],
                                 key->op_count, check->scratch};
    partition_init(&part, input.history, input.ops, input.count, input.scratch);
    struct search_result found;
    uint64_t before = result->steps;
    solve(&part, input.history, &options, &found);
    key->verdict = found.verdict;
    key->is_skipped = found.verdict == LIN_UNKNOWN &&
                      steps < check->limits->steps &&
                      result->steps - before > steps;
    if (found.verdict == LIN_NOT_LINEARIZABLE) {
        struct prefix prefix;
        options.limits = check->limits;
        prefix_find(&prefix, &input, &options, &found);
        key->blocked = prefix.blocked;
        key->is_certain = prefix.is_certain;
        key->prefix = prefix.order;
        key->prefix_count = prefix.order_count;
    }
    free(found.order);
    partition_release(&part);
}

/* Give each undecided key `factor` times its first budget, or the whole budget
 * if there is no other key to wait for. Return how many remain undecided. */
static size_t check_round(struct check *check, uint64_t factor, size_t left)
{
    struct lin_result *result = check->result;
    for (size_t g = 0; g < result->key_count; g++) {
        const struct lin_key_result *key = &result->keys[g];
        if (!key->is_skipped) {
            continue;
        }
        uint64_t steps = check->limits->steps;
        uint64_t first = FIRST_STEPS + FIRST_STEPS_PER_OP * key->op_count;
        bool in_turns = left > 1 || result->verdict == LIN_NOT_LINEARIZABLE;
        if (in_turns && !check->limits->all_keys && factor <= steps / first) {
            steps = first * factor;
        }
        check_key(check, g, steps);
        left -= !key->is_skipped;
        if (key->verdict == LIN_NOT_LINEARIZABLE) {
            result->verdict = key->verdict;
        }
    }
    return left;
}

static enum lin_verdict worse(enum lin_verdict a, enum lin_verdict b)
{
    if (a == LIN_NOT_LINEARIZABLE || b == LIN_NOT_LINEARIZABLE) {
        return LIN_NOT_LINEARIZABLE;
    }
    return a == LIN_UNKNOWN ? a : b;
}

void lin_check(struct lin_history *history, const struct lin_options *options,
               struct lin_result *result)
{
    struct check check = {
        .history = history,
        .limits = options,
        .result = result,
        .scratch = lab_xcalloc(history->count + 1, sizeof(*check.scratch)),
    };
    struct groups *groups = &check.groups;
    groups_init(groups, history, options->whole);
    *result = (struct lin_result){
        .verdict = LIN_LINEARIZABLE,
        .keys = lab_xcalloc(groups->count + 1, sizeof(*result->keys)),
        .key_count = groups->count,
    };
    for (size_t g = 0; g < groups->count; g++) {
        uint32_t name = history->ops[groups->ops[groups->first[g]]].key;
        result->keys[g] = (struct lin_key_result){
            .key = options->whole ? bytes_of(NULL, 0)
                                  : values_bytes(history->values, name),
            .op_count = groups->first[g + 1] - groups->first[g],
            .is_skipped = true,
        };
    }
    size_t left = groups->count;
    for (uint64_t factor = 1;
         left > 0 && result->verdict != LIN_NOT_LINEARIZABLE;
         factor *= GROWTH) {
        left = check_round(&check, factor, left);
    }
    for (size_t g = 0; g < groups->count; g++) {
        result->verdict = worse(result->verdict, result->keys[g].verdict);
    }
    free(check.scratch);
    free(groups->ops);
    free(groups->first);
}

void lin_result_release(struct lin_result *result)
{
    for (size_t i = 0; i < result->key_count; i++) {
        free(result->keys[i].prefix);
    }
    free(result->keys);
    *result = (struct lin_result){.keys = NULL};
}
