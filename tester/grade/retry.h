/* retry.h - grade --failed-first: tries what failed last before a whole grade.
 * Layer: tester/grade. */
#ifndef TESTER_GRADE_RETRY_H
#define TESTER_GRADE_RETRY_H

#include "tester/grade/terms.h"

/* Repeat the failed run that cost most in the report at --report. Then run its
 * item, and that of the last failure, as a grade on these terms would. A
 * missing or damaged report is no error. It writes no report, and blocks until
 * the runs have ended. Not thread-safe.
 *
 * STATUS_FAILED: a run has failed, and has been printed and remembered.
 * STATUS_PASSED: no run has failed, which says nothing about the grade.
 * With any other status, a line says why it could not go on. */
int retry_failed(const struct terms *terms);

#endif
