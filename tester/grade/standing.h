/* standing.h - what the staff know about one submission apart from its code:
 * when it came, its extensions, and corrections to its score.
 * Layer: tester/grade. Nothing blocks. The rules: docs/deadlines.md. */
#ifndef TESTER_GRADE_STANDING_H
#define TESTER_GRADE_STANDING_H

#include "tester/run/rubric/rubric.h"

/* In place of a time: the platform only says that it was not late. */
enum { STANDING_ON_TIME = 1 };

/* A standing is a JSON object, so that it can be hashed. All of its members are
 * optional, and NULL is an empty one.
 *
 *     student      the name of the submission in a batch
 *     submitted    for each part, a time in seconds; the key "" means all parts
 *     until        likewise, a later deadline
 *     extension    likewise, seconds to add to the deadline
 *     extra_days   likewise, but each 86,400 of them are a calendar day
 *     zone         in which days are counted; without it, a day has 24 hours
 *     unearned     for each part whose time is that of an earlier upload: an
 *                  object with the names of the tests that this upload did not
 *                  pass, or true for all of them
 *     late_days    the free late days that it has, in place of the rubric's
 *     corrections  a list; each has a "reason", and "points", "score" or
 *                  "accept" */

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

/* Set "unearned" for a part, and take over `tests`; NULL removes it. */
void standing_set_unearned(json_t *standing, const char *part, json_t *tests);

/* standing_get() for an item, which falls back to the part whose deadline it
 * shares, and then to all parts. */
time_t standing_of_item(const json_t *standing, const char *member,
                        const struct rubric *rubric, const struct item *item);

struct lateness {
    time_t submitted;  /* 0: unknown */
    time_t deadline;   /* after any extension; 0: none */
    int days;          /* begun since then, after the grace period */
    int free_days;     /* those of them that cost nothing */
    bool passed_later; /* the time of the earlier upload does not cover it */
};

/* Fill in one for each item, and return the number of free days left. */
int standing_lateness(const json_t *standing, const struct rubric *rubric,
                      struct lateness *of_items);

/* An item has passed. If the earlier upload did not pass it, it now counts as
 * handed in with the rest, which may change the free days of other items, too.
 * Returns the number of free days left. */
int standing_note_pass(const json_t *standing, const struct rubric *rubric,
                       const struct item *item, struct lateness *of_items);

/* Apply the corrections to the "score" of a report, and list them in it. */
void standing_correct(const json_t *standing, json_t *report);

#endif
