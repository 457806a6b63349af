/* no_assertions.h - included before each source of a mutant.
 * Layer: tools. A student's code has no assertions, so a kill by one of the
 * reference's would say nothing about the tests. */
#ifndef TOOLS_MUTANTS_NO_ASSERTIONS_H
#define TOOLS_MUTANTS_NO_ASSERTIONS_H

#include "base/assert.h"

#undef LAB_ASSERT
#define LAB_ASSERT(fact) ((void)0)

#endif
