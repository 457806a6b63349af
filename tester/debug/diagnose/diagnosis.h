/* diagnosis.h - facts about a failure, found by repeating its run.
 * Layer: tester/debug/diagnose. Not on a fiber,
 * and not thread-safe. The functions wait for processes in the cage. */
#ifndef TESTER_DEBUG_DIAGNOSE_DIAGNOSIS_H
#define TESTER_DEBUG_DIAGNOSE_DIAGNOSIS_H

#include "tester/debug/diagnose/bad_memory.h"
#include "tester/run/process/runner.h"
#include "tester/run/report/results.h"

struct recordable;

/* An empty text stands for "not found". The code under test may have written
 * any of them, but they hold no control characters other than line ends. */
struct diagnosis {
    struct findings findings;
    struct code_site place; /* the source lines of the step */
    struct moment moment;   /* of that place, or at which progress stopped */
    sim_ns stuck_since;     /* these three as in struct diagnosed */
    int refuser;
    struct parties parties;
    char handler[48];  /* the method, if that event is a call's arrival */
    char hints[1536];  /* lines: events that need not be mistakes */
    char script[8192]; /* lines: the steps of a directed test */
    /* The place of the bad access that findings.also_found describes, if any.
     */
    struct code_site bad_access;
    struct bad_memory fenced; /* what the guard pages have found */
};

/* How much a diagnosis looks for. Guard pages (bad_memory.h) cost more than the
 * run and the rest of its diagnosis together. */
enum diagnosis_scope {
    DIAGNOSE_ALL,         /* steps, and bad memory if the run has failed */
    DIAGNOSE_STEPS,       /* only steps, and only in a short run */
    DIAGNOSE_KNOWN_CAUSE, /* steps; a line says that memory was not checked */
    DIAGNOSE_NOTHING,     /* a line says that --no-diagnosis was given */
};

struct diagnosis_options {
    /* One of these says how the run ended, which may be a pass. The outcome's
     * failure must have its facts, and receives a copy of the findings. With
     * neither, only steps are sought, and nothing confirms that the job repeats
     * an earlier run, so a time limit may cut it short. */
    const struct verdict *verdict;
    const struct outcome *outcome;
    enum diagnosis_scope scope;
    bool with_place; /* of the step, which costs more time */
    /* NULL, or the solution, whose instrumented build then looks for the memory
     * errors that guard pages miss. C++ is compiled for that only if the caller
     * is patient. */
    struct recordable *solution;
    bool is_patient;
    bool is_graded; /* a grade has a budget, so it repeats no long run */
};

/* Nothing is found if the job's run cannot be repeated. */
struct diagnosis diagnosis_of(struct runner_job job,
                              struct diagnosis_options options);

#endif
