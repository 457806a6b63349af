/* batch.h - grades or checks all submissions of a class, for the command
 * "batch" and for each deadline of a term. Layer: tester/grade/class. Not
 * thread-safe. The functions block until all is done, and print what happens;
 * those that return false have printed why. */
#ifndef TESTER_GRADE_CLASS_BATCH_H
#define TESTER_GRADE_CLASS_BATCH_H

#include "tester/grade/class/records.h"
#include "tester/grade/class/regrade.h"
#include "tester/grade/class/results.h"

struct batch {
    /* The caller sets these. The reports go into the terms' --out. */
    struct terms *terms;
    struct records *records;
    const char *out;      /* gets the files for the whole class */
    const char *programs; /* gets the copy of this program: earlier.h */
    enum reruns reruns;
    bool is_preview;        /* nothing is written */
    const json_t *recorded; /* as in struct regrading */

    json_t *class; /* outputs.h, but without "remarks" */
    json_t *rows;  /* its row for the name of each submission */
    size_t graded, rescored, kept, not_graded;
};

/* Grade each submission, and give the class its row. Free the batch in any
 * case. */
[[nodiscard]] bool batch_grade(struct batch *batch);
void batch_free(struct batch *batch);

/* Outside a term, then name the people of each row, add those who need rows of
 * their own, and enter the scores into the grade book and the results. */
void batch_add_people(struct batch *batch, struct results *results);

/* What a row has under "members" for a person (regrade.h); borrowed, or NULL.
 */
json_t *batch_member(const json_t *of_team, size_t person);

/* The report for somebody without an upload, and for an upload whose grader has
 * left none. The caller owns them. */
json_t *batch_absence(bool is_excused);
json_t *batch_failure(void);

/* After that, write feedback.zip and the pages, with the remarks so far. */
[[nodiscard]] bool batch_write_pages(struct batch *batch);

/* Write grades.csv, which shows that the batch has finished. */
[[nodiscard]] bool batch_write_grades(const struct batch *batch);

/* Say how many were graded, and return the exit status. */
int batch_conclude(const struct batch *batch);

/* Only unpack, compile and load each submission. Returns the exit status. */
int batch_check(struct terms *terms, const struct records *records);

/* Are at most half of the submissions meant for another lab than the rubric's?
 * If not, a line says so of the download at this path. */
bool batch_is_of_lab(const struct terms *terms, const struct roster *roster,
                     const char *path);

#endif
