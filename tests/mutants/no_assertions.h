/* no_assertions.h - included before each source of a mutant.
 * Layer: tests. A student's code has no assertions, so a kill by one of the
 * reference's would say nothing about the tests. */
#ifndef TESTS_MUTANTS_NO_ASSERTIONS_H
#define TESTS_MUTANTS_NO_ASSERTIONS_H

#include "base/assert.h"

#undef LAB_ASSERT
#define LAB_ASSERT(fact) ((void)0)

#endif
