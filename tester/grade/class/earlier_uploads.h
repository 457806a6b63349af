/* earlier_uploads.h - derives from the deadlines of a term what a person has
 * handed in before, and how many free days other labs have left them.
 * Layer: tester/grade/class. Not thread-safe; nothing blocks or fails. */
#ifndef TESTER_GRADE_CLASS_EARLIER_UPLOADS_H
#define TESTER_GRADE_CLASS_EARLIER_UPLOADS_H

#include "tester/grade/class/people.h"
#include "tester/grade/class/term_view.h"

/* All is about the last deadline of the record, and its people are given by
 * their place in it. */
struct earlier_uploads {
    const json_t *deadlines;
    size_t now;
    struct people *people;
    struct term_view view;
    json_t **members; /* by deadline, once they are needed: for each person,
                         those of their submission */
    json_t *passed;   /* sets that uploads share */
};

/* The record and the rubric are borrowed. */
struct earlier_uploads earlier_uploads_of(const json_t *deadlines,
                                          const struct rubric *rubric);
void earlier_uploads_free(struct earlier_uploads *past);

/* A person's entry at an earlier step, borrowed; NULL if there is none. */
const json_t *earlier_uploads_entry(const struct earlier_uploads *past,
                                    size_t person,
                                    const struct term_step *step);

/* The member "uploads" of a standing (standing.h) for this person alone, and
 * for all people of their submission. Of several people, the latest time
 * counts, and otherwise the best. The caller owns each result. */
json_t *earlier_own_uploads(struct earlier_uploads *past, size_t person);
json_t *earlier_team_uploads(struct earlier_uploads *past, size_t person);

/* The member "teams" that goes with the former. It leaves out teams that change
 * nothing for the person. The caller owns it. */
json_t *earlier_teams(struct earlier_uploads *past, size_t person);

/* The places of all people of the person's submission, in order; borrowed. */
const json_t *earlier_members(struct earlier_uploads *past, size_t person);

#endif
