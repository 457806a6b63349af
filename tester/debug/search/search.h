/* search.h - exhaustive search for a schedule that breaks a rule.
 * Layer: tester/debug/search; includes scenario, tester/cluster/harness,
 * tester/run/process.
 *
 * All sequences of steps within the bounds are played on a cluster, shorter
 * ones first, and the oracle judges each. The index of the folder:
 *
 *     moves.h    the steps, and the bounds
 *     board.h    the tree of states, in memory that all processes share
 *     search.c   goes through it level by level
 *     walk.h     the processes that play the steps
 *     sight.h    what a search sees of a cluster, shape.h when two are alike
 *     confirm.h  makes sure of what was found
 *     trial.h    makes sure that finding nothing means something */
#ifndef TESTER_DEBUG_SEARCH_SEARCH_H
#define TESTER_DEBUG_SEARCH_SEARCH_H

#include "tester/debug/search/board.h"
#include "tester/run/process/runner.h"

/* A test with this body and the cluster that the bounds ask for. */
struct lab_test search_test(const struct search_bounds *bounds,
                            void (*body)(struct cluster *c));

/* Search, in a process of its own. Then the board says what came of it; the
 * verdict of a cluster that could not even start goes to done. Waits for the
 * end. options: parallel is the number of processors; tick, stop and context as
 * in runner.h. Returns what runner_run() does. */
enum lab_err search_schedules(struct board *board, const struct lab_run *run,
                              const struct runner_options *options,
                              runner_done done, void *context);

#endif
