/* term_view.h - the earlier deadlines of a term, as one deadline sees them.
 * Layer: tester/grade/class. Not thread-safe; nothing blocks or fails. */
#ifndef TESTER_GRADE_CLASS_TERM_VIEW_H
#define TESTER_GRADE_CLASS_TERM_VIEW_H

#include "tester/run/rubric/rubric.h"

/* One earlier deadline. The sets hold names of the view's items. */
struct term_step {
    size_t number; /* in the record */
    const json_t *deadline;
    bool is_same_lab;
    bool is_days_only; /* only --extensions leads to it */
    bool is_whole;     /* --previous has named it, */
    json_t *parts;     /* or --submitted has, for this set of parts */
    bool is_latest;    /* no other deadline of the lab follows it */
    json_t *graded;    /* the items that it has graded, */
    json_t *due;       /* and those that it was the upload for */
    time_t due_time;   /* see staff_tables_deadline() */
};

struct term_view {
    const struct rubric *rubric;
    struct rubric of_schedule;
    time_t due_time; /* of the deadline itself */
    struct term_step *steps;
    size_t count;
};

/* View the term from one of its deadlines. Without a rubric, one is made from
 * the deadline's schedule, which is enough to count its free days. The view
 * borrows both arguments. */
struct term_view *term_view_of(const json_t *deadlines, size_t number,
                               const struct rubric *rubric);
void term_view_free(struct term_view *view);

/* The set of the items that an upload of this step has passed. The caller owns
 * it. */
json_t *term_view_passed(const struct term_view *view,
                         const struct term_step *step, const json_t *upload);

#endif
