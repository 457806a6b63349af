/* new_terms.h - tells the staff when a regrade is not on the terms of the last
 * batch that finished.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. */
#ifndef TESTER_GRADE_CLASS_NEW_TERMS_H
#define TESTER_GRADE_CLASS_NEW_TERMS_H

#include "tester/grade/terms.h"

/* Add remarks (remarks.h) on how these terms differ from those of the batch in
 * the folder, if it has one. Nothing is written, and nothing can fail. */
void new_terms_remark(const struct terms *terms, const char *folder);

/* Has the folder no grades of another lab? If it has, a line says so. */
bool new_terms_keep_lab(const struct terms *terms, const char *folder);

/* Describe what can change a score between a kept rubric and these terms, as in
 * "adds 1 test (A)". The caller frees it. NULL: nothing can. */
char *new_terms_difference(const struct terms *terms, const json_t *kept);

#endif
