/* owners.h - at which deadline of a term each test earns its points.
 * Layer: tester/grade/term. Not thread-safe; nothing blocks. The rules:
 * docs/deadlines.md, "The tests of a deadline".
 *
 * A graded deadline keeps its tests by name. So neither an upgrade nor an edit
 * of the rubric lets a test earn points twice. */
#ifndef TESTER_GRADE_TERM_OWNERS_H
#define TESTER_GRADE_TERM_OWNERS_H

#include "tester/grade/due_tests.h"
#include "tester/grade/term/term.h"

/* The deadline that a part joins: itself or a later one of its lab. NULL: that
 * has no uploads yet. */
const struct due *owner_of_part(const struct term *term,
                                const struct due *part);

/* Fill empty lists, which borrow from the term and the lab's whole rubric.
 * False: a line says that this new deadline would take tests from a graded one.
 */
[[nodiscard]] bool owners_list(const struct term *term, const struct due *due,
                               const struct rubric *lab,
                               struct due_tests *tests);

/* Once a lab's last listed part has a deadline, remark on the parts that still
 * have none. */
void owners_remark_on_rest(const struct term *term, const struct due *due,
                           const struct rubric *lab);

#endif
