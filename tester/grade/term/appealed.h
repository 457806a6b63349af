/* appealed.h - finds the staff's own copy of a grade that a student disputes.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. A claim is a
 * report, or the facts of a case, and has been in the student's hands. */
#ifndef TESTER_GRADE_TERM_APPEALED_H
#define TESTER_GRADE_TERM_APPEALED_H

#include <jansson.h>

#include "tester/run/setup/options.h"

/* The report in a folder of reports that has the claim's student, sources and
 * rubric, and if possible its score. The caller owns it, and frees *folder.
 * NULL: there is none; nothing is printed. */
json_t *appealed_report(const char *out, const json_t *claim, char **folder);

/* The course to which a folder in grades/ belongs, for the caller to free.
 * NULL: it is no such folder. */
char *appealed_course(const char *folder);

/* If a deadline of options->grade.course has made the claim, give the options
 * its lab, rubric, seeds and folder (grade.batch), and the sources if the
 * record has them. They borrow static memory. False: a line says what is wrong.
 */
[[nodiscard]] bool appealed_recall(const json_t *claim,
                                   struct options *options);

#endif
