/* appeal.h - repeats the case or the grade that a student disputes.
 * Layer: tester/cli. Not thread-safe; blocks while tests run. */
#ifndef TESTER_CLI_APPEAL_H
#define TESTER_CLI_APPEAL_H

#include "tester/grade/candidate.h"
#include "tester/grade/case_file.h"
#include "tester/grade/class/records.h"
#include "tester/run/intake/packing.h"

struct appeal {
    struct terms terms;
    struct records records;
    const struct student *student;
    json_t *claim;      /* case.json, or the report */
    struct files files; /* of a case; none of a report */
    bool names_sources; /* the command line does */
    char *kept_rubric;  /* the path, if the appeal has chosen one */
};

/* Print one line, whatever the file has put into it; or each line of a text. */
[[gnu::format(printf, 1, 2)]] void appeal_say(const char *format, ...);
void appeal_quote(const char *text);

/* Each of these prints its findings, and returns the exit status. */
int appeal_repeat_case(struct appeal *appeal, struct candidate *candidate);
int appeal_repeat_grading(struct appeal *appeal);

/* For a grade of a term. Its lateness rests on other uploads, and on decisions
 * that may have changed since. So the tests run again, and if they end as in
 * the staff's own copy of the report, that copy has the right points. */
int appeal_repeat_tests(struct appeal *appeal);

#endif
