/* rules.h - every rule that a failure or a warning can name, with its code.
 * Layer: tester/run/report. `raftlab explain` and docs/failures.md show this
 * table.
 *
 * The checks name a rule by its short text: lab_fail(), cluster_fail(),
 * REQUIRE(), oracle_complain(), sim_fail_rule(). A failure without one is named
 * by its verdict, a warning by the text before its first colon. To add a rule,
 * add a row to one of the rules_*.def; a unit test finds names without one. */
#ifndef TESTER_RUN_REPORT_RULES_H
#define TESTER_RUN_REPORT_RULES_H

#include <stdbool.h>
#include <stddef.h>

#include "tester/cluster/harness/verdict.h"

struct rule {
    const char *code;  /* "E103": it never gets another meaning */
    const char *name;  /* "state machine safety" */
    const char *says;  /* one sentence, in the words of the paper if possible */
    const char *where; /* where that is written: "Figure 3, §5.4.3" */
    const char *causes; /* the usual ones, one per line */
    const char *look;   /* what to look at */
    bool stuck;         /* something did not happen: threads that wait and hold
                         * mutexes may explain it */
};

extern const struct rule rules[];
extern const size_t rule_count;

/* The rule with this code or name, whatever the case of its letters; NULL:
 * there is none. */
const struct rule *rule_find(const char *word);

/* The rule that a verdict is about. `name` may be "" or unknown. Never NULL. */
const struct rule *rule_of(enum verdict_kind kind, const char *name);

/* Does breaking it mean a wrong result, rather than a late or costly one? */
bool rule_is_safety(const struct rule *rule);

/* Does only a judge apply it? */
bool rule_is_judges(const struct rule *rule);

/* The rule of a warning, which begins with its name and a colon, or NULL. */
const struct rule *rule_of_warning(const char *line);

/* The same for the first note of a failed run, if that may explain the failure.
 * The oracle's warnings do not. */
const struct rule *rule_of_cause(const char *notes);

#endif
