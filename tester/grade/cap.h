/* cap.h - why the safety cap applies to a submission.
 * Layer: tester/grade. Nothing blocks. The rules: docs/grading.md, "The safety
 * cap". */
#ifndef TESTER_GRADE_CAP_H
#define TESTER_GRADE_CAP_H

#include "tester/cluster/harness/verdict.h"
#include "tester/grade/sheet.h"

/* If several hold, the report names the last. */
enum cap_reason {
    CAP_NONE,
    CAP_INAPPLICABLE,
    CAP_BUDGET,
    CAP_UNDECIDED,
    CAP_UNFINISHED,
    CAP_CRASH,
    CAP_UNSAFE
};

struct cap_words {
    const char *word; /* in a report; a row has its failure under this name */
    const char *student; /* continues with "caps the score at 90 %" */
    const char *staff;   /* follows the name of the test */
};
extern const struct cap_words cap_words[];

/* A worker's result and a row of a report have both counts, even if they are 0.
 * Reading fails if one is missing, which must never pass for 0. */
void capping_write(struct capping_runs capping, json_t *row);
[[nodiscard]] bool capping_read(struct capping_runs *capping,
                                const json_t *row);

enum cap_reason cap_reason_of(const struct sheet *sheet,
                              const struct mark *mark);

/* The words for the "safety_cap" of a report. */
const struct cap_words *cap_words_of(const json_t *cap);

/* Why a run that has ended like this counts toward the cap, if it does.
 * tests_kill: its test demands an orderly end. */
enum cap_reason cap_of_run(enum verdict_kind kind, const char *rule,
                           bool tests_kill);

#endif
