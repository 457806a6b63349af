/* grants.h - tells the staff when a batch takes its times from an earlier one,
 * but lacks an extension or a correction that was granted there.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk.
 *
 * Nothing is carried over: a correction is about the total of other parts, and
 * the staff may have withdrawn an extension. */
#ifndef TESTER_GRADE_CLASS_GRANTS_H
#define TESTER_GRADE_CLASS_GRANTS_H

#include "tester/grade/class/ledger.h"
#include "tester/run/setup/options.h"

/* Add remarks (remarks.h) for each --submitted PART=FILE whose file is the
 * grades.csv in the folder of a batch. The standings must be complete. False:
 * a line says why such a file can no longer be read. */
bool grants_compare(const struct ledger *ledger, const struct options *options);

#endif
