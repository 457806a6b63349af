/* calm.c - does the test hold anything up?
 * Layer: tester/cluster/harness. See calm.h. */
#include "tester/cluster/harness/calm.h"

#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/harness/servers.h"

/* A follower hears its leader within 300 ms (docs/raft-contract.md, R5), and
 * the way of a message. */
#define CALM_AFTER (400 * SIM_MS)

void calm_note_step(struct lab *lab, const struct step_type *type,
                    const struct step_arg *args)
{
    lab->last_step = sim_now();
    if (lab->flows || lab->was_hindered) {
        return;
    }

    /* The second sentence of such a step is the one that takes it back. */
    lab->was_hindered =
        (type->traits & (SLOWS | HINDERS)) && !(type->traits & IS_FOLLOWED) &&
        !(type->otherwise && args[type->argument].value == type->value);
}

bool lab_was_calm(const void *context, sim_ns since)
{
    const struct lab *lab = context;
    sim_ns now = sim_now();
    if (now < lab->last_step + CALM_AFTER || now < since + CALM_AFTER ||
        lab->flows || lab->was_hindered || lab->partitioned ||
        lab->reordering || lab->stalling || !labrpc_is_reliable(lab->net)) {
        return false;
    }
    for (int i = 0; i < lab->count; i++) {
        if (!server_answers(&lab->servers[i]) || lab->servers[i].clock_set) {
            return false;
        }
    }
    return true;
}
