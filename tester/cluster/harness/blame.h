/* blame.h - decides whether a broken rule fails this test, or only warns.
 * Layer: tester/cluster/harness. Nothing here waits.
 *
 * A flaw of a lower lab costs points in that lab, and a flaw of form in the
 * tests that are about its rule. Elsewhere either is a warning and the run goes
 * on, so that it can still show harm (docs/grading.md).
 *
 * A check that tests of different subjects share therefore goes through this
 * header, and a test lists in .about the rules of form by which such checks may
 * fail it. A test is also about each rule that it checks with REQUIRE(). */
#ifndef TESTER_CLUSTER_HARNESS_BLAME_H
#define TESTER_CLUSTER_HARNESS_BLAME_H

#include "tester/cluster/harness/test.h"

struct lab;

#define FORM_FLAW_RULE "a flaw of form"

/* Say which built-in rules are about form. The table of rules lies in a higher
 * layer, so main() passes this in. Without it, every rule is about harm. */
void blame_init(bool (*is_of_form)(const char *rule));

struct breach {
    const char *rule, *sentence;
    const char *lower; /* the lab or part that has it; NULL: the tested one */
    bool is_of_form;
};

/* A breach of a built-in rule by the code of a role. The texts are borrowed. */
struct breach breach_of(const struct lab *lab, enum role role, const char *rule,
                        const char *sentence);

/* If the flaw costs no points in this test, warn of it and return true. Only
 * the first line of the sentence is kept, and only the first warning of each
 * rule. */
bool blame_elsewhere(struct lab *lab, struct breach breach);

/* The code of a role has broken a built-in rule. Warn and return as above, or
 * else fail as cluster_fail() does. */
void cluster_blame(struct cluster *c, enum role role, const char *rule,
                   const char *format, ...)
    __attribute__((format(printf, 4, 5)));

#endif
