/* timed.c - plays the steps of a scenario at given times.
 * Layer: tester/cluster/scenario. See timed.h. */
#include "tester/cluster/scenario/timed.h"

#include "base/assert.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/scenario/play.h"
#include "tester/cluster/scenario/scenario_test.h"

/* Long enough for an election and an agreement (docs/raft-contract.md, B5 and
 * B6). */
static const sim_ns after_last = 7 * SIM_SECOND;

/* A message that is to be lost arrives about at its time: a step that was left
 * out, or added, moves it a little. */
static const sim_ns tolerance = 3 * SIM_MS;

/* Before the first step. The scenario is borrowed to the end of the run. */
static void timed_begin(struct cluster *c, const struct scenario *scenario)
{
    if (scenario->drops) {
        control_flows(c);
    }
    for (size_t i = 0; i < scenario->count; i++) {
        const struct scenario_step *step = &scenario->steps[i];
        sim_ns at = (sim_ns)step->at_ns;
        if (step->kind != DO_DROP) {
            continue;
        }
        if (!c->lab->flows) {
            control_flows(c);
        }
        lose_message(c, step->from, step->to,
                     step->message == A_REPLY ? FLOW_REPLIES : FLOW_REQUESTS,
                     at > tolerance ? at - tolerance : 0, at + tolerance);
    }
}

/* What cannot be done is left out: a command for a server that does not lead.
 */
static void timed_step(struct cluster *c, const struct scenario_step *step)
{
    switch (step->kind) {
    case DO_SUBMIT:
        /* A server that lies still would hold up the steps behind. */
        if (!sim_node_paused(c->lab->servers[step->server].node)) {
            cluster_submit(c, step->server, play_value(c, step->command));
        }
        break;
    case DO_CRASH:
        cluster_crash(c, step->server);
        break;
    case DO_RESTART:
        cluster_restart(c, step->server);
        break;
    case DO_CUT:
        cluster_disconnect(c, step->server);
        break;
    case DO_CONNECT:
        cluster_connect(c, step->server);
        break;
    case DO_STALL:
        pause_server(c, step->server);
        break;
    case DO_RESUME:
        resume_server(c, step->server);
        break;
    case DO_DROP:
        break; /* timed_begin() */
    default:
        LAB_BUG("a step of kind %d has a time", (int)step->kind);
    }
}

void play_times(struct cluster *c, const struct scenario *scenario)
{
    timed_begin(c, scenario);
    for (size_t i = 0; i < scenario->count; i++) {
        const struct scenario_step *step = &scenario->steps[i];
        if ((sim_ns)step->at_ns > sim_now()) {
            sleep_ns((sim_ns)step->at_ns - sim_now());
        }
        scenario_enter(c, i);
        timed_step(c, step);
    }
    sleep_ns(after_last);
}
