/* policy.c - the policy and other settings of a run.
 * Layer: tester/run/setup. See policy.h. */
#include "tester/run/setup/policy.h"

enum sim_policy policy_of_mix(uint64_t seed)
{
    /* By the last digit of the seed. The shares: docs/faults.md. */
    static const enum sim_policy turns[] = {
        SIM_STALL,  SIM_RANDOM, SIM_STALL,      SIM_STALL_LONG, SIM_PCT,
        SIM_RANDOM, SIM_STALL,  SIM_STALL_LONG, SIM_POS,        SIM_RANDOM,
    };
    return turns[seed % (sizeof(turns) / sizeof(turns[0]))];
}

enum sim_policy policy_of_run(const struct options *options, uint64_t seed)
{
    return options->mixed ? policy_of_mix(seed) : options->settings.policy;
}

void options_recall(struct options *options, struct run_settings stored)
{
    const struct run_settings typed = options->settings;
    settings_override(&stored, typed);

    /* These three options can also ask for the default. */
    if (options->policy_given) {
        stored.policy = typed.policy;
    }
    if (options->state_given) {
        stored.state_warns = typed.state_warns;
    }
    if (options->traits_given) {
        stored.ignored_traits = typed.ignored_traits;
    }

    options->settings = stored;
}
