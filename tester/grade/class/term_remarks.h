/* term_remarks.h - tells the staff what a batch takes from the earlier
 * deadlines of its term, and what it cannot take. Layer: tester/grade/class.
 * Not thread-safe; prints remarks (remarks.h). */
#ifndef TESTER_GRADE_CLASS_TERM_REMARKS_H
#define TESTER_GRADE_CLASS_TERM_REMARKS_H

#include "tester/grade/class/earlier_uploads.h"
#include "tester/grade/class/staff_tables.h"
#include "tester/grade/class/term.h"

/* The standings must hold only this batch's own inputs. */
void term_remarks_add(const struct staff_tables *tables,
                      const struct term *term,
                      const struct earlier_uploads *past,
                      const struct options *options);

#endif
