/* addressees.h - whom a row of a term's decisions means.
 * Layer: tester/grade/term. Not thread-safe; nothing blocks or prints.
 *
 * A person's name or id means that person, even if the team's upload bears it.
 * Any other name of an upload, and the name of a team, mean all members. */
#ifndef TESTER_GRADE_TERM_ADDRESSEES_H
#define TESTER_GRADE_TERM_ADDRESSEES_H

#include "tester/grade/class/staff_rows.h"

/* It begins as all zeros, and serves one table. */
struct addressees {
    struct roster people; /* of the class, without their teams and uploads */
    const char *team;     /* that the present row names; or NULL */
};

/* As `identify` of struct reading. */
void addressees_find(struct addressees *addressees, struct reading *r,
                     const json_t *identity, struct match match);

/* After that: does the row mean this person of the roster? */
bool addressees_have(const struct addressees *addressees,
                     const struct reading *r, size_t person);

void addressees_free(struct addressees *addressees);

#endif
