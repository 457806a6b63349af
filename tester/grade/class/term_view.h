/* term_view.h - the earlier deadlines of a term, as the last one sees them.
 * Layer: tester/grade/class. Not thread-safe; nothing blocks or fails. */
#ifndef TESTER_GRADE_CLASS_TERM_VIEW_H
#define TESTER_GRADE_CLASS_TERM_VIEW_H

#include "tester/run/rubric/rubric.h"

/* One earlier deadline. The sets hold names of the view's items. */
struct term_step {
    size_t number; /* in the term */
    const json_t *deadline;
    bool is_same_lab; /* otherwise only its free days count */
    json_t *graded;   /* the items that it has graded, */
    json_t *due;      /* and those that it was the upload for */
    time_t due_time;  /* see staff_tables_deadline() */
};

/* The steps of other labs come first. There are none unless the last deadline
 * "carries_days". */
struct term_view {
    const struct rubric *rubric;
    struct term_step *steps;
    size_t count;
};

/* The rubric is that of the last deadline. The view borrows both arguments. */
struct term_view term_view_of(const json_t *deadlines,
                              const struct rubric *rubric);
void term_view_free(struct term_view *view);

/* The set of the items that an upload of this step has passed. The caller owns
 * it. */
json_t *term_view_passed(const struct term_step *step, const json_t *upload);

#endif
