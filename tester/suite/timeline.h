/* timeline.h - the faults, leaders and commits of one run, on one screen.
 * Layer: tester/suite. Not thread-safe; blocks until a second run has ended. */
#ifndef TESTER_SUITE_TIMELINE_H
#define TESTER_SUITE_TIMELINE_H

#include "tester/suite/suite.h"

/* Repeat the only run of a timed scenario, and print what its tape shows. If it
 * cannot be repeated exactly, print one line that says so. */
void timeline_print(const struct suite *suite, const struct tally *result);

#endif
