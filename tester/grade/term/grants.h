/* grants.h - gives each person their extensions and free days.
 * Layer: tester/grade/term. Not thread-safe; nothing blocks or fails. */
#ifndef TESTER_GRADE_TERM_GRANTS_H
#define TESTER_GRADE_TERM_GRANTS_H

#include "tester/grade/standing.h"
#include "tester/grade/term/scorebook.h"

/* What a row of the decisions grants to one person. */
struct grant {
    struct person_at who;   /* at the deadline that the row names */
    const struct due *only; /* that the extension is for; NULL: the whole lab */
    struct extension extension;
    int late_days; /* for the whole lab, or NO_LATE_DAYS */
};

/* Those of one lab, in the order of its deadlines. The owner frees `at`. */
struct grants {
    struct grant *at;
    size_t count;
};

/* Enter them into the own standings of a page's people, together with the free
 * days that the earlier pages have left. */
void grants_apply(struct grants grants, const struct scorebook *scorebook,
                  size_t page, const struct roster *roster);

/* Is any of them for the whole lab? */
bool grants_span_deadlines(struct grants grants);

#endif
