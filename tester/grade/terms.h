/* terms.h - the terms on which a command line grades: the items of a rubric,
 * their seeds, and the key that seals reports.
 * Layer: tester/grade. Functions that return false have printed why. */
#ifndef TESTER_GRADE_TERMS_H
#define TESTER_GRADE_TERMS_H

#include "tester/run/rubric/rubric.h"
#include "tester/run/setup/options.h"
#include "tester/util/seal.h"

struct terms {
    struct options options;
    char *lab;            /* NULL: the options name none */
    struct rubric rubric; /* only the items that the names select */
    struct rubric whole;  /* has nothing but its items before that selection */
    double more_work;     /* by how much the options may multiply it; >= 1 */
    bool by_roles;  /* no lab was named: the plug-in says which it is for */
    bool remembers; /* the failure that it shows, as the last failure */
    char build[40]; /* a hash of this program and its companions */
    const char *program;        /* its name and version; borrowed */
    struct digest hash;         /* of the rubric and the options */
    struct digest *runs_hashes; /* by item: of all that decides its runs */
    struct seal_key key;        /* with --seal */
    json_t *course;             /* the content of its file; or NULL */
    char *course_key;           /* its path, if --course supplies it */
};

/* The plug-ins beside the program on which a submission may run; the list ends
 * with NULL. Like the lab headers, they are part of a build. */
extern const char *const terms_references[];

/* Also checks that this machine can grade. Close them in any case. */
bool terms_open(struct terms *terms, const struct options *options);
void terms_close(struct terms *terms);

/* The "build" of this program; static. */
const char *terms_this_build(void);

/* With by_roles, keep the items that a plug-in with these roles is for. */
bool terms_fit(struct terms *terms, unsigned roles);

/* The rubric's budget, enlarged for options that add work. */
double terms_budget_s(const struct terms *terms);

/* The value of --policy for tests. */
const char *terms_policy(const struct terms *terms);

/* Add "version", "program", "build", "rubric_hash", "std" and "judged" to a
 * report or case. */
void terms_stamp(const struct terms *terms, json_t *object);

/* With --seal, sign it. */
void terms_seal(const struct terms *terms, json_t *object);

#endif
