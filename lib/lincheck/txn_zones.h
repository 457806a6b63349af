/* txn_zones.h - orders the puts of the model kv without a guess.
 * Layer: lincheck, internal.
 *
 * A put, the appends that were read after it, and those reads take effect with
 * nothing in between, like the operations of one value in zones.c. So such a
 * group precedes another if its first return is before the other's last call. A
 * write that nobody has read is a group by itself. */
#ifndef LINCHECK_TXN_ZONES_H
#define LINCHECK_TXN_ZONES_H

#include "lincheck/txn_table.h"

struct txn_zone;

/* Find the groups of a table whose transactions have one step each. The work is
 * subtracted from *budget. The caller frees the result. */
struct txn_zone *txn_zones_find(struct txn_table *table, int64_t *budget);

/* Does the group of one writer precede that of another? If any order of the
 * groups respects real time, this one does. */
bool txn_zones_precede(const struct txn_zone *zones, uint32_t one,
                       uint32_t other);

#endif
