/* diagnosis.h - facts about a failure, found by repeating its run.
 * Layer: tester/debug/diagnose. Not on a fiber,
 * and not thread-safe. The functions wait for processes in the cage. */
#ifndef TESTER_DEBUG_DIAGNOSE_DIAGNOSIS_H
#define TESTER_DEBUG_DIAGNOSE_DIAGNOSIS_H

#include "tester/run/process/runner.h"
#include "tester/run/report/results.h"

/* An empty text stands for "not found". The code under test may have written
 * any of them, but they hold no control characters other than line ends. */
struct diagnosis {
    struct findings findings;
    sim_ns at;              /* of the step, */
    struct code_site place; /* its source lines, */
    char occasion[320];     /* and the message that came just before it */
    struct moment moment;   /* of that place, or at which progress stopped */
    char handler[48];       /* the method, if that event is a call's arrival */
    char hints[1536];       /* lines: events that need not be mistakes */
    char script[8192];      /* lines: the steps of a directed test */
};

/* Diagnose a job whose run has ended with this verdict, which may be a pass.
 * Nothing is found if the run cannot be repeated. Places cost more time. */
void diagnosis_make(struct diagnosis *diagnosis, struct runner_job job,
                    const struct verdict *verdict, bool with_place);

/* Give the failure of a run the same findings. It must have its facts. */
void diagnosis_add(struct outcome *outcome, struct runner_job job,
                   bool with_place);

/* Look for a forbidden step in a run that has passed, and for its place. */
void diagnosis_of_pass(struct diagnosis *diagnosis, struct runner_job job,
                       const struct outcome *outcome);

/* The same for a run with any verdict. It does not look for bad memory. */
void diagnosis_of_step(struct diagnosis *diagnosis, struct runner_job job,
                       const struct verdict *verdict);

/* The same without a place, for a job that a time limit may cut short. Nothing
 * confirms that it repeats an earlier run. */
void diagnosis_glance(struct diagnosis *diagnosis, struct runner_job job);

#endif
