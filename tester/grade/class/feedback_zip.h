/* feedback_zip.h - the feedback for a class, in one file for upload.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. */
#ifndef TESTER_GRADE_CLASS_FEEDBACK_ZIP_H
#define TESTER_GRADE_CLASS_FEEDBACK_ZIP_H

#include "tester/grade/class/roster.h"

/* In OUT, it has the folder that a person's `feedback` names. */
#define OUT_PEOPLE "people"

/* Write OUT/feedback.zip from that and OUT/reports, with the names by which the
 * roster's platform finds each student. False: a line says why that failed. */
[[nodiscard]] bool feedback_zip_write(const struct roster *roster,
                                      const char *out);

#endif
