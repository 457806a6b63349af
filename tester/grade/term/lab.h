/* lab.h - grades the deadlines of one lab.
 * Layer: tester/grade/term. Not thread-safe; it blocks until all is done, and
 * prints what happens. It needs the program of the lab.
 *
 * Every score is derived anew from the record and the decisions. Only runs and
 * summaries are reused (class/regrade.h), so no result can be stale. */
#ifndef TESTER_GRADE_TERM_LAB_H
#define TESTER_GRADE_TERM_LAB_H

#include "tester/grade/term/term.h"

/* Call it after the intake of all labs, and after this function for the earlier
 * ones. Each deadline hands over its results (announce.h). Their "not_graded"
 * counts the uploads without a score. While the term is converting, they hand
 * over only their tallies (conversion.h). False: a line says what is wrong. */
[[nodiscard]] bool lab_grade(const struct term *term, const char *name);

#endif
