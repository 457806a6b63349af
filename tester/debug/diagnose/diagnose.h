/* diagnose.h - names the cause of a failure, by watching the run once more.
 * Layer: tester/debug/diagnose; includes tester/cluster/harness.
 * docs/diagnosis.md.
 *
 * The oracle decides whether a run fails, and must be right about every Raft.
 * A diagnosis decides nothing, so it may read messages and saves by the names
 * of their fields. It says only what it has seen. The index of the folder:
 *
 *     reading.h      messages and saved state, in the terms of Figure 2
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

/* What a failure is about. */
enum symptom {
    WRONG_RESULT,
    UNSAVED,
    NO_PROGRESS,
    UNSTABLE,
    TOO_MANY_MESSAGES,
    TOO_LARGE,
    FALSE_LEADER,
    UNCOMMITTED,
    UNSUBMITTED,
    BAD_MEMORY,
    WRONG_ANSWER, /* of a service */
    EARLY_ANSWER, /* it should not have answered at all */
    DIVERGED,
    TWO_HOLDERS, /* of a lock */
    WRONG_CONFIGURATION,
    UNFINISHED_CHANGE,
    TOO_SLOW,
    LEAKING,
};

struct inquiry {
    enum symptom symptom;
    bool with_sites;
    int crashed; /* the server whose code ends the run; -1: none */
    struct variables variables;
};

enum { DIAGNOSED = 1 << 30 };
#define LAPSE_NOTE "cause: "
#define CRASH_NOTE "before the crash: "

/* Run a test as lab_test_run() does, with the same hash, and then replace these
 * members of its verdict:
 *     line       DIAGNOSED
 *     what       the cause as a clause; "": none was found
 *     run.now    the time of the event that it names
 *     run.sites  with_sites: the place of that event in the code, if known
 *     servers    the last steps of a directed test, one in each line
 * After a fatal signal these stay as they are, but the notes begin with
 * LAPSE_NOTE and the cause, if one was found. In either case, the note after
 * CRASH_NOTE says what the crashed server saw last. Once per process, and not
 * on real threads. */
void diagnose_run(const struct lab_test *test, const struct lab_run *run,
                  struct inquiry inquiry, struct verdict *verdict);

#endif
