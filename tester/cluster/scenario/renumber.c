/* renumber.c - gives the servers and clerks of steps other numbers.
 * Layer: tester/cluster/scenario. See renumber.h. */
#include "tester/cluster/scenario/renumber.h"

#include "tester/cluster/scenario/table.h"

static int renumbered(int server, uint32_t kept)
{
    return __builtin_popcount(kept & ((1U << server) - 1));
}

uint32_t servers_renumbered(uint32_t servers, uint32_t kept)
{
    uint32_t result = 0;
    for (int i = 0; i < SCENARIO_SERVERS_MAX; i++) {
        result |= (kept & servers) >> i & 1 ? 1U << renumbered(i, kept) : 0;
    }
    return result;
}

bool step_renumber(struct scenario_step *step, uint32_t kept)
{
    bool possible = true;
    for (const struct key *key = step_table[step->kind].keys; key->name;
         key++) {
        void *at = (char *)step + key->offset;
        if (key->type == KEY_SERVER ||
            (key->type == KEY_LEADER && *(int *)at != THE_LEADER)) {
            possible &= kept >> *(int *)at & 1;
            *(int *)at = renumbered(*(int *)at, kept);
        } else if (key->type == KEY_SERVERS || key->type == KEY_SET ||
                   key->type == KEY_MEMBERS) {
            *(uint32_t *)at = servers_renumbered(*(uint32_t *)at, kept);
        }
    }
    return possible &&
           (step->kind != DO_LINKS || (step->senders && step->receivers));
}

void clerks_renumber(struct scenario_step *steps, size_t count)
{
    int places[LIKE_CLERKS_MAX] = {0}, known = 0; /* from 1 */
    for (struct scenario_step *step = steps; step < steps + count; step++) {
        if (step->caller < 0) {
            int *place = &places[HOST_CLERK(step->caller)];
            *place = *place ? *place : ++known;
            step->caller = HOST_CLERK(*place - 1);
        } else if (step_key(step->kind, "clerk")) {
            int *place = &places[step->numbers[0]];
            *place = *place ? *place : ++known;
            step->numbers[0] = *place - 1;
        }
    }
}
