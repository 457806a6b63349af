/* hunt.h - judges a Raft as a library (docs/finding-bugs.md).
 * Layer: tester/suite/hunt. Not thread-safe; the functions wait for processes.
 *
 * hunt.c makes the runs, causes.c groups and shrinks their failures, and
 * untested.c says what the hunt cannot vouch for. */
#ifndef TESTER_SUITE_HUNT_HUNT_H
#define TESTER_SUITE_HUNT_HUNT_H

#include "tester/debug/search/searching.h"
#include "tester/debug/shrink/key.h"
#include "tester/run/report/rules.h"

/* A test, and what its runs have given. */
struct hunted {
    const struct lab_test *test;
    bool is_random; /* each seed is a different schedule of faults */
    bool is_found;  /* by a search, under the policy random */
    bool retired;   /* a run had to be stopped, so there will be no more */
    uint64_t runs, passed, inapplicable;
    char *obstacle; /* why a run was not applicable */
    char *partly;   /* what a run that passed has left out */
    /* Runs that ended at a rule which does not bind a library, and of these
     * the one with the lowest seed. */
    uint64_t set_aside, aside_seed;
    const struct rule *aside_rule;
};

/* Failures that count as one. */
struct cause {
    struct failure_key key;
    const char *feature; /* that its tests use, such as "transfers"; or "" */
    struct share {
        uint64_t count, first_seed;
    } * shares; /* for each test */
    /* The run that is likely to give the shortest story: */
    const struct hunted *hunted;
    uint64_t seed;
    struct verdict *verdict;
};

enum { HUNT_SEARCHES = 2 };

struct hunt {
    struct options options;
    struct implementation impl;
    char *folder;
    const volatile sig_atomic_t *interrupted;
    struct hunted *tests; /* the scenarios that searches find are appended */
    size_t test_count, test_room;
    struct cause *causes;
    size_t cause_count;
    char *searched;    /* lines: how far each search got */
    char *remarks;     /* lines: what diagnoses have found besides */
    double deadline_s; /* wall_s() after which no run starts */
};

/* Execute the command, from its options to the exit status. */
int hunt_main(const struct options *options);

/* Is this failure a finding about a library? */
bool is_finding(const struct lab_test *test, const struct verdict *verdict);

/* Count a finding, and announce it if its cause is new. Copies the verdict. */
void causes_add(struct hunt *hunt, const struct hunted *hunted, uint64_t seed,
                const struct verdict *verdict);

/* Join the causes that are probably one, and order them for the report. */
void causes_settle(struct hunt *hunt);

/* Shrink and draw a cause into the folder, and describe it. False: that has
 * failed, one line says why, and the description names only a seed. */
bool cause_tell(struct hunt *hunt, size_t number, FILE *to);

void untested_print(const struct hunt *hunt, FILE *to);

#endif
