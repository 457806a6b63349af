/* grade_checks.h - what grade does after its tests: it looks for data races,
 * and searches for a schedule that breaks a rule.
 * Layer: tester/cli. docs/grading.md. Once per process. */
#ifndef TESTER_CLI_GRADE_CHECKS_H
#define TESTER_CLI_GRADE_CHECKS_H

#include "tester/cli/suite.h"

/* Before any run: compile --race-impl if it names sources, into a file beside
 * the report, and see whether it loads. False: a message says why not. */
bool grade_checks_prepare(const struct options *options);

/* Run the checks that belong to the parts of the suite, print what they find,
 * and add them to its results. False: interrupted. */
bool grade_checks_run(struct suite *suite);

#endif
