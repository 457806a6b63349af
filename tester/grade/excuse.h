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

/* Is it an inapplicable mark whose excuse may go to a test that is shown later?
 * The answer does not depend on the results of those tests. */
bool excuse_depends_on_later(const struct sheet *sheet,
                             const struct mark *mark);

/* How the "why" of an inapplicable mark begins. Static text. */
const char *excuse_reason(const struct mark *mark);

/* Add "inapplicable" to the report, if any test is. */
void excuse_report(const struct sheet *sheet, json_t *report);

#endif
