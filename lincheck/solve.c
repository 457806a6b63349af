/* solve.c - decides a partition in the cheapest way.
 * Layer: lincheck. */
#include "lincheck/solve.h"

#include "lincheck/impossible.h"
#include "lincheck/turns.h"
#include "lincheck/txn_infer.h"
#include "lincheck/window.h"
#include "lincheck/zones.h"

void solve(const struct partition *part, struct lin_history *history,
           const struct search_options *options, struct search_result *result)
{
    if (zones_run(part, history, result) ||
        txn_infer_run(part, history, options->limits, result)) {
        return;
    }
    uint32_t impossible =
        part->turns ? part->turns->impossible : impossible_find(part, history);
    if (impossible == PARTITION_NONE) {
        struct search_options with_windows = *options;
        with_windows.refutes = window_refutes;
        search_run(part, history, &with_windows, result);
        return;
    }
    *result = (struct search_result){
        .verdict = LIN_NOT_LINEARIZABLE,
        .blocked = impossible,
        .is_bound = true,
    };
}
