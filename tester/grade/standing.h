/* standing.h - what the staff know about one submission apart from its code:
 * when it came, its extensions, and corrections to its score.
 * Layer: tester/grade. Nothing blocks. The rules: docs/deadlines.md. */
#ifndef TESTER_GRADE_STANDING_H
#define TESTER_GRADE_STANDING_H

#include "tester/run/rubric/rubric.h"

/* In place of a time: the platform only says that it was not late. */
enum { STANDING_ON_TIME = 1 };

/* In place of a number of free late days: the course grants none. */
enum { NO_LATE_DAYS = -1 };

/* A standing is a JSON object, so that it can be hashed. All of its members are
 * optional, and NULL is an empty one.
 *
 *     student      the name of the submission in a batch
 *     submitted    for each part, a time in seconds; the key "" means all parts
 *     until        likewise, a later deadline
 *     extension    likewise, seconds to add to the deadline
 *     extra_days   likewise, but each 86,400 of them are a calendar day
 *     zone         in which days are counted; without it, a day has 24 hours
 *     deadline     the one that this upload is for; else the rubric's last
 *     late_days    the free late days that it has, in place of the rubric's
 *     corrections  a list; each has a "reason", and "points", "score" or
 *                  "accept". It may have a "part". Its set of "tests" says what
 *                  a score replaces; without one, that is the part and what is
 *                  due with it, as before 0.10
 *     members_differ  it is a team's, and each member has another
 *     difference   what the person's sum has from term/conversion.h
 */

/* What makes a grade provisional until the staff accept it. */
enum acceptance {
    ACCEPT_INAPPLICABLE,
    ACCEPT_BUDGET,
    ACCEPT_RACES,
    ACCEPT_TEST_FAULT,
    ACCEPT_UNDECIDED
};
extern const char *const acceptance_words[]; /* ends with NULL */

/* Also takes a report, which lists the same corrections. */
bool standing_accepts(const json_t *standing, enum acceptance what);

/* Does this report list it under "provisional"? */
bool standing_is_awaited(const json_t *report, enum acceptance what);

/* The number for exactly this part; 0 if there is none. */
time_t standing_get(const json_t *standing, const char *member,
                    const char *part);
void standing_set(json_t *standing, const char *member, const char *part,
                  time_t value);

/* What the staff have granted for all parts; 0: nothing. */
struct extension {
    time_t until, extra_days; /* as those members */
};
struct extension standing_extension(const json_t *standing);

/* Of each kind, the longer extension counts. */
void standing_extend(json_t *standing, struct extension extension);

/* An item of the part that this one needs, if both are due together; or NULL.
 * The times and extensions of that part then apply to this item, too. */
const struct item *standing_due_with(const struct rubric *rubric,
                                     const struct item *item);

/* The free days that the upload may spend, or NO_LATE_DAYS. */
int standing_late_days(const json_t *standing, const struct rubric *rubric);

/* The set of the items that are in a part or need it. The caller owns it. */
json_t *standing_tests_of_part(const struct rubric *rubric, const char *part);

/* Is this correction of a part about that item? */
bool standing_covers(const struct rubric *rubric, const json_t *correction,
                     const struct item *item);

/* Does the "score" of a correction for a part replace this item's points? */
bool standing_settles(const json_t *standing, const struct rubric *rubric,
                      const struct item *item);

/* The "score" of a correction without a part, borrowed; NULL if there is none.
 */
const json_t *standing_total_score(const json_t *standing);

/* Apply the corrections to the "score" of a report, and list them in it.
 * of_unsettled is the score of the items that standing_settles() leaves. */
void standing_correct_with(const json_t *standing, json_t *report,
                           double of_unsettled);

/* The same if no test has run, or if no correction names a part. */
void standing_correct(const json_t *standing, json_t *report);

#endif
