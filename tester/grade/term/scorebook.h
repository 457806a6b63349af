/* scorebook.h - the tallies of all deadlines of a term, joined by person.
 * Layer: tester/grade/term. Not thread-safe; nothing blocks or prints.
 *
 * Only free days pass from one page to the next. Sums are derived from the
 * scores, and change none of them. The rules: docs/deadlines.md. */
#ifndef TESTER_GRADE_TERM_SCOREBOOK_H
#define TESTER_GRADE_TERM_SCOREBOOK_H

#include "tester/grade/class/people.h"
#include "tester/grade/term/tally.h"
#include "tester/grade/term/term.h"

struct page {
    const struct due *due;
    struct tally tally;
};

/* The `deadline` of a struct person_at is the number of a page. */
struct scorebook {
    const struct term *term;
    struct page *pages; /* for each graded deadline, in the term's order */
    size_t count;
    json_t *classes;
    struct people *people;
};

/* Make the pages, with the tallies that a step has handed over so far (term.h).
 * The others are empty. The scorebook borrows the term. */
struct scorebook scorebook_open(const struct term *term, const char *step);
void scorebook_free(struct scorebook *scorebook);

/* Join the people, once and before the functions below. A page without a tally
 * takes its class from the list `all`, which may be NULL if there is none. */
void scorebook_join(struct scorebook *scorebook, const json_t *all);

/* A person's result on any page, borrowed; NULL if it has none for them. */
struct result *scorebook_result(const struct scorebook *scorebook,
                                struct person_at who, size_t page);

/* Do the free days that are left on one page pass to that later one? */
bool scorebook_carries(const struct scorebook *scorebook, size_t from,
                       size_t to);

/* The free days with which a person comes to their page, or NO_LATE_DAYS.
 * `granted` replaces those of the whole lab, unless it is that value. */
int scorebook_days(const struct scorebook *scorebook, struct person_at who,
                   int granted);

/* The last converted page of this one's lab up to it, or SIZE_MAX. */
size_t scorebook_last_converted(const struct scorebook *scorebook, size_t page);

/* The sum of the maxima of a lab, up to a page. */
double scorebook_maximum(const struct scorebook *scorebook, size_t page);

/* Likewise of a person's scores, or NO_POINTS if there are none. */
double scorebook_scores(const struct scorebook *scorebook,
                        struct person_at who);

/* Set `sum` and `gap` of a result that has all its other members. */
void scorebook_add_up(const struct scorebook *scorebook, struct person_at who);

#endif
