/* results.h - the results of a suite in memory.
 * Layer: tester/run/report. */
#ifndef TESTER_RUN_REPORT_RESULTS_H
#define TESTER_RUN_REPORT_RESULTS_H

#include "tester/cluster/harness/test.h"
#include "tester/run/report/rules.h"
#include "tester/run/setup/code_ran.h"

struct json_t; /* jansson.h */

/* What is known of a run that did not pass. It owns all members. */
struct failure {
    const struct rule *broken;
    char *cause; /* "leader completeness (E104)": equal texts, one cause */
    char *rule, *what; /* "" unknown; the first line of `what` is the fact */
    struct findings *findings; /* NULL: it has not been diagnosed */
    char *file;                /* the step of the test; "" none */
    int line;
    int scenario_step;    /* from 1; 0: the test plays no scenario */
    bool is_as_graded;    /* a scenario file had only the checks of a grade */
    int server;           /* where the run ended; -1: the tester */
    int blamed;           /* the server that the rule names, or else that one */
    char *thread, *where; /* the place in the code under test; "" unknown */
    char *steps;          /* what the test did to the servers last */
    char *branch;         /* harness/explore.h; "" none */
    /* Only for the lowest failing seed of a test, else NULL: */
    char *servers, *threads, *advice, *places, *stuck, *output;
    bool output_cut;
    struct facts {
        uint32_t state_count;
        struct server_state states[VERDICT_SERVERS];
        struct code_sites sites;
        struct note advised;
    } * facts;
    char *story, *picture; /* story.h: lines, and a path; NULL: none */
};

/* One run: what is kept of its verdict. */
struct outcome {
    uint64_t seed;
    enum sim_policy policy;
    enum verdict_kind kind; /* VERDICT_NOT_RUN: it has not ended */
    bool costly;            /* it had to be stopped (verdict.h), or all failures
                             * count so (--fail-fast) */
    bool printed;           /* the code under test wrote to stdout or stderr */
    uint64_t hash, steps;
    sim_ns now;
    double wall_s;
    struct lab_stats stats;
    uint32_t advice_count;
    struct notes *notes;     /* owned, and only as long as needed; NULL: none */
    struct failure *failure; /* owned; NULL if passed, but set if the test was
                              * not applicable */
};

/* One test. */
struct tally {
    const struct lab_test *test;
    /* seed_count of them, by seed; all zero until the run has ended. Child
     * processes do not have them. */
    struct outcome *outcomes;
    uint64_t seeds;   /* this many of them are asked for */
    uint64_t planned; /* this many seeds run: fewer after costly runs */
    uint64_t passed, failed, not_applicable, not_judged;
    bool repeated;            /* what was not judged has run again */
    uint64_t replaced;        /* "unknown" runs that gave way to other seeds */
    uint64_t warned;          /* of the passed runs: those with notes */
    struct outcome *detailed; /* the lowest failing seed so far; NULL: none */
    struct run_figures figures; /* of the lowest passing seed that has any */
    uint64_t figures_seed;
    struct short_outages short_outages; /* likewise */
    uint64_t short_outages_seed;
    struct gaps *gaps; /* of a scenario file's passes; owned; NULL: none yet */
    struct {
        uint64_t reached[64]; /* by the bit of the situation */
        uint64_t branches;
    } thinned; /* the runs that results_thin() has dropped */
};

/* The diagnosis of its lowest failing seed; borrowed, and may be NULL. */
static inline const struct findings *tally_findings(const struct tally *tally)
{
    return tally->detailed ? tally->detailed->failure->findings : NULL;
}

struct results {
    const char *command;                /* "test" or "grade" */
    const char *impl;                   /* path of the plug-in */
    struct code_ran given;              /* before any test */
    const char *policy;                 /* its name, or "mixed" */
    const char *compiler, *cxx_library; /* of a C++ plug-in; else NULL or "" */
    int time_limit_s;
    bool real;
    uint64_t first_seed, seed_count;
    struct tally *tests;
    size_t test_count;
    uint64_t passed, failed, not_applicable, not_judged, not_run; /* runs */
    uint64_t unsafe; /* those that did not fail, but have a revealed_rule() */
    double wall_s;
};

void results_init(struct results *results, const struct lab_test *const *tests,
                  size_t test_count, uint64_t first_seed, uint64_t seed_count);
void results_release(struct results *results);

/* Copy what a verdict says to outcome, which belongs to result, and count
 * it. */
void results_add(struct results *results, struct tally *result,
                 struct outcome *outcome, const struct verdict *verdict);

/* Take the texts of an outcome from a second run that has ended with the same
 * kind and rule. If the outcome has a failure, it must be the detailed one. */
void results_reword(struct outcome *outcome, const struct verdict *verdict);

/* Free the memory of a complete test's uneventful runs. Those that stay move to
 * the front: all that did not pass, and the first with a warning, with a
 * revealed_rule(), with output, or to reach a situation. The counts do not
 * change. */
void results_thin(const struct results *results, struct tally *result);

/* The safety rule that a run broke without failing, because only lab_state()
 * revealed it (--lab-state=warn). NULL: there is none. */
const struct rule *revealed_rule(const struct outcome *outcome);

/* The first run, by test and seed, for which `is` holds, and its test. NULL:
 * there is none. */
const struct outcome *results_find(const struct results *results,
                                   bool (*is)(const struct outcome *),
                                   const struct lab_test **test);
bool outcome_is_unsafe(const struct outcome *outcome);

/* Did a course's test break down? A grade counts that as not applicable. */
bool outcome_blames_test(const struct outcome *outcome);

/* How many runs of the test have ended, and are these all that are planned? */
uint64_t result_ended(const struct tally *result);
bool result_is_complete(const struct tally *result);

/* The same of all tests. */
uint64_t results_ended(const struct results *results);

/* How many runs were asked for. */
uint64_t results_asked(const struct results *results);

/* The code that those runs have exercised. */
struct code_ran results_code(const struct results *results);

/* Give up: if `enough` costly runs are among these tests, the runs behind the
 * last of those, by test and seed, are planned no more. What is known of them
 * is forgotten, so that results do not depend on which runs were faster. */
void results_give_up(struct results *results, struct tally *first, size_t count,
                     uint64_t enough);

/* Was the last planned run not judged, and is none repeated or replaced yet? */
bool result_needs_repeat(const struct tally *result);

/* Plan that run again, and all behind it. Returns the first one's number. */
uint64_t results_repeat(struct results *results, struct tally *result);

/* The next "unknown" run to replace by another seed, or NULL. At most `seeds`
 * runs are replaced, so if one remains, most of all runs were undecided. */
struct outcome *result_to_replace(const struct tally *result);

/* Forget that run, so that results_add() can fill its place again. */
void results_replace(struct results *results, struct tally *result,
                     struct outcome *outcome);

#endif
