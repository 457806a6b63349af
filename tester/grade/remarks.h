/* remarks.h - what the staff should know about a batch besides its scores.
 * Layer: tester/grade. The process has one list, so this is not thread-safe.
 * Adding a remark prints it, which may block; nothing else can fail.
 *
 * The terminal, index.html and grades.csv all show this list, so none of them
 * can lack what another one says. docs/reports.md describes the codes. */
#ifndef TESTER_GRADE_REMARKS_H
#define TESTER_GRADE_REMARKS_H

#include <jansson.h>

enum remark_kind {
    /* About the input, before any test runs. */
    REMARK_INPUT,
    REMARK_NO_TIMES,
    REMARK_NO_TIME,
    REMARK_DOUBTFUL_TIME,
    REMARK_NOT_LISTED,
    REMARK_NOT_CARRIED,
    REMARK_UNCLEAR_PERSON,

    /* About one grade. */
    REMARK_NO_SCORE,
    REMARK_NOT_RUN,
    REMARK_INCONCLUSIVE,
    REMARK_OTHER_VERSION,
    REMARK_OTHER_LAB,
    REMARK_OTHER_COMPILER,
    REMARK_NO_CAGE,
    REMARK_ABOVE_MAXIMUM,
    REMARK_OWN_SCORE,
    REMARK_NO_SUM,
    REMARK_FAULTY_TEST,

    /* About the difference from the last batch that finished. */
    REMARK_NEWER_TESTS,
    REMARK_UNPROTECTED,
    REMARK_OTHER_BUILD,
    REMARK_CHANGED,
    REMARK_REMOVED,

    REMARK_NOTE,
    REMARK_KINDS
};

/* The values of "topic". Only the first has remarks for grades.csv, which must
 * not depend on the batches that came before. */
#define TOPIC_CHECK  "check"
#define TOPIC_CHANGE "change"
#define TOPIC_NOTE   "note"

/* Add a remark about one submission, or with NULL about none in particular.
 * remarks.c says for each kind whether the name is printed before the text. */
[[gnu::format(printf, 3, 4)]] void
remark(enum remark_kind kind, const char *submission, const char *format, ...);

/* The same for a list of names, which is borrowed. */
[[gnu::format(printf, 3, 4)]] void remark_on_several(enum remark_kind kind,
                                                     const json_t *submissions,
                                                     const char *format, ...);

/* Begin a new list, whose remarks are not printed as they are added. */
void remarks_hold(void);

/* Print those of them that an earlier list, which may be NULL, lacks, and all
 * that are about a submission without a score. Returns the number of the others
 * that the staff should check. */
size_t remarks_print_news(const json_t *earlier);

/* The remarks so far, borrowed. Each has a "code", a "topic", a "text" of one
 * clean line, and the list of the "submissions" that it is about. */
json_t *remarks_all(void);

#endif
