/* timed.c - plays the steps of a scenario at given times.
 * Layer: tester/cluster/scenario. See timed.h. */
#include "tester/cluster/scenario/timed.h"

#include <stdio.h>

#include "base/assert.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/scenario/lasting.h"
#include "tester/cluster/scenario/live.h"
#include "tester/cluster/scenario/scenario_test.h"
#include "tester/cluster/scenario/steady.h"
#include "tester/cluster/scenario/steer.h"

/* Long enough for an election and an agreement (docs/raft-contract.md, B5 and
 * B6). */
static const sim_ns after_last = 7 * SIM_SECOND;

/* A message that is to be lost arrives about at its time: a step that was left
 * out, or added, moves it a little. */
static const sim_ns tolerance = 3 * SIM_MS;

/* Before the first step. The scenario is borrowed to the end of the run. */
static void timed_begin(struct cluster *c, const struct scenario *scenario)
{
    if (scenario_has(scenario, DO_DISTURB) ||
        scenario_has(scenario, DO_DELAY) ||
        scenario_has(scenario, DO_PARTITION) ||
        scenario_has(scenario, DO_DEMAND)) {
        control_clients(c, CONTROLLED_CLIENTS_MAX);
    } else if (scenario->drops) {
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

static void delay_links(struct cluster *c, int least_ms, int most_ms)
{
    struct flow_delay delay = {most_ms > 0 ? FLOW_UNIFORM : FLOW_NO_DELAY,
                               (sim_ns)least_ms * SIM_MS,
                               (sim_ns)most_ms * SIM_MS};
    for (int from = 0; from < server_count(c); from++) {
        for (int to = 0; to < server_count(c); to++) {
            if (from != to) {
                set_delay(c, from, to, delay);
            }
        }
    }
}

/* Return false if the step is a fault of the leader, and nobody leads. A
 * command for a server that does not lead is simply left out. */
static bool timed_step(struct cluster *c, const struct scenario_step *step)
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
    case DO_DISTURB:
    case DO_CALM:
        disturb_messages(c, step_disturbance(step));
        break;
    case DO_DELAY:
        delay_links(c, step->numbers[0], step->numbers[1]);
        break;
    case DO_PARTITION:
    case DO_OUTAGE:
        return lasting_begin(c, step);
    case DO_HEAL:
        lasting_heal(c);
        break;
    case DO_LOAD:
        steady_begin(c, step->ms);
        break;
    case DO_DEMAND:
        steady_demand(c);
        break;
    default:
        LAB_BUG("a step of kind %d has a time", (int)step->kind);
    }
    return true;
}

/* A broken rule counts even if a fault was left out, but a pass does not. */
static _Noreturn void end_without_leader(struct cluster *c,
                                         const struct scenario *scenario,
                                         const struct scenario_step *step)
{
    char number[32];
    size_t at = (size_t)(step - scenario->steps);
    history_check_rest(c);

    scenario_enter(c, at);
    snprintf(number, sizeof(number), "step %zu", at + 1);
    end_not_applicable(c, number,
                       "no server led at %.3f s, so that fault was left out; "
                       "the rest of the run broke no rule",
                       (double)step->at_ns / 1e9);
}

void play_times(struct cluster *c, const struct scenario *scenario)
{
    const struct scenario_step *left_out = NULL;
    timed_begin(c, scenario);

    for (size_t i = 0; i < scenario->count; i++) {
        const struct scenario_step *step = &scenario->steps[i];
        lasting_sleep_until(c, (sim_ns)step->at_ns);
        scenario_enter(c, i);
        if (!timed_step(c, step)) {
            tell_thread("no_leader", NO_ARGS);
            left_out = left_out ? left_out : step;
        }
    }

    if (!scenario_has(scenario, DO_DEMAND)) {
        lasting_sleep_until(c, lasting_last_end() + after_last);
        steady_stop();
    }
    if (left_out) {
        end_without_leader(c, scenario, left_out);
    }
}
