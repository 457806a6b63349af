/* inherit.h - gives each standing its "uploads" (standing.h) from the earlier
 * batches of the term.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. */
#ifndef TESTER_GRADE_CLASS_INHERIT_H
#define TESTER_GRADE_CLASS_INHERIT_H

#include "tester/grade/class/ledger.h"
#include "tester/grade/class/previous.h"

/* Call it after this batch's own extensions and corrections have been read, so
 * that it can remark on what they leave out. False: a line says which of the
 * grades cannot be used. */
bool inherit_term(const struct ledger *ledger, const struct previous *previous,
                  const struct options *options);

#endif
