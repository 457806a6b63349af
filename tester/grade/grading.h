/* grading.h - grades one submission, from its path to its files.
 * Layer: tester/grade. */
#ifndef TESTER_GRADE_GRADING_H
#define TESTER_GRADE_GRADING_H

#include "tester/grade/terms.h"

/* In a batch, the file beside a report that has its budget's record (budget.h).
 * The report itself must not depend on the machine. */
#define GRADING_SPENT "spent.json"

/* An earlier grade of the same sources. */
struct earlier_grade {
    const json_t *report, *spent;
    const char *folder;
    bool is_final; /* no test runs; otherwise this program must have made it */
    bool has_run;  /* grading_run() sets it if these runs did not suffice */
};

/* Grade --impl, print the sheet, and write --report and --out, where
 * report.json appears last. standing (standing.h) and earlier may be NULL; the
 * runs of an earlier grade are not made again. The caller has checked that the
 * grade may replace its files in --out (grade_folder.h).
 *
 * Returns the report, which the caller owns; that of a refused submission has
 * no score. NULL: grading failed, and a line says why. */
json_t *grading_run(struct terms *terms, const json_t *standing,
                    struct earlier_grade *earlier);

/* The "standing_hash" of a report; it borrows nothing. */
struct digest grading_standing_hash(const json_t *standing);

/* Was each run made, and did it pass if it was applicable? */
bool grading_runs_passed(const json_t *report);

/* The exit status for that result. */
int grading_status(const json_t *report);

#endif
