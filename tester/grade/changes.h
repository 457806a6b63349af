/* changes.h - the fixes by which this version may grade the same code otherwise
 * than an earlier one did.
 * Layer: tester/grade. Not thread-safe. */
#ifndef TESTER_GRADE_CHANGES_H
#define TESTER_GRADE_CHANGES_H

#include "tester/grade/terms.h"

/* Print a line for each fix that is newer than the program which wrote `claim`,
 * and concerns something in which `now` differs from it. Both are reports, or a
 * case and its result. */
void changes_print(const struct terms *terms, const json_t *claim,
                   const json_t *now);

#endif
