/* compiler_remarks.h - tells the staff how a submission was compiled.
 * Layer: tester/grade. Prints, and is not thread-safe (remarks.h). */
#ifndef TESTER_GRADE_COMPILER_REMARKS_H
#define TESTER_GRADE_COMPILER_REMARKS_H

#include <jansson.h>

/* Copy from a report what these remarks need in its row. */
void compiler_remarks_prepare(json_t *row, const json_t *report);

/* Add the remarks on all rows of a batch, which are borrowed. */
void compiler_remarks_add(const json_t *rows);

#endif
