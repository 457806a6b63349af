/* diagnose.h - states facts about a failure, by watching the run once more.
 * Layer: tester/debug/diagnose; includes tester/cluster/harness.
 * docs/diagnosis.md.
 *
 * A diagnosis decides nothing, but everything that it says must be true. A
 * check that reads a field runs only if view/reading.h is sure of its meaning,
 * and its sentence claims no more than the events show. The index:
 *
 *     witness.h      what was seen; dispatch.c follows the events
 *     votes.c, appends.c, commits.c, applies.c, saves.c, senders.c, calls.c
 *                    the steps that Figure 2 forbids
 *     forbidden_steps.h
 *                    which of these concerns the failure
 *     holdings.c     what messages show of a log that is not saved
 *     traffic.c      who called whom; stall.c has what else did not happen
 *     turning.c      the moment at which progress stopped
 *     parties.c      the leader that was deposed, or that refuses commands
 *     names.c        a proposal for RAFT_NAMES(); guess.c checks it
 *     ledger.h       what was seen of a service; operations.c tells it
 *     waiting.c      the clerk that waits, and what it keeps hearing
 *     script.c       the steps of a directed test, in words */
#ifndef TESTER_DEBUG_DIAGNOSE_DIAGNOSE_H
#define TESTER_DEBUG_DIAGNOSE_DIAGNOSE_H

#include "base/text.h"
#include "tester/cluster/harness/test.h"
#include "tester/run/process/runner.h"
#include "tester/run/report/rules.h"

struct inquiry {
    const struct rule *broken; /* NULL: the run has not failed */
    enum symptom symptom;
    bool with_sites;
    sim_ns end; /* of the run */
    /* NULL, or diagnosed.guess of an earlier diagnosis, to read the run by. The
     * result counts only if it has findings.assumed. */
    const char *guess;
};

/* Run a test as lab_test_run() does, with the same hash, and fill in
 * verdict->diagnosed. With inquiry.with_sites, a complete diagnosis also
 * replaces run.sites by the place of its step or of a leak, if that is known.
 * Once per process, and not on real threads. */
void diagnose_run(const struct lab_test *test, const struct lab_run *run,
                  struct inquiry inquiry, struct verdict *verdict);

#endif
