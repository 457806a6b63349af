/* sets.h - sets, decided without a search.
 * Layer: lincheck, internal. */
#ifndef LINCHECK_SETS_H
#define LINCHECK_SETS_H

#include "lincheck/search.h"

/* Decide a partition as solve() does, in one pass over what was read and a sort
 * of its items. Return false, with no result, if it is not one key of a set.
 * The values of the history may grow. */
[[nodiscard]] bool sets_run(const struct partition *part,
                            struct lin_history *history,
                            struct search_result *result);

#endif
