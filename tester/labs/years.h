/* years.h - what the Go labs of each year call a test and its part.
 * Layer: tester/labs. docs/labs.md. */
#ifndef TESTER_LABS_YEARS_H
#define TESTER_LABS_YEARS_H

#include "tester/cluster/harness/test.h"

/* The years whose tests are known, ascending; 0 ends the list. */
extern const int lab_years[];

/* Split "2025:4B" into year and word. 0: it does not begin with a year and a
 * colon; then *word is all of it. */
int year_of(const char *text, const char **word);

/* Is this the test's name in that year? */
bool year_names(int year, const char *name, const struct lab_test *test);

/* Is the text a year with the name, part or lab ("2025:4") of this test, or
 * with nothing ("2025:") if that year has it? */
bool year_selects(const char *text, const struct lab_test *test);

#endif
