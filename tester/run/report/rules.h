/* rules.h - every rule that a failure or a warning can name, with its code.
 * Layer: tester/run/report. `raftlab explain` and docs/failures.md show this
 * table.
 *
 * The checks name a rule by its short text: lab_fail(), cluster_fail(),
 * REQUIRE(), oracle_complain(), sim_fail_rule(), lab_note(). A failure without
 * one is named by its verdict. To add a rule, add a row to one of the
 * rules_*.def; a unit test finds names without one. */
#ifndef TESTER_RUN_REPORT_RULES_H
#define TESTER_RUN_REPORT_RULES_H

#include <stdbool.h>
#include <stddef.h>

#include "tester/cluster/harness/verdict.h"

/* Bits. */
enum rule_trait {
    /* Each rule that can fail a run has one of these four: */
    SAFETY = 1,  /* harm by a wrong result, which also caps a grade */
    HARM = 128,  /* another wrong or missing result, or a crash */
    FORM = 256,  /* numbering, bookkeeping or cost: see harness/blame.h */
    LIMIT = 512, /* the run cannot go on, to protect the machine or because the
                    tester has failed */

    STUCK = 2,  /* something did not happen, which threads that wait or hold
                   mutexes may explain */
    JUDGED = 4, /* only a judge applies it */
    BINDS_LIBRARIES = 8, /* no SAFETY rule, but it holds for every Raft library,
                            whatever its timing: `hunt` reports it */
    PATIENT = 16, /* the tests of a hunt wait at least 20 s for this progress */
    TIMING = 32, /* a test's own check of it presumes that leaders stay, or that
                    servers act in time, so long stalls can break it */
    OWN_DEMAND = 64, /* of a scenario's author: it is fair only with exactly the
                        faults of that scenario */
    CLAIM = 1024,    /* its name says what should be so, rather than naming a
                        fault or a topic: see rule_as_broken() */
};

/* What a failure is about. */
enum symptom {
    WRONG_RESULT,
    UNSAVED,
    NO_PROGRESS,
    UNSTABLE,
    TOO_MANY_MESSAGES,
    TOO_LARGE,
    FALSE_LEADER,
    UNCOMMITTED,
    UNSUBMITTED,
    WRONG_ANSWER, /* of a service */
    EARLY_ANSWER, /* it should not have answered at all */
    DIVERGED,
    TWO_HOLDERS, /* of a lock */
    WRONG_CONFIGURATION,
    UNFINISHED_CHANGE,
    TOO_SLOW,
    LEAKING,
    UNMET_DEMAND, /* of a course, which may be about progress */
};

struct rule {
    const char *code;  /* "E103": it never gets another meaning */
    const char *name;  /* "state machine safety" */
    const char *says;  /* one sentence, in the words of the paper if possible */
    const char *where; /* where that is written: "Figure 3, §5.4.3" */
    const char *causes; /* the usual ones, one per line */
    const char *look;   /* what to look at */
    unsigned traits;
    enum symptom symptom;
};

extern const struct rule *rules;
extern size_t rule_count;

/* Add a course's own rule, before any pointer to a rule is kept. A built-in
 * rule with the same name or code stays in force, but is then called "built-in
 * NAME" or "RL-CODE". */
void rule_add(struct rule rule);

/* The rule with this code or name, whatever the case of its letters; NULL:
 * there is none. */
const struct rule *rule_find(const char *word);

/* The same among the course's rules alone. */
const struct rule *rule_own(const char *word);

/* As rule_find(), for a name from our own code: a built-in rule comes first. */
const struct rule *rule_built_in(const char *name);

/* The rule that a verdict is about. `name` may be "" or unknown. Never NULL. */
const struct rule *rule_of(enum verdict_kind kind, const char *name);

/* Has the rule with this name the trait TIMING? The unknown rule of somebody's
 * own test may presume anything, so it counts as having it. */
bool rule_presumes_timing(const char *name);

/* Has the built-in rule with this name the trait FORM? */
bool rule_is_of_form(const char *name);

/* The name of a rule, as a failure or a warning prints it. By itself, a claim
 * would read as a fact, so it becomes: breaks "no committed command is lost".
 * A course's name of several words counts as one. "" stays "". */
struct broken_rule {
    char text[256];
};
struct broken_rule rule_as_broken(const char *name);

/* The rule may be NULL, which has no traits. */
static inline bool rule_is(const struct rule *rule, enum rule_trait trait)
{
    return rule && (rule->traits & trait) != 0;
}

#endif
