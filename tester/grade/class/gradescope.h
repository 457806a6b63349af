/* gradescope.h - Gradescope's files about submissions.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. Functions
 * that return false have printed why. */
#ifndef TESTER_GRADE_CLASS_GRADESCOPE_H
#define TESTER_GRADE_CLASS_GRADESCOPE_H

#include "tester/grade/class/staff_tables.h"

#define GRADESCOPE_METADATA "submission_metadata.yml"

/* Add the submitters and times of an export to a sorted roster. A standing gets
 * the extension that raftlab's autograder has applied, but in a form that
 * counts only after gradescope_grant_extensions(). */
[[nodiscard]] bool gradescope_read_export(struct roster *roster,
                                          const char *path);

/* Give those extensions to the parts that are due at the tables' deadline. */
void gradescope_grant_extensions(const struct staff_tables *tables);

/* Once the standings are complete, remark on the work of an export that is late
 * for that deadline, since the export may lack its extension. */
void gradescope_remark_on_late_work(const struct staff_tables *tables);

/* Put the time and any extension of an autograder's submission_metadata.json
 * into a standing, for one part or for all (""). */
[[nodiscard]] bool gradescope_read_submission(json_t *standing,
                                              const char *part,
                                              const char *path);

#endif
