/* due_tests.h - the tests of a rubric that earn their points at one deadline.
 * Layer: tester/grade. Not thread-safe. The rules: docs/deadlines.md, "The
 * tests of a deadline". */
#ifndef TESTER_GRADE_DUE_TESTS_H
#define TESTER_GRADE_DUE_TESTS_H

#include "tester/run/rubric/rubric.h"
#include "tester/run/setup/options.h"
#include "tester/util/append.h"

/* Names of items, which are borrowed. The owner frees both lists. */
struct due_tests {
    struct word_list own;
    struct word_list earlier; /* a check for races may repeat these, too */
};

/* An item of the part to which this item belongs, so that the results for two
 * items compare as their parts do. `folders` names the parts that are deadlines
 * by themselves. The rubric must have had precedence_mark_basic(). */
const struct item *due_home(const struct rubric *rubric,
                            const struct item *item, struct word_list folders);

/* Keep the deadline's own items, and as prerequisites the gates that they need.
 * Without any item of its own, the first one stays as a prerequisite. */
void due_tests_keep(struct rubric *rubric, const struct due_tests *tests);

/* The same for the parts that --deadline names. It may read the course. False:
 * a line says which word is no part. */
[[nodiscard]] bool due_tests_keep_parts(struct rubric *rubric,
                                        const struct options *options);

#endif
