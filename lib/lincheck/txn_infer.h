/* txn_infer.h - decides transactions from their dependencies, without a search.
 * Layer: lincheck, internal. */
#ifndef LINCHECK_TXN_INFER_H
#define LINCHECK_TXN_INFER_H

#include "lincheck/search.h"

/* Decide a partition of lin_registers or lin_kv as solve() does. Return false,
 * with no result, if the dependencies do not settle it. The values of the
 * history may grow. */
bool txn_infer_run(const struct partition *part, struct lin_history *history,
                   const struct lin_options *limits,
                   struct search_result *result);

#endif
