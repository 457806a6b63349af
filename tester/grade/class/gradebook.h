/* gradebook.h - fills in the grade book that a platform has exported.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. Functions
 * that return false have printed why. */
#ifndef TESTER_GRADE_CLASS_GRADEBOOK_H
#define TESTER_GRADE_CLASS_GRADEBOOK_H

#include "tester/grade/class/roster.h"
#include "tester/grade/class/table.h"

struct gradebook {
    struct table table; /* its path is NULL if there is no grade book */
    size_t column;      /* for the scores */
    double maximum;     /* of that column; 0: unknown */
    bool has_decimal_comma;
    size_t replaced; /* scores that were there before, and differ */
    char *excused;   /* the people whose cells stay as they are; or NULL */
};

/* column: the heading that the user named, or NULL. title: the rubric's. Free
 * the table and `excused` in any case. */
bool gradebook_read(struct gradebook *book, const char *path,
                    const char *column, const char *title);

/* Does the book excuse this person? If so, it adds them to `excused`. */
bool gradebook_note_excuse(struct gradebook *book, const struct person *person);

/* Enter a score, scaled to the column's maximum, in the row of a person. */
void gradebook_enter(struct gradebook *book, const struct person *person,
                     double score, double max_score);

bool gradebook_write(struct gradebook *book, const char *folder,
                     const char *name);

#endif
