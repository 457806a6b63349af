/* impossible.h - answers that nobody can have given, found without a search.
 * Layer: lincheck, internal. */
#ifndef LINCHECK_IMPOSSIBLE_H
#define LINCHECK_IMPOSSIBLE_H

#include "lincheck/partition.h"

/* Return the first item to return whose response needs a state that no
 * operation can have left there; PARTITION_NONE if there is none. No order
 * comes past its return. The values of the history may grow. */
uint32_t impossible_find(const struct partition *part,
                         struct lin_history *history);

#endif
