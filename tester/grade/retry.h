/* retry.h - grade --failed-first: tries what failed last before a whole grade.
 * Layer: tester/grade. */
#ifndef TESTER_GRADE_RETRY_H
#define TESTER_GRADE_RETRY_H

#include "tester/grade/terms.h"

/* Run the item whose failure cost most in the report at --report, and the item
 * of the last failure, with the runs that a grade on these terms has. A missing
 * or damaged report is no error. It writes no report, and blocks until the runs
 * have ended. Not thread-safe.
 *
 * STATUS_FAILED: a run has failed, and has been printed and remembered.
 * STATUS_PASSED: no run has failed, which says nothing about the grade.
 * With any other status, a line says why it could not go on. */
int retry_failed(const struct terms *terms);

#endif
