/* identity.h - finds the people whom a term cannot recognize for certain.
 * Layer: tester/grade/term. Not thread-safe; prints remarks. The rules:
 * docs/deadlines.md, "Who is who". */
#ifndef TESTER_GRADE_TERM_IDENTITY_H
#define TESTER_GRADE_TERM_IDENTITY_H

#include "tester/grade/term/scorebook.h"

/* Remark on how the class of a page differs from that of the page before. */
void identity_review_class(const struct scorebook *scorebook, size_t page);

/* Remark on a person who is in doubt, and set `is_unclear` of their result.
 * `is_at_stake`: their score on this page depends on the earlier ones. False: a
 * line says that this score, or a sum in the grade book, would be a guess. */
[[nodiscard]] bool identity_check(const struct scorebook *scorebook,
                                  struct person_at who, bool is_at_stake);

#endif
