/* hunt.h - looks for bugs in a Raft library, or in the solution of a lab on
 * labapi/ (docs/hunt.md).
 * Layer: tester/suite/hunt. Not thread-safe; the functions wait for processes.
 *
 * hunt.c makes the runs, and known.c compares their failures with those of
 * earlier hunts. causes.c groups the new ones, and describe.c shrinks one of
 * each group. report.c writes the results. untested.c says what the hunt cannot
 * vouch for, and coverage.c which rules and goals have come up. If the hunt has
 * a story, around.c supplies its runs. */
#ifndef TESTER_SUITE_HUNT_HUNT_H
#define TESTER_SUITE_HUNT_HUNT_H

#include "tester/debug/search/searching.h"
#include "tester/debug/shrink/key.h"
#include "tester/debug/shrink/prober.h"
#include "tester/run/report/rules.h"
#include "tester/suite/hunt/baseline.h"
#include "tester/util/new_file.h"

/* A test, and what its runs have given. */
struct hunted {
    const struct lab_test *test;
    enum hunted_kind {
        HUNTED_DIRECTED,
        HUNTED_RANDOM, /* each seed is a different schedule of faults */
        HUNTED_FOUND,  /* what a search has found, a story, or its variations */
        HUNTED_KNOWN,  /* the scenario of the baseline's finding `known` */
    } kind;
    size_t known;
    bool is_finished; /* a run had to be stopped, so there will be no more */
    uint64_t runs, passed, inapplicable, known_failures;
    char *why_inapplicable; /* the reason of the run with the lowest seed, */
    uint64_t inapplicable_seed; /* which is this one */
    char *partly;               /* what a run that passed has left out */
    /* Runs that ended at a rule which does not bind a library, and of these
     * the one with the lowest seed. */
    uint64_t set_aside, aside_seed;
    const struct rule *aside_rule;
};

/* The runs of one test that fail in one way. */
struct run_group {
    const struct hunted *hunted;
    struct signature signature;
    uint64_t count, first_seed;
};

enum { CAUSE_EXAMPLES = 6 };

/* New failures that count as one. */
struct cause {
    const char *feature; /* the feature involved, such as "transfers"; or "" */
    struct run_group *groups;
    size_t group_count;
    /* The run that is likely to give the shortest scenario: */
    const struct hunted *hunted;
    uint64_t seed;
    struct verdict *verdict;
    struct failure_key key;
    int distance; /* of that run from the story: around_distance() */
    /* In a lab, the cheapest runs of its tests, and room to sort in one more.
     */
    struct failing examples[CAUSE_EXAMPLES + 1];
    size_t example_count;
    /* From causes_describe(): */
    char *origin; /* how that run differs from the story; or NULL */
    char *text;   /* the description, in lines */
    char *steps;  /* the shrunk scenario in sentences; or NULL */
    char *path;   /* the file of that scenario or the test's own; or NULL */
    char *next;   /* the command that explains that run */
    const struct mistake_kind *mistake; /* in that run; or NULL */
};

/* A rule or a goal of the lab, and the runs that have evaluated or reached it.
 */
struct covered {
    const struct test_entry *entry;
    uint64_t runs;
};

/* Either those of two searches, or a story and its variations. */
enum { HUNT_SCENARIOS = 2 };

struct hunt {
    struct options options;
    const char *lab;              /* on labapi/; NULL: the hunt is in a Raft */
    const struct lab_test *story; /* a timed scenario to vary; or NULL */
    struct hunted *told, *varied; /* its two tests */
    uint64_t unchecked[UNCHECKED_KINDS]; /* passes that lacked each check */
    struct implementation impl;
    char *folder;
    struct new_file junit;
    const volatile sig_atomic_t *interrupted;
    struct hunted *tests; /* found and known scenarios are appended */
    size_t test_count, test_room;
    struct baseline baseline; /* from --known; at the end, findings.json */
    struct cause *causes;
    size_t cause_count;
    struct covered *covered;
    size_t covered_count;
    bool has_lost_coverage; /* a run had no room to note all that it covered */
    bool counts_work;  /* that ends the hunt, instead of seeds or seconds */
    uint64_t work;     /* of all runs so far, in scheduling steps */
    char *searched;    /* lines: how far each search got */
    char *remarks;     /* lines: what diagnoses have found besides */
    json_t *remarked;  /* a set: the place of each remark, or else its text */
    double deadline_s; /* wall_s() after which no run starts */
};

/* Functions that return false have printed a line that says why. */

/* ---- hunt.c -------------------------------------------------------------*/

/* Execute the command, from its options to the exit status. */
int hunt_main(const struct options *options);

/* Write a scenario into the folder under this name, and make a test of it that
 * lasts until the program ends. NULL: one line says why that has failed. */
const struct lab_test *hunt_write_scenario(const struct hunt *hunt,
                                           const char *name, const char *text);

/* The same, and append it to the tests. */
struct hunted *hunt_add_scenario(struct hunt *hunt, enum hunted_kind kind,
                                 const char *name, const char *text);

/* Return the options with which this test runs at this seed. */
struct options hunt_options(const struct hunt *hunt,
                            const struct hunted *hunted, uint64_t seed);
struct runner_job hunt_job(const struct hunt *hunt, const struct hunted *hunted,
                           uint64_t seed);

/* Run these jobs, unless the time is up, and count their verdicts. */
[[nodiscard]] bool hunt_run(struct hunt *hunt, const struct runner_job *jobs,
                            size_t count);

/* ---- around.c -----------------------------------------------------------*/

/* Read the story that the options name, and then, once the folder exists, add
 * its two tests. */
[[nodiscard]] bool around_read(struct hunt *hunt);
[[nodiscard]] bool around_begin(struct hunt *hunt);

/* After `done` seeds, play the story with so many more, and ten variations for
 * each. */
[[nodiscard]] bool around_run(struct hunt *hunt, uint64_t done, uint64_t seeds);

/* The edits by which a run differs from the story; 0 if it is no variation. */
int around_distance(const struct hunt *hunt, const struct hunted *hunted,
                    uint64_t seed);

/* Set the cause's origin. If its run is of a variation, write that into the
 * folder, and make it the cause's test. */
[[nodiscard]] bool around_adopt(struct hunt *hunt, struct cause *cause);

void around_print_untested(const struct hunt *hunt, FILE *to);

/* ---- known.c ------------------------------------------------------------*/

/* Note how a run has ended. True: it is a failure that the baseline has. */
bool known_see(struct hunt *hunt, const struct hunted *hunted, uint64_t seed,
               const struct verdict *verdict);

/* Play the baseline's scenarios, and repeat those of its runs whose failures
 * have not been seen. */
bool known_replay(struct hunt *hunt);

/* Remove what has gone from the baseline, and list it. Returns the number of
 * findings that still fail. */
size_t known_settle(struct hunt *hunt, FILE *to);

/* Add a cause that has been described to the baseline. */
[[nodiscard]] bool known_add(struct hunt *hunt, const struct cause *cause);

/* ---- causes.c -----------------------------------------------------------*/

/* Does this failure count? A Raft library need not keep the labs' limits, but
 * whatever fails a story counts. */
bool is_finding(const struct hunt *hunt, const struct lab_test *test,
                const struct verdict *verdict);
struct signature signature_of(const struct verdict *verdict);

/* Count a finding, and announce it if its cause is new. Copies the verdict. */
void causes_add(struct hunt *hunt, const struct hunted *hunted, uint64_t seed,
                const struct verdict *verdict);

/* Order the causes for the report. */
void causes_sort(struct hunt *hunt);

/* Make the cause with this number a part of an earlier one, and remove it. */
void causes_join(struct hunt *hunt, struct cause *earlier, size_t number);

/* Name the most specific optional feature of these (enum use) that the
 * Raft has. The text is static. */
const char *feature_among(const struct hunt *hunt, unsigned uses);

const struct rule *cause_rule(const struct cause *cause);
char *cause_title(const struct cause *cause); /* for the caller to free */

/* ---- coverage.c ---------------------------------------------------------*/

/* List the lab's rules and goals, and count a run towards them. */
void coverage_begin(struct hunt *hunt);
void coverage_see(struct hunt *hunt, const struct verdict *verdict);

/* The names of the goals that fail the hunt, from 0; NULL behind the last. */
const char *coverage_missed_goal(const struct hunt *hunt, size_t number);

/* Print all goals as a section, and the rules that were never evaluated. */
void coverage_print_goals(const struct hunt *hunt, FILE *to);
void coverage_print_rules(const struct hunt *hunt, FILE *to);

/* ---- describe.c, report.c, untested.c -----------------------------------*/

/* Shrink and draw the causes into the folder, describe them, and join those
 * that have the same scenario. After a failure, a description names only a
 * seed.
 */
bool causes_describe(struct hunt *hunt);

/* Print the report, write all files, and return the exit status. */
int hunt_report(struct hunt *hunt);

/* Without names_all, a reason that many tests share only counts them. */
void untested_print(const struct hunt *hunt, bool names_all, FILE *to);

/* Why no run of a test has passed, if none has failed; the caller frees it. */
char *untested_reason(const struct hunted *hunted);

#endif
