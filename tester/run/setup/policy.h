/* policy.h - how threads are scheduled: docs/schedules.md.
 * Layer: tester/run/setup. */
#ifndef TESTER_RUN_SETUP_POLICY_H
#define TESTER_RUN_SETUP_POLICY_H

#include <stdbool.h>
#include <stdint.h>

#include "sim/sim.h"
#include "tester/run/setup/options.h"

/* The word for a policy, and the reverse. False: there is no such word. */
const char *policy_text(enum sim_policy policy);
bool policy_named(const char *text, enum sim_policy *policy);

/* The policy of the run with this seed: with "mixed" they take turns. */
enum sim_policy policy_of_run(const struct options *options, uint64_t seed);

/* The options that name a run which ended under this policy. They differ from
 * those given if it was repeated with short stalls (process/runner.h). */
struct options policy_as_run(const struct options *options,
                             enum sim_policy ended_under);

#endif
