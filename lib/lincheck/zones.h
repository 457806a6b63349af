/* zones.h - registers whose values are written once, decided without a search.
 * Layer: lincheck, internal. */
#ifndef LINCHECK_ZONES_H
#define LINCHECK_ZONES_H

#include "lincheck/search.h"

/* Decide a partition in O(n log n), as solve() does. Return false, with no
 * result, if it has other operations than reads and writes, or a value that is
 * written twice or is the initial one. The values of the history may grow. */
bool zones_run(const struct partition *part, struct lin_history *history,
               struct search_result *result);

#endif
