/* new_terms.h - tells the staff when a regrade is not on the terms of the last
 * batch that finished.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. */
#ifndef TESTER_GRADE_CLASS_NEW_TERMS_H
#define TESTER_GRADE_CLASS_NEW_TERMS_H

#include "tester/grade/terms.h"

/* Add remarks (remarks.h) on how these terms differ from those of the batch in
 * the folder, if it has one. Nothing is written, and nothing can fail. */
void new_terms_remark(const struct terms *terms, const char *folder);

#endif
