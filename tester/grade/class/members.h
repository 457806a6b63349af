/* members.h - what concerns one member of a team, and not its upload.
 * Layer: tester/grade/class. Not thread-safe; prints remarks. */
#ifndef TESTER_GRADE_CLASS_MEMBERS_H
#define TESTER_GRADE_CLASS_MEMBERS_H

#include "tester/grade/class/roster.h"
#include "tester/run/rubric/rubric.h"

/* After the decisions, drop the corrections of parts that the rubric lacks, and
 * set `alone` of each member whose own standing changes the team's. False: a
 * line says which corrections contradict each other. */
[[nodiscard]] bool members_settle(const struct roster *roster,
                                  const struct rubric *rubric);

/* The report that the runs of a team's report give with `alone`. The caller
 * owns it. */
json_t *members_report(const struct rubric *rubric, const struct person *person,
                       const json_t *of_team);

#endif
