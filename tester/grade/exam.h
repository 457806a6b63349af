/* exam.h - runs the items of a rubric on a candidate, and fills in its sheet.
 * Layer: tester/grade. */
#ifndef TESTER_GRADE_EXAM_H
#define TESTER_GRADE_EXAM_H

#include "tester/grade/candidate.h"
#include "tester/grade/sheet.h"
#include "tester/grade/turns.h"

struct exam {
    struct candidate candidate;
    struct sheet sheet;
    struct budget budget;
    struct turns turns; /* of the marks, during exam_run() */
    /* A report on the same sources by this program, whose runs are not made
     * again; or NULL. */
    const json_t *earlier;
    json_t *situations; /* how many runs have reached each */
    json_t *spent;      /* in a batch, the record of the budget; else NULL */
    /* A mark has its points. False ends the exam. */
    bool (*marked)(struct exam *exam, const struct mark *mark);
    /* It has exceeded its share of the budget, and may run again. May be NULL.
     */
    bool (*set_aside)(struct exam *exam, const struct mark *mark);
    size_t marks_done;
    bool fails_fast; /* a test ends at its first failure, so points are void */
    uint64_t stopped_tests;
    bool has_failure;
};

/* False: it was interrupted, or a line says why it could not go on. */
bool exam_run(struct exam *exam);

#endif
