/* members.c - what a scenario with links or changing members may do.
 * Layer: tester/cluster/scenario. See members.h. */
#include "tester/cluster/scenario/members.h"

static bool needs_members(const struct scenario_step *step)
{
    return step->voters != 0 || step->kind == DO_TRANSFER ||
           step->kind == DO_READ_INDEX || step->kind == DO_SETTLE;
}

const char *members_objection(const struct scenario *scenario,
                              const struct scenario_step *step)
{
    if (scenario->voters == 0 && needs_members(step)) {
        return "this step needs the first voters: add \"voters\": [0, 1, 2] or "
               "the like beside \"servers\"";
    }
    if (scenario->voters != 0 &&
        (scenario->groups > 0 || scenario->clerks > 0 || scenario->service ||
         is_clerk_step(step->kind))) {
        return "leave out \"voters\": below a service the members never change";
    }
    if (step->learners != 0 && step->voters == 0) {
        return "add \"voters\": a change names all members, not only the new "
               "ones";
    }
    if ((step->voters & step->learners) != 0) {
        return "no server can be both a voter and a learner: remove it from "
               "one list";
    }
    if (step->server == THE_LEADER && step->reach != 0) {
        return "add \"server\", or leave out \"reach\"";
    }
    if (step->kind == DO_LINK && step->from == step->to) {
        return "a link joins two servers: \"from\" and \"to\" must differ";
    }
    return NULL;
}
