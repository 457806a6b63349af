/* term_remarks.h - tells the staff what a deadline cannot take from the earlier
 * ones of its term.
 * Layer: tester/grade/class. Not thread-safe; prints remarks (remarks.h). */
#ifndef TESTER_GRADE_CLASS_TERM_REMARKS_H
#define TESTER_GRADE_CLASS_TERM_REMARKS_H

#include "tester/grade/class/earlier_uploads.h"
#include "tester/grade/class/roster.h"

/* The roster is that of the last deadline. */
void term_remarks_add(const struct roster *roster,
                      const struct earlier_uploads *past);

#endif
