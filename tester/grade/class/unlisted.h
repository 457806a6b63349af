/* unlisted.h - finds the people whom the lists of a class lack.
 * Layer: tester/grade/class. For the main thread only. Each function adds its
 * findings as remarks (remarks.h), and keeps nothing of the roster. */
#ifndef TESTER_GRADE_CLASS_UNLISTED_H
#define TESTER_GRADE_CLASS_UNLISTED_H

#include "tester/grade/class/roster.h"

/* Find the submissions and members that fit nobody on any list. False: no
 * submission fits anybody, and one line was printed. */
[[nodiscard]] bool unlisted_check(const struct roster *roster);

/* Find those whom a list of teams names, but the grade book does not. */
void unlisted_check_book(const struct roster *roster);

#endif
