/* policy.c - words for policies, and which one a run has.
 * Layer: tester/cli. See policy.h. */
#include "tester/cli/policy.h"

#include <string.h>

static const char *const policies[] = {
    [SIM_RANDOM] = "random",
    [SIM_FIFO] = "fifo",
    [SIM_PCT] = "pct",
    [SIM_STALL] = "stall",
    [SIM_STALL_LONG] = "stall-long",
    [SIM_POS] = "pos",
    [SIM_SURW] = "surw",
};

const char *policy_text(enum sim_policy policy)
{
    return policies[policy];
}

bool policy_named(const char *text, enum sim_policy *policy)
{
    for (size_t i = 0; i < sizeof(policies) / sizeof(policies[0]); i++) {
        if (strcmp(text, policies[i]) == 0) {
            *policy = (enum sim_policy)i;
            return true;
        }
    }
    return false;
}

enum sim_policy policy_of_run(const struct options *options, uint64_t seed)
{
    static const enum sim_policy turns[] = {SIM_STALL, SIM_RANDOM, SIM_RANDOM,
                                            SIM_RANDOM};
    return options->mixed ? turns[seed % (sizeof(turns) / sizeof(turns[0]))]
                          : options->policy;
}
