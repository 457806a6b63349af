/* earlier.h - what a batch folder keeps, so that a published grade survives a
 * regrade or an upgrade.
 * Layer: tester/grade. Functions block on the disk, are not thread-safe, and
 * print why if they return false. */
#ifndef TESTER_GRADE_EARLIER_H
#define TESTER_GRADE_EARLIER_H

#include "tester/grade/terms.h"

/* Move OUT/reports/NAME to the first free OUT/earlier/NAME/NUMBER. Returns that
 * path for the caller to free, or NULL. */
char *earlier_keep_report(const char *out, const char *name);

/* The newest report on a submission that fits, whether it is the present one or
 * was replaced or set aside, unless its inventory disowns it. The caller owns
 * it, and frees *folder unless that argument is NULL. NULL: there is none;
 * nothing is printed. */
json_t *earlier_find_report(const char *out, const char *name,
                            bool (*fits)(const json_t *report,
                                         const void *wanted),
                            const void *wanted, char **folder);

/* Any present or earlier report with tests that has this "rubric_hash", in the
 * same way. */
json_t *earlier_report_with_hash(const char *out, const char *hash);

/* Write OUT/name, which is the copy of a table that the staff gave. Unless that
 * only adds rows, first keep the old content as the first free
 * OUT/earlier/STEM-NUMBER.csv, and say so. */
[[nodiscard]] bool earlier_replace_copy(const char *out, const char *name,
                                        const char *stem, struct bytes next);

/* Move OUT/reports/NAME to OUT/removed/NAME, or back if it is there. */
[[nodiscard]] bool earlier_set_aside(const char *out, const char *name);
[[nodiscard]] bool earlier_bring_back(const char *out, const char *name);

/* Write the expanded rubric to OUT/rubrics/HASH.json, with copies of its
 * scenarios. Copy this program with its headers and its reference Raft to
 * programs/BUILD/ in the second folder. */
[[nodiscard]] bool earlier_keep_terms(const struct terms *terms,
                                      const char *programs);

/* That folder, the path of that rubric, and its content. The caller owns them.
 */
char *earlier_program_folder(const struct terms *terms, const char *programs);
char *earlier_rubric_path(const struct terms *terms);
json_t *earlier_rubric(const struct terms *terms);

/* A list of all files in OUT/rubrics, which the caller owns. It prints nothing.
 */
json_t *earlier_rubrics(const char *out);

#endif
