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
    bool is_preview; /* nothing is written */

    json_t *class; /* outputs.h, but without "remarks" */
    struct results results;
    size_t graded, rescored, kept, not_graded;
};

/* Grade each submission, and enter the scores into the class, the grade book
 * and the records' deadline. It takes over the last results (results.h). Free
 * the batch in any case. */
bool batch_grade(struct batch *batch, json_t *last_results);
void batch_free(struct batch *batch);

/* After that, write feedback.zip and the pages, with the remarks so far. */
bool batch_write_pages(struct batch *batch);

/* Write grades.csv, which shows that the batch has finished. */
bool batch_write_grades(const struct batch *batch);

/* Say how many were graded, and return the exit status. */
int batch_conclude(const struct batch *batch);

/* Only unpack, compile and load each submission. Returns the exit status. */
int batch_check(struct terms *terms, const struct records *records);

/* Are at most half of the submissions meant for another lab than the rubric's?
 * If not, a line says so of the download at this path. */
bool batch_is_of_lab(const struct terms *terms, const struct roster *roster,
                     const char *path);

#endif
