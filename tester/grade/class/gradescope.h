/* gradescope.h - Gradescope's files about submissions.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. Functions
 * that return false have printed why. */
#ifndef TESTER_GRADE_CLASS_GRADESCOPE_H
#define TESTER_GRADE_CLASS_GRADESCOPE_H

#include "tester/grade/class/roster.h"

#define GRADESCOPE_METADATA "submission_metadata.yml"

/* Add the submitters and times of an export to a sorted roster. */
bool gradescope_read_export(struct roster *roster, const char *path);

/* Put the time and any extension of an autograder's submission_metadata.json
 * into a standing, for one part or for all (""). */
bool gradescope_read_submission(json_t *standing, const char *part,
                                const char *path);

#endif
