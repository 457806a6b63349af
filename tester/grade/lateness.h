/* lateness.h - how late each item of a rubric is in one upload.
 * Layer: tester/grade. Not thread-safe; nothing blocks or fails. The rules:
 * docs/deadlines.md.
 *
 * Free days are spent in the order of the deadlines, whatever the upload
 * passes. So no result changes the price of another test. */
#ifndef TESTER_GRADE_LATENESS_H
#define TESTER_GRADE_LATENESS_H

#include "tester/grade/standing.h"

struct lateness {
    time_t submitted;      /* 0: unknown */
    time_t deadline;       /* after any extension; 0: none */
    int days;              /* begun since then, after the grace period */
    int free_days;         /* those of them that cost nothing */
    bool lacks_own_upload; /* so the one for a later deadline stands in */
};

/* Fill in one for each item, and return the number of free days left. */
int lateness_of_items(const json_t *standing, const struct rubric *rubric,
                      struct lateness *of_items);

/* The free days that the upload leaves, or NO_LATE_DAYS. */
int lateness_days_left(const json_t *standing, const struct rubric *rubric);

/* Is the upload late for any item on which lateness costs points? */
bool lateness_is_late(const json_t *standing, const struct rubric *rubric);

/* The fraction of the item's points that lateness takes. */
double lateness_loss(const struct lateness *late, const struct item *item);

#endif
