/* status.h - how far the grading of a submission got: the member "status" of
 * its report, or of its row in a batch.
 * Layer: tester/grade. docs/reports.md. */
#ifndef TESTER_GRADE_STATUS_H
#define TESTER_GRADE_STATUS_H

#include <jansson.h>

enum grade_status {
    GRADE_NO_STATUS, /* of a build: nothing is wrong with it */
    GRADE_GRADED,
    GRADE_UNFINISHED,
    GRADE_DOES_NOT_COMPILE,
    GRADE_DOES_NOT_LOAD,
    GRADE_REFUSED,    /* the upload holds nothing that could be compiled */
    GRADE_NOT_GRADED, /* raftlab or the machine failed */
    GRADE_MISSING,    /* nothing was handed in */
    GRADE_OK,         /* a check without tests found no problem */
    GRADE_INCOMPLETE, /* it found that a service or the Raft is lacking */
    GRADE_UNKNOWN,    /* the report has none of the above */
};

/* The word in reports, which is public. Static text. */
const char *grade_status_word(enum grade_status status);

/* The report may be NULL. Never returns GRADE_NO_STATUS. */
enum grade_status grade_status_of(const json_t *report);

void grade_status_set(json_t *report, enum grade_status status);

#endif
