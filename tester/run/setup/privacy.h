/* privacy.h - keeps the record of a run as private as its scenario or test.
 * Layer: tester/run/setup. For the main thread; reads the disk.
 *
 * A tape shows every step of a hidden test, and so do the traces, pictures and
 * shrunk scenarios that are made of it. A command that writes any of these
 * calls one of these functions first. If its source is closed to other
 * accounts, so is every file that the command writes from then on. */
#ifndef TESTER_RUN_SETUP_PRIVACY_H
#define TESTER_RUN_SETUP_PRIVACY_H

#include "tester/cluster/harness/test.h"

void privacy_follow_file(const char *path);

/* The sources of a test are its tape, its scenario, and a course's C file. */
void privacy_follow_test(const struct lab_test *test);

#endif
