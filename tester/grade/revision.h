/* revision.h - carries the staff's edits of a course into a kept rubric.
 * Layer: tester/grade. Not thread-safe; blocks on the disk, and cannot fail.
 *
 * An upgrade changes the built-in rubrics, and must not change finished grades.
 * But the staff must still be able to repair those. So this program expands the
 * lab's old definition and its present one, and only what differs between the
 * two reaches the kept rubric, as in a three-way merge. */
#ifndef TESTER_GRADE_REVISION_H
#define TESTER_GRADE_REVISION_H

#include "tester/run/rubric/course.h"
#include "tester/run/setup/options.h"

/* All that the course says about a lab's rubric. The caller owns it. */
json_t *revision_definition(const struct course *course, const char *lab);

/* Change an expanded rubric that was kept under options->term.definition. `now`
 * is the lab's whole rubric in options->grade.course. Edits that would need new
 * runs are left out, such as a new test or another number of seeds. */
void revision_apply(json_t *kept, const struct options *options,
                    const struct rubric *now);

#endif
