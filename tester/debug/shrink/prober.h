/* prober.h - runs changed copies of a failing run.
 * Layer: tester/debug/shrink.
 *
 * Each candidate is a process in the cage, forked by the runner's launcher. It
 * changes its own copy of the subject, and runs it. Of a batch the first one in
 * order counts, and budgets count scheduling steps: so results depend neither
 * on the number of processors nor on their speed, unless `late` says so. */
#ifndef TESTER_DEBUG_SHRINK_PROBER_H
#define TESTER_DEBUG_SHRINK_PROBER_H

#include <stdio.h>

#include "tester/cluster/tape/read.h"
#include "tester/debug/shrink/key.h"
#include "tester/run/process/runner.h"

/* Something that can be run. */
struct subject {
    void *state;
    /* Return its test, and adjust how it runs. */
    struct lab_test (*test)(void *state, struct lab_run *run);
};

/* Changes of a subject, numbered from `first` to below `end`. */
struct changes {
    size_t first, end;
    void *context;
    void (*make)(void *context, size_t number);
    bool (*exists)(void *context, size_t number); /* NULL: all do */
};

enum { PROBE_BATCH = 32 };

/* A run that fails, and what it costs in scheduling steps. */
struct failing {
    const struct lab_test *test;
    uint64_t seed;
    enum sim_policy policy;
    int64_t work;
};

/* For qsort(): the cheapest run comes first, and the order is total. */
int failing_by_work(const void *a, const void *b);

struct prober {
    /* Set by the caller: */
    const struct lab_test *test; /* the run that fails */
    struct lab_run run;
    const char *impl; /* path of the plug-in */
    int parallel;
    const volatile sig_atomic_t *interrupted;
    bool is_hurried;     /* one short story will do, however often it fails */
    bool is_bounded;     /* all passes together have a budget, as in a hurry */
    bool shows_progress; /* on standard error */
    bool any_test;       /* a scenario may be like another test of the lab */
    /* Borrowed: the runs that a hunt has seen fail in this way, by work. With
     * them, the result is meant to be kept, and gets larger budgets. */
    const struct failing *examples;
    size_t example_count;

    struct failure_key key;
    bool needs_premise;    /* a failure counts only under that of actions.c */
    bool any_wrong_answer; /* counts as the key, which is one */
    uint64_t runs;         /* so far */
    int64_t work;          /* the budget that is left, in scheduling steps */
    int64_t allowance;     /* likewise, over all passes and forks */
    double deadline_s;
    bool late;         /* the deadline has cut something short */
    bool is_exhausted; /* the allowance of a bounded one has run out */
    bool gave_up; /* on a run, so that `verdict` is not that of the last one */
    int error;    /* errno: a process or a tape could not be made */
    struct explainer *explainer;
    struct verdict verdict;     /* of the last run that was taken */
    int64_t works[PROBE_BATCH]; /* of each run of the last batch */
};

/* Begin, with so many seconds of interrupt_clock_s(); and end. */
void prober_open(struct prober *prober, double seconds);
void prober_close(struct prober *prober);

/* Remove the line of progress, and show no more. */
void prober_clear_progress(struct prober *prober);

/* Is the budget or the time used up, or has something gone wrong? */
bool prober_spent(const struct prober *prober);

/* Find the first change with which the subject fails by the key, make it here,
 * too, and store its number in changes->first. False: there is none, or the
 * prober is spent. */
bool probe_changes(struct prober *prober, struct subject subject,
                   struct changes *changes);

/* The following run also when the prober is spent. A subject that is all zero
 * is the failing run itself. */

/* Run it as it is. Does it fail by the key? The verdict is kept, unless
 * the run goes on for seconds and past the deadline: see gave_up. */
bool probe(struct prober *prober, struct subject subject);

/* Count at how many of so many seeds it fails by the key; 0 if time
 * runs out. */
int probe_seeds(struct prober *prober, struct subject subject, int seeds);

/* Run it at so many seeds from `first` on, at most PROBE_BATCH. Bit i is set if
 * seed first + i fails by the key; 0 if time runs out. */
uint32_t probe_from(struct prober *prober, struct subject subject,
                    uint64_t first, int seeds);

/* The same, but it goes on after the deadline. False: the runs were interrupted
 * or have hung, and *hits says nothing. */
bool probe_overtime(struct prober *prober, struct subject subject,
                    uint64_t first, int seeds, uint32_t *hits);

/* Run it, and return its tape in a temporary file; NULL: see error. */
FILE *probe_tape(struct prober *prober, struct subject subject);

/* Read such a file from its beginning. NULL: it is none, or is damaged. */
struct tape *probed_tape(FILE *file);

#endif
