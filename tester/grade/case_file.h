/* case_file.h - one failure as a tar file, from which staff can repeat it.
 * Layer: tester/grade. What it holds: docs/judge.md. */
#ifndef TESTER_GRADE_CASE_FILE_H
#define TESTER_GRADE_CASE_FILE_H

#include "tester/grade/candidate.h"
#include "tester/grade/sheet.h"

/* Write the case of a mark that has a failure into --out, and its picture if
 * the rubric grants one; name them in the failure. False: a line says why not.
 */
bool case_write(struct candidate *candidate, const struct mark *mark);

/* For a reused mark: copy these files from the folder of the earlier grade. */
bool case_take_over(const struct mark *mark, const char *from, const char *to);

/* Make the run of a case again, and return its result (candidate.h). scenario:
 * the text that it plays, or NULL. tape: where to record it, or NULL. */
json_t *case_repeat(struct candidate *candidate, const json_t *facts,
                    const char *scenario, const char *tape);

#endif
