/* trial.h - can this Raft be searched at all?
 * Layer: tester/debug/search; includes tester/cluster/scenario,
 * tester/run/process.
 *
 * A search finds nothing in a cluster whose steps are all refused. The trial is
 * one ordinary run of the steps that every Raft must take, so its result
 * depends neither on the budget nor on the board. */
#ifndef TESTER_DEBUG_SEARCH_TRIAL_H
#define TESTER_DEBUG_SEARCH_TRIAL_H

#include "tester/debug/search/moves.h"
#include "tester/run/process/runner.h"

/* Elect one server and then another, each by all votes; if the bounds have
 * commands, each leader must commit one. Waits for the run, and returns its
 * verdict as runner_run_one() does: a pass, or else why not. */
struct verdict *search_trial(const struct search_bounds *bounds,
                             const struct lab_run *run,
                             struct runner_options options);

#endif
