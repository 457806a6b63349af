/* ending.h - what a suite prints, writes and returns after its runs.
 * Layer: tester/suite, internal to suite.c. Not thread-safe. */
#ifndef TESTER_SUITE_ENDING_H
#define TESTER_SUITE_ENDING_H

#include "tester/suite/suite.h"

/* Print the summary, keep the report, the tape and the last failure, and return
 * the exit status. `stop` says whether a signal has ended the runs. */
int suite_end(struct suite *suite, const volatile sig_atomic_t *stop);

#endif
