/* policy.c - words for policies, and which one a run has.
 * Layer: tester/run/setup. See policy.h. */
#include "tester/run/setup/policy.h"

#include <string.h>

#include "tester/cluster/scenario/scenario.h"

_Static_assert((int)POLICY_WORDS == (int)SIM_POLICIES,
               "each policy has a word in tester/cluster/scenario/table.c");

const char *policy_text(enum sim_policy policy)
{
    return policy_words[policy];
}

bool policy_named(const char *text, enum sim_policy *policy)
{
    for (size_t i = 0; i < SIM_POLICIES; i++) {
        if (strcmp(text, policy_words[i]) == 0) {
            *policy = (enum sim_policy)i;
            return true;
        }
    }
    return false;
}

enum sim_policy policy_of_run(const struct options *options, uint64_t seed)
{
    /* By the last digit of the seed. The shares: docs/schedules.md. */
    static const enum sim_policy turns[] = {
        SIM_STALL,  SIM_RANDOM, SIM_STALL,      SIM_STALL_LONG, SIM_PCT,
        SIM_RANDOM, SIM_STALL,  SIM_STALL_LONG, SIM_POS,        SIM_RANDOM,
    };
    return options->mixed ? turns[seed % (sizeof(turns) / sizeof(turns[0]))]
                          : options->policy;
}

struct options policy_as_run(const struct options *options,
                             enum sim_policy ended_under)
{
    struct options own = *options;
    if (ended_under == SIM_STALL) {
        own.mixed = false;
        own.policy = SIM_STALL;
    }
    return own;
}
