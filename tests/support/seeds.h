/* seeds.h - with how many seeds a test of random runs repeats them.
 * Layer: tests. */
#ifndef TESTS_SUPPORT_SEEDS_H
#define TESTS_SUPPORT_SEEDS_H

#include <stdint.h>

/* EFFORT from the environment, or 1. */
uint64_t test_effort(void);

/* TEST_SEEDS from the environment, or else a fifth of the usual number for each
 * unit of effort. A release has an effort of 5. */
uint64_t test_seeds(uint64_t usual);

#endif
