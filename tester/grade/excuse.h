/* excuse.h - which inapplicable tests are left out of the total.
 * Layer: tester/grade. Nothing blocks. The rules: docs/grading.md, "Tests that
 * do not apply". */
#ifndef TESTER_GRADE_EXCUSE_H
#define TESTER_GRADE_EXCUSE_H

#include "tester/grade/sheet.h"

/* Set `possible` and `why` of every inapplicable mark. The result depends only
 * on which marks those are, so call it again whenever one joins them. */
void excuse_marks(struct sheet *sheet);

/* Has it lost its points by not applying, without the staff having looked? */
bool excuse_awaits_staff(const struct sheet *sheet, const struct mark *mark);

/* Add "inapplicable" to the report, if any test is. */
void excuse_report(const struct sheet *sheet, json_t *report);

#endif
