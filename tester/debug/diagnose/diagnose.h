/* diagnose.h - names the cause of a failure, by watching the run once more.
 * Layer: tester/debug/diagnose; includes tester/cluster/harness.
 * docs/diagnosis.md.
 *
 * The oracle decides whether a run fails, and must be right about every Raft.
 * A diagnosis decides nothing, so it may read messages and saves by the names
 * of their fields (view/reading.h). It says only what it has seen. The index:
 *
 *     witness.h      what was seen; witness.c follows the events
 *     votes.c, appends.c, commits.c, applies.c, saves.c, senders.c, calls.c
 *                    the first step that Figure 2 forbids
 *     beliefs.c      what a server's own variables add to that
 *     crashes.c      what a server was working on when it crashed
 *     stall*.c       what repeats or never happens
 *     ledger.h       what was seen of a service and its clerks
 *     answers.c, values.c, writes.c, moves.c
 *                    why a clerk returned a wrong result
 *     exclusion.c    how two clients came to hold one lock
 *     configurations.c
 *                    why a query of the controller had a wrong result
 *     changes.c      what a controller of shardkv1 did to carry out a change
 *     submissions.c  a call of rsm_submit() that does not return
 *     sizes.c        why a log or a heap is too large
 *     script.h        the steps of a directed test, in words */
#ifndef TESTER_DEBUG_DIAGNOSE_DIAGNOSE_H
#define TESTER_DEBUG_DIAGNOSE_DIAGNOSE_H

#include "tester/cluster/harness/test.h"
#include "tester/run/process/variables.h"
#include "tester/run/report/rules.h"

struct inquiry {
    enum symptom symptom;
    bool with_sites;
    int crashed; /* the server whose code ends the run; -1: none */
    struct variables variables;
};

/* Run a test as lab_test_run() does, with the same hash, and fill in
 * verdict->diagnosed. With inquiry.with_sites, a complete diagnosis also
 * replaces run.sites by the place of its event, if that is known. Once per
 * process, and not on real threads. */
void diagnose_run(const struct lab_test *test, const struct lab_run *run,
                  struct inquiry inquiry, struct verdict *verdict);

#endif
