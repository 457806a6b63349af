/* status.c - the words for the statuses of a grade.
 * Layer: tester/grade. */
#include "tester/grade/status.h"

#include "base/assert.h"
#include "tester/util/text.h"

static const char *const words[] = {
    [GRADE_GRADED] = "graded",
    [GRADE_UNFINISHED] = "unfinished",
    [GRADE_DOES_NOT_COMPILE] = "does not compile",
    [GRADE_DOES_NOT_LOAD] = "does not load",
    [GRADE_REFUSED] = "refused",
    [GRADE_NOT_GRADED] = "not graded",
    [GRADE_MISSING] = "missing",
    [GRADE_OK] = "ok",
    [GRADE_INCOMPLETE] = "incomplete",
    [GRADE_UNKNOWN] = "unknown",
};

const char *grade_status_word(enum grade_status status)
{
    LAB_ASSERT(words[status] != NULL);
    return words[status];
}

enum grade_status grade_status_of(const json_t *report)
{
    enum grade_status status = GRADE_GRADED;
    while (status < GRADE_UNKNOWN &&
           !member_is(report, "status", words[status])) {
        status++;
    }
    return status;
}

void grade_status_set(json_t *report, enum grade_status status)
{
    member_set_text(report, "status", grade_status_word(status));
}
