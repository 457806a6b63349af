/* solve.h - decides a partition in the cheapest way.
 * Layer: lincheck, internal. */
#ifndef LINCHECK_SOLVE_H
#define LINCHECK_SOLVE_H

#include "lincheck/search.h"

/* As search_run(), but without a search where that is possible. */
void solve(const struct partition *part, struct lin_history *history,
           const struct search_options *options, struct search_result *result);

#endif
