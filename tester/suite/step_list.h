/* step_list.h - the steps of a scenario, above the result of its runs.
 * Layer: tester/suite. Not thread-safe; prints to standard output. */
#ifndef TESTER_SUITE_STEP_LIST_H
#define TESTER_SUITE_STEP_LIST_H

#include "tester/suite/suite.h"

/* Print the title and all steps of the suite's only test. */
void step_list_print(const struct suite *suite);

/* Print the last steps of its first failing run, in at most half of a screen.
 * Returns the rows that this took on the terminal. */
size_t step_list_print_end(const struct tally *result);

#endif
