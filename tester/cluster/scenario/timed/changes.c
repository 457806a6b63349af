/* changes.c - offers the changes of members that a timed scenario asks for.
 * Layer: tester/cluster/scenario/timed. See changes.h. */
#include "tester/cluster/scenario/timed/changes.h"

#include <stdio.h>

#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/members.h"
#include "tester/cluster/oracle/oracle.h"
#include "tester/cluster/scenario/steered/live.h"
#include "tester/cluster/scenario/steered/steer.h"

enum { CHANGE_TRIES = 40, RETRY_MS = 50 };

/* The last "add" or "remove" that a leader has taken. */
static struct {
    uint64_t term;
    struct raft_members members;
} taken;

static bool has_stopped;

static const char refused[] =
    "the server did not take the change that it was offered";

static const char *offer_as_written(struct cluster *c,
                                    const struct scenario_step *step)
{
    struct raft_members to = {step->voters, step->learners};
    return change_obstacle(c->lab, to) || live_call(c, step) ? refused : NULL;
}

/* A leader builds on its own last change, even before that is committed. */
static const char *offer_difference(struct cluster *c,
                                    const struct scenario_step *step, size_t at)
{
    int leader = newest_leader(c, all_servers(c));
    if (leader < 0) {
        return "no server led";
    }

    uint64_t term = oracle_results(c->lab->oracle, leader).state.term;
    struct raft_members from =
        term == taken.term ? taken.members : members_now(c);
    struct scenario_step change = {
        DO_CHANGE, .server = leader,
        .voters = (uint32_t)(step->kind == DO_ADD ? from.voters | step->with
                                                  : from.voters & ~step->with),
        .learners = (uint32_t)from.learners & ~step->with};
    snprintf(change.command, sizeof(change.command), "step %zu", at + 1);

    if (change.voters == 0) {
        return "no voter would have been left";
    }
    if (change.voters == from.voters && change.learners == from.learners) {
        return step->kind == DO_ADD ? "the server was a voter already"
                                    : "the server was no member";
    }

    const char *refusal = offer_as_written(c, &change);
    if (!refusal) {
        taken.term = term;
        taken.members = (struct raft_members){change.voters, change.learners};
    }
    return refusal;
}

/* A leader refuses a change while another is open, or before it has committed
 * in its term, so an operator would try again. */
const char *changes_offer(struct cluster *c, const struct scenario_step *step,
                          size_t at)
{
    const char *refusal = refused;
    for (int i = 0; i < CHANGE_TRIES && !has_stopped; i++) {
        refusal = step->voters != 0 ? offer_as_written(c, step)
                                    : offer_difference(c, step, at);
        if (!refusal) {
            return NULL;
        }
        sleep_ms(RETRY_MS);
    }
    return refusal;
}

void changes_stop(void)
{
    has_stopped = true;
}
