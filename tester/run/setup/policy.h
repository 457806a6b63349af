/* policy.h - the policy (docs/faults.md) and other settings of a run.
 * Layer: tester/run/setup. */
#ifndef TESTER_RUN_SETUP_POLICY_H
#define TESTER_RUN_SETUP_POLICY_H

#include <stdbool.h>
#include <stdint.h>

#include "sim/sim.h"
#include "tester/cluster/tape/settings_table.h"
#include "tester/run/setup/options.h"

/* The policy that "mixed" gives to a seed. */
enum sim_policy policy_of_mix(uint64_t seed);

/* The policy of the run with this seed: with "mixed" they take turns. */
enum sim_policy policy_of_run(const struct options *options, uint64_t seed);

/* Take the settings of a stored run, except for those that the user has typed.
 */
void options_recall(struct options *options, struct run_settings stored);

#endif
