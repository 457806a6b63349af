/* gradebook.h - reads the grade book that a platform has exported, and
 * collects the scores for it. gradebook_file.h writes them.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. Functions
 * that return false have printed why. */
#ifndef TESTER_GRADE_CLASS_GRADEBOOK_H
#define TESTER_GRADE_CLASS_GRADEBOOK_H

#include "tester/grade/class/roster.h"
#include "tester/grade/class/table.h"
#include "tester/run/setup/options.h"

struct gradebook {
    struct table table;      /* its path is NULL if there is no grade book */
    size_t column;           /* for the scores */
    bool is_chosen_by_title; /* its heading has the name of the deadline */
    double maximum;          /* of that column; 0: unknown */
    double max_score;        /* of what is entered; the caller sets it */
    bool has_sums;           /* those of a lab so far; likewise */
    bool has_decimal_comma;
    char **scores;   /* for each row, the text of its new score, or NULL */
    size_t replaced; /* scores that were there before, and differ */
    char *excused;   /* the people whose cells stay as they are; or NULL */
};

/* Read --gradebook, and find --column. Without that, a term takes the
 * assignment that has the deadline's name as a word, and a batch the one with
 * the rubric's title. Free the book in any case. */
[[nodiscard]] bool gradebook_read(struct gradebook *book,
                                  const struct options *options,
                                  const char *title);
void gradebook_free(struct gradebook *book);

/* That of the column for the scores; the caller frees it. */
char *gradebook_heading(const struct gradebook *book);

/* False: one of these people has a score in that column, and a line asks the
 * staff to name the right one. */
[[nodiscard]] bool gradebook_check_empty(const struct gradebook *book,
                                         const struct roster *roster,
                                         const struct options *options);

/* Does the book excuse this person? If so, the second function adds them to
 * `excused`. */
bool gradebook_excuses(const struct gradebook *book,
                       const struct person *person);
bool gradebook_note_excuse(struct gradebook *book, const struct person *person);

/* Enter a score, scaled to the column's maximum, in the row of a person. */
void gradebook_enter(struct gradebook *book, const struct person *person,
                     double score);

#endif
