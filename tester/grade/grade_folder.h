/* grade_folder.h - the files of one grade in the folder of --out.
 * Layer: tester/grade. docs/reports.md. Not thread-safe; blocks on the disk.
 * Functions that return false have printed why.
 *
 * The folder may also hold the user's files. Those of a grade are known by
 * their content, so the folder of any release can be used again. */
#ifndef TESTER_GRADE_GRADE_FOLDER_H
#define TESTER_GRADE_GRADE_FOLDER_H

#include "tester/run/rubric/rubric.h"

#define GRADE_REPORT        "report.json"
#define GRADE_GRADESCOPE    "results.json"
#define GRADE_CLASSROOM     "student/result.json"
#define GRADE_FEEDBACK      "student/feedback.txt"
#define GRADE_JUNIT         "student/junit.xml"
#define GRADE_TAP           "student/results.tap"
#define GRADE_FEEDBACK_JSON "student/report.json"

/* Would a grade by this rubric replace only the files of earlier grades? The
 * folder need not exist. A batch has its own check: class/out_folder.h. */
bool grade_folder_is_usable(const char *out, const struct rubric *rubric);

/* Remove the report and the cases of an earlier grade, so that they cannot pass
 * for part of the next one. */
void grade_folder_clear(const char *out);

/* Remove the files with the points so far, which a platform would publish as
 * the grade. */
void grade_folder_withdraw(const char *out);

#endif
