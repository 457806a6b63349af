/* solve.c - decides a partition in the cheapest way.
 * Layer: lincheck. */
#include "lincheck/solve.h"

#include <stdlib.h>

#include "lincheck/impossible.h"
#include "lincheck/sets.h"
#include "lincheck/turns.h"
#include "lincheck/txn_infer.h"
#include "lincheck/window.h"
#include "lincheck/zones.h"

/* The steps of a search that costs about as much as the inference. */
enum { TRIAL_STEPS = 4096, TRIAL_STEPS_PER_OP = 8, BYTES_PER_STEP = 16 };

static uint64_t bytes_of_values(const struct partition *part,
                                const struct lin_history *history)
{
    uint64_t bytes = 0;
    for (uint32_t i = 0; i < part->item_count; i++) {
        bytes +=
            values_size(history->values, history->ops[part->items[i].op].value);
    }
    return bytes;
}

/* The search is quicker on a calm key, because the inference spells out every
 * text that was read. On a busy key only the inference ends. So a short search
 * comes first. False: neither has a result, and the full search must decide. */
static bool solve_kv(const struct partition *part, struct lin_history *history,
                     struct search_options options,
                     struct search_result *result)
{
    const struct lin_options *limits = options.limits;
    uint64_t bytes = bytes_of_values(part, history);
    struct lin_options trial = *limits;
    trial.steps = TRIAL_STEPS +
                  TRIAL_STEPS_PER_OP * (uint64_t)part->item_count +
                  bytes / BYTES_PER_STEP;
    if (trial.steps >= limits->steps || bytes > limits->bytes / 2) {
        return false;
    }

    uint64_t before = *options.steps;
    options.limits = &trial;
    search_run(part, history, &options, result);
    bool needs_more_steps =
        result->verdict == LIN_UNKNOWN && *options.steps - before > trial.steps;
    if (!needs_more_steps) {
        return true;
    }

    free(result->order);
    return txn_infer_run(part, history, limits, result);
}

void solve(const struct partition *part, struct lin_history *history,
           const struct search_options *options, struct search_result *result)
{
    if (zones_run(part, history, result) || sets_run(part, history, result) ||
        (history->model == &lin_registers &&
         txn_infer_run(part, history, options->limits, result))) {
        return;
    }
    uint32_t impossible =
        part->turns ? part->turns->impossible : impossible_find(part, history);
    if (impossible == PARTITION_NONE) {
        struct search_options with_windows = *options;
        with_windows.refutes = window_refutes;
        if (history->model != &lin_kv || part->key_count != 1 ||
            !solve_kv(part, history, with_windows, result)) {
            search_run(part, history, &with_windows, result);
        }
        return;
    }
    *result = (struct search_result){
        .verdict = LIN_NOT_LINEARIZABLE,
        .blocked = impossible,
        .is_bound = true,
    };
}
