/* diagnosis.h - the cause of a failure, found by repeating its run.
 * Layer: tester/debug/diagnose. Not on a fiber,
 * and not thread-safe. The functions wait for a process in the cage. */
#ifndef TESTER_DEBUG_DIAGNOSE_DIAGNOSIS_H
#define TESTER_DEBUG_DIAGNOSE_DIAGNOSIS_H

#include "tester/run/process/runner.h"
#include "tester/run/report/results.h"

/* An empty text stands for "not found". The code under test may have written
 * any of them, but they hold no control characters other than line ends. */
struct diagnosis {
    char cause[1024];       /* a clause */
    bool is_lapse;          /* it is a step that Figure 2 forbids */
    sim_ns at;              /* of the event that it names */
    struct code_site place; /* of that event */
    char script[8192];      /* lines: the steps of a directed test */
};

/* Diagnose a job whose run has ended with this kind of verdict, rule and hash.
 * Nothing is found if the run cannot be repeated. Places cost more time. */
void diagnosis_make(struct diagnosis *diagnosis, struct runner_job job,
                    enum verdict_kind kind, const char *rule, uint64_t hash,
                    bool with_place);

/* Add the cause of a failed run to the sentence of its failure, if the rule
 * leaves the cause open and the run is short enough to repeat. */
void diagnosis_add(struct outcome *outcome, struct runner_job job);

#endif
