/* groups.c - what a scenario with groups may do.
 * Layer: tester/cluster/scenario. See groups.h. */
#include "tester/cluster/scenario/groups.h"

/* The groups that have joined before this step, a bit for each. */
static unsigned members(const struct scenario *scenario,
                        const struct scenario_step *step)
{
    unsigned groups = 0;
    for (const struct scenario_step *at = scenario->steps; at < step; at++) {
        if (at->kind == DO_JOIN || at->kind == DO_LEAVE) {
            groups ^= 1U << at->group;
        }
    }
    return groups;
}

const char *groups_missing(enum scenario_kind kind)
{
    if (kind == DO_READ) {
        return "this step needs \"groups\": add them, or use \"read_index\" to "
               "read at a Raft";
    }
    return "this step needs groups: add \"groups\": 2 beside \"servers\"";
}

const char *groups_objection(const struct scenario *scenario,
                             const struct scenario_step *step)
{
    enum scenario_kind kind = step->kind;
    if (scenario->groups == 0) {
        return NULL;
    }
    if (scenario->clerks > 0) {
        return "leave out \"clerks\": with \"groups\" each call has its own";
    }
    unsigned joined = members(scenario, step), group = 1U << step->group;
    if (step->at_ns > 0 ||
        !(is_shard_step(kind) || kind == DO_CRASH || kind == DO_RESTART)) {
        return "with \"groups\" the steps are join, leave, move, write, read, "
               "isolate, heal, crash and restart, without \"at_ns\"";
    }
    if (kind == DO_JOIN) {
        return joined & group ? "this group has joined already" : NULL;
    }
    if (joined == 0) {
        return "begin with a join: until then no group has a shard";
    }
    if ((kind == DO_LEAVE || kind == DO_MOVE) && !(joined & group)) {
        return "this group is not in the configuration: let it join first";
    }
    if (kind == DO_LEAVE && joined == group) {
        return "the last group cannot leave: let another join first";
    }
    return NULL;
}
