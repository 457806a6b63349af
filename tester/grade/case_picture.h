/* case_picture.h - the page of one failure in a grade.
 * Layer: tester/grade. It waits for workers. */
#ifndef TESTER_GRADE_CASE_PICTURE_H
#define TESTER_GRADE_CASE_PICTURE_H

#include "tester/grade/candidate.h"
#include "tester/grade/sheet.h"

/* Draw a mark's failure, which is on this tape, into --out, and name the file
 * in the failure. A run that cannot be drawn only has no picture. False: a line
 * says why the file cannot be written. */
[[nodiscard]] bool case_picture_draw(struct candidate *candidate,
                                     const char *tape, const struct mark *mark);

#endif
