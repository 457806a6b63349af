/* choose.h - decides which sources of an upload make up the solution.
 * Layer: tester/run/intake. Thread-safe; nothing blocks. docs/submissions.md
 * states the rules. */
#ifndef TESTER_RUN_INTAKE_CHOOSE_H
#define TESTER_RUN_INTAKE_CHOOSE_H

#include "tester/run/intake/tree.h"

enum { ASSIGNMENT_PARTS_MAX = 16 };

/* What is to be graded. A zeroed one accepts a solution of any lab. */
struct assignment {
    unsigned roles;          /* harness/roles.h */
    bool is_warmup, is_full; /* which Raft, if not that of the Raft lab */
    bool checks_races;
    bool needs_raft;     /* work that comes without one is refused */
    const json_t *files; /* the patterns of the rubric; may be NULL */
    /* The parts of the labs, such as "2A"; NULL ends the list. */
    const char *parts[ASSIGNMENT_PARTS_MAX + 1];
    /* The first choice did not compile or load. Now only files that the
     * solution needs join it, and <NAME> may include one of its own headers. */
    bool is_second_try;
    /* The files are to be compiled in a student's folder. No reference can
     * stand in for a lab that the graded one needs, so its files are chosen
     * even if they are unchanged or the rubric omits them. */
    bool is_for_make;
};

struct choice {
    const char *lab; /* a graded one; NULL without a rubric */
    bool has_lab;  /* some file belongs to a graded lab, if only its skeleton */
    bool has_work; /* some lab of the assignment has a changed file */
    bool is_complete; /* so do all of them, and the labs that they need */
    const char *alternative; /* another version that was left out, or NULL */
    char *doubt;             /* why the intent is unclear, or NULL; free it */
};

/* Set `use` and `why` in each source of a new tree. */
struct choice choose_sources(struct tree *tree,
                             const struct assignment *assignment);

#endif
