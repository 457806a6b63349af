/* regrade.h - grades one submission of a batch, reusing what is still valid.
 * Layer: tester/grade/class. For a process of its own: it redirects the output,
 * changes the terms, frees nothing, and blocks until the grade is on disk. */
#ifndef TESTER_GRADE_CLASS_REGRADE_H
#define TESTER_GRADE_CLASS_REGRADE_H

#include "tester/grade/class/roster.h"
#include "tester/grade/terms.h"

/* Return the summary (summary.h) of the report in OUT/reports/NAME, or NULL if
 * there is no report. It also has:
 *
 *     work    "kept", "rescored" (no test ran) or "graded"
 *     again   why tests ran although there was a grade */
json_t *regrade(struct terms *terms, const struct student *student);

#endif
