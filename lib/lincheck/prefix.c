/* prefix.c - the longest linearizable prefix of a partition.
 * Layer: lincheck.
 *
 * A search with look-ahead decides fast that a partition is not linearizable,
 * but not where it fails: it abandons an order as soon as a later read's
 * response is unreachable. A search without look-ahead finds the place, but
 * may have to try all orders of many operations before any read.
 *
 * So the search without look-ahead gets few steps. If they do not suffice,
 * bisect over the returns: an order comes past some return if and only if the
 * prefix up to it is linearizable (operations that return later are open in
 * it, those called later left out), and the search with look-ahead decides
 * that fast. If even that is too slow, the first search gets more steps.
 *
 *     returns    1  2  3  4  5  6  7  8
 *     prefix     linearizable  | not linearizable
 *                              ^ low = 4, high = 5: blocked at return 5 */
#include "lincheck/prefix.h"

#include <stdlib.h>

#include "base/assert.h"
#include "lincheck/solve.h"

/* The steps of one search: some for each event, and some more. */
enum { STEPS_PER_EVENT = 8, STEPS_MORE = 200000, STEPS_MORE_AT_FIRST = 256 };

struct bisection {
    const struct prefix_input *input;
    const struct search_options *options;
    struct prefix *prefix;
    uint32_t *returns; /* operations in the order of their returns */
    size_t low;        /* the prefix of this many returns is linearizable, */
    size_t high;       /* the one of this many is not */
    int64_t *rets;     /* the returns of input->ops before truncation */
    uint32_t *kept;    /* operations of input->ops called before the cut */
};

static void take_order(struct prefix *prefix, const struct partition *part,
                       const struct search_result *found)
{
    free(prefix->order);
    prefix->order = lab_xcalloc(found->order_count + 1, sizeof(*prefix->order));
    prefix->order_count = found->order_count;
    for (size_t i = 0; i < found->order_count; i++) {
        prefix->order[i] = part->items[found->order[i]].op;
    }
}

/* Else the order that came furthest is of the longest prefix. */
static bool has_look_ahead(const struct partition *part,
                           const struct search_options *options)
{
    return options->look_ahead && (part->first_read || part->turns);
}

/* ---- Bisection -----------------------------------------------------------*/

/* List the returns. */
static void find_returns(struct bisection *bisection)
{
    const struct partition *part = bisection->input->part;
    for (uint32_t e = 0; e < part->event_count; e++) {
        uint32_t item = part->events[e].item;
        if (part->events[e].is_end && part->items[item].ret != PARTITION_NONE) {
            bisection->returns[bisection->high++] = part->items[item].op;
        }
    }
}

/* Narrow the interval by a result for a prefix, or for all, that is not
 * linearizable. */
static void narrow(struct bisection *bisection, const struct partition *part,
                   const struct search_result *found)
{
    size_t at = 0;
    while (bisection->returns[at] != part->items[found->blocked].op) {
        at++;
        LAB_ASSERT(at < bisection->high);
    }
    /* The search also looks ahead when it rejects a pending transaction for its
     * reads, which a shorter prefix does not know. */
    if (found->is_bound ||
        (!has_look_ahead(part, bisection->options) &&
         bisection->input->history->model != &lin_registers)) {
        bisection->high = at + 1;
    }
    if (!found->is_bound && at >= bisection->low) {
        take_order(bisection->prefix, part, found);
        bisection->low = at;
    }
}

/* Truncate the history after this operation's return, with ties as in
 * partition.c. Return the number of operations kept. */
static size_t truncate_history(struct bisection *bisection, uint32_t last)
{
    struct lin_op *ops = bisection->input->history->ops;
    int64_t at = ops[last].ret;
    size_t kept = 0;
    LAB_ASSERT(at != LIN_OPEN);
    for (size_t i = 0; i < bisection->input->count; i++) {
        uint32_t number = bisection->input->ops[i];
        struct lin_op *op = &ops[number];
        bisection->rets[i] = op->ret;
        if (op->call <= at) {
            bisection->kept[kept++] = number;
        }
        if (op->ret > at || (op->ret == at && number > last)) {
            op->ret = LIN_OPEN;
        }
    }
    LAB_ASSERT(kept > 0);
    return kept;
}

static void restore_history(struct bisection *bisection)
{
    const struct prefix_input *input = bisection->input;
    for (size_t i = 0; i < input->count; i++) {
        input->history->ops[input->ops[i]].ret = bisection->rets[i];
    }
}

/* Is the prefix of this many returns linearizable? Narrow the interval. */
static enum lin_verdict check_prefix(struct bisection *bisection,
                                     size_t returns)
{
    const struct prefix_input *input = bisection->input;
    struct partition part;
    struct search_result found;
    LAB_ASSERT(returns > bisection->low);
    LAB_ASSERT(returns < bisection->high);
    size_t kept = truncate_history(bisection, bisection->returns[returns - 1]);
    partition_init(&part, input->history, bisection->kept, kept,
                   input->scratch);
    solve(&part, input->history, bisection->options, &found);
    if (found.verdict == LIN_LINEARIZABLE) {
        take_order(bisection->prefix, &part, &found);
        bisection->low = returns;
    } else if (found.verdict == LIN_NOT_LINEARIZABLE) {
        bisection->high = returns;
        narrow(bisection, &part, &found);
    }
    free(found.order);
    partition_release(&part);
    restore_history(bisection);
    return found.verdict;
}

void prefix_bisect(struct prefix *prefix, const struct prefix_input *input,
                   const struct search_options *options,
                   const struct search_result *found)
{
    struct bisection bisection = {
        .input = input,
        .options = options,
        .prefix = prefix,
        .returns = lab_xcalloc(input->count + 1, sizeof(*bisection.returns)),
        .rets = lab_xcalloc(input->count + 1, sizeof(*bisection.rets)),
        .kept = lab_xcalloc(input->count + 1, sizeof(*bisection.kept)),
    };
    enum lin_verdict verdict = LIN_LINEARIZABLE;
    find_returns(&bisection);
    narrow(&bisection, input->part, found);
    if (found->is_bound && bisection.high > 1) { /* mostly the right return */
        verdict = check_prefix(&bisection, bisection.high - 1);
    }
    while (bisection.high - bisection.low > 1 && verdict != LIN_UNKNOWN) {
        size_t middle = bisection.low + (bisection.high - bisection.low) / 2;
        verdict = check_prefix(&bisection, middle);
    }
    prefix->blocked = bisection.returns[bisection.high - 1];
    prefix->is_certain = bisection.high - bisection.low == 1;
    free(bisection.returns);
    free(bisection.rets);
    free(bisection.kept);
}

/* ---- Both ways -----------------------------------------------------------*/

/* Take the result of a search without look-ahead. */
static void take(struct prefix *prefix, const struct partition *part,
                 const struct search_result *found)
{
    LAB_ASSERT(found->blocked < part->item_count);
    prefix->blocked = part->items[found->blocked].op;
    prefix->is_certain = true;
    take_order(prefix, part, found);
}

static struct lin_options few_steps(const struct partition *part,
                                    const struct lin_options *all,
                                    uint64_t more)
{
    uint64_t steps = (uint64_t)part->event_count * STEPS_PER_EVENT + more;
    struct lin_options limits = *all;
    limits.steps = limits.steps < steps ? limits.steps : steps;
    return limits;
}

/* Search without look-ahead. Return false if the steps did not suffice. */
static bool find_directly(struct prefix *prefix,
                          const struct prefix_input *input,
                          struct search_options options, uint64_t more)
{
    struct lin_options limits = few_steps(input->part, options.limits, more);
    struct search_result direct;
    options.limits = &limits;
    options.look_ahead = false;
    search_run(input->part, input->history, &options, &direct);
    if (direct.verdict == LIN_NOT_LINEARIZABLE) {
        take(prefix, input->part, &direct);
    }
    free(direct.order);
    return direct.verdict == LIN_NOT_LINEARIZABLE;
}

void prefix_find(struct prefix *prefix, const struct prefix_input *input,
                 const struct search_options *options,
                 const struct search_result *found)
{
    const struct partition *part = input->part;
    LAB_ASSERT(found->verdict == LIN_NOT_LINEARIZABLE);
    *prefix = (struct prefix){.order = NULL};
    struct lin_options limits = few_steps(part, options->limits, STEPS_MORE);
    struct search_options few = *options;
    few.limits = &limits;
    if (!has_look_ahead(part, options)) {
        if (found->is_bound) {
            /* Transactions have their proof, which no long search may delay. */
            bool has_proof = input->history->model == &lin_registers;
            prefix_bisect(prefix, input, has_proof ? &few : options, found);
        } else {
            take(prefix, part, found);
        }
        return;
    }
    if (find_directly(prefix, input, *options, STEPS_MORE_AT_FIRST)) {
        return;
    }
    prefix_bisect(prefix, input, &few, found);
    if (!prefix->is_certain) {
        find_directly(prefix, input, *options, STEPS_MORE);
    }
}
