/* sweep_shard.h - runs one shard of a sweep: raftlab sweep --shard N.
 * Layer: tester/suite/sweep. */
#ifndef TESTER_SUITE_SWEEP_SWEEP_SHARD_H
#define TESTER_SUITE_SWEEP_SWEEP_SHARD_H

#include "tester/run/setup/options.h"
#include "tester/suite/sweep/plan.h"

/* Run it unless it has a result. Returns the exit status: 0 if it has one now,
 * whatever the verdicts. */
int sweep_shard_main(const struct options *options);

/* Set what the plan says about a single run under one of its policies. */
void sweep_shard_options(const struct plan *plan, size_t policy,
                         struct options *options);

#endif
