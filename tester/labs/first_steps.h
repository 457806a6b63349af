/* first_steps.h - tests for the first steps of "raftlab next".
 * Layer: tester/labs. */
#ifndef TESTER_LABS_FIRST_STEPS_H
#define TESTER_LABS_FIRST_STEPS_H

#include "tester/cluster/harness/test.h"

/* Static. The last one has no name. */
extern const struct lab_test first_steps[];

#endif
