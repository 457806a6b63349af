/* linearization.h - checks an inferred order against the definition.
 * Layer: lincheck, internal. */
#ifndef LINCHECK_LINEARIZATION_H
#define LINCHECK_LINEARIZATION_H

#include "lincheck/history.h"
#include "lincheck/numbering.h"

/* Does the model give each operation its response in this order? `items`
 * numbers the operations of one key. The order must respect real time, and have
 * each complete one once. The values of the history may grow. */
bool is_linearization(const struct lin_history *history,
                      const struct numbering *items, const size_t *order,
                      size_t count);

#endif
