/* kept_rubric.h - grades again with a rubric that a batch has kept.
 * Layer: tester/grade. Not thread-safe; blocks on the disk. Functions that
 * return false have printed why.
 *
 * OUT/rubrics/HASH.json names each test with its points and seeds, so an
 * upgrade adds nothing to it. It holds neither the secret nor the lab, which
 * come from the course or rubric that it was made from. */
#ifndef TESTER_GRADE_KEPT_RUBRIC_H
#define TESTER_GRADE_KEPT_RUBRIC_H

#include "tester/run/rubric/course.h"
#include "tester/run/setup/options.h"

/* Does the path lie in the folder where the batch in `out` keeps rubrics? */
bool kept_rubric_is_in(const char *out, const char *path);

/* The path for a "rubric_hash", which may come from a student. The caller frees
 * it. NULL: the batch in `out` has no such file. */
char *kept_rubric_path(const char *out, const char *hash);

/* Is the file at this path named after that hash? */
bool kept_rubric_is_named(const char *path, const char *hash);

/* Where the kept rubric at a path has its copy of a scenario. The caller frees
 * it. Batches before 0.10 made no such copies. */
char *kept_rubric_scenario(const char *rubric, const char *scenario);

/* Fill an empty rubric from options->grade.kept_rubric. The other options name
 * its origin, as for selection_rubric(). Free the rubric in any case. */
[[nodiscard]] bool kept_rubric_read(const struct options *options,
                                    struct rubric *rubric);

/* A file that is named after a hash must give terms with that hash. A copy
 * under another name may give any. */
[[nodiscard]] bool kept_rubric_check(const char *path,
                                     const char *hash_of_terms);

/* The one lab of the course that the content of such a file fits, borrowed from
 * the course. NULL: none does, or several; nothing is printed. */
const char *kept_rubric_lab(const struct course *course, const json_t *kept);

#endif
