/* lasting.c - partitions and outages of a timed scenario.
 * Layer: tester/cluster/scenario. See lasting.h. */
#include "tester/cluster/scenario/lasting.h"

#include "base/assert.h"
#include "tester/cluster/harness/members.h"
#include "tester/cluster/scenario/steer.h"
#include "tester/util/append.h"

struct fault {
    unsigned side; /* of a partition */
    unsigned down; /* the server of an outage, as a set */
    sim_ns ends;   /* SIM_FOREVER: not by itself */
};

/* A fault that has ended has neither a side nor a server. */
static struct fault *faults;
static size_t fault_count;

static bool are_separated(int a, int b)
{
    for (size_t i = 0; i < fault_count; i++) {
        if (is_in(faults[i].side, a) != is_in(faults[i].side, b)) {
            return true;
        }
    }
    return false;
}

/* Unlike partition(), a cut link stays cut when one of its servers restarts. */
static void update_links(struct cluster *c)
{
    for (int from = 0; from < server_count(c); from++) {
        for (int to = 0; to < server_count(c); to++) {
            set_link(c, from, to, FLOW_BOTH,
                     are_separated(from, to) ? FLOW_DROP : FLOW_PASS);
        }
    }

    /* Opening a link does not reopen its flow. */
    set_all_flows(c, FLOW_PASS);
}

bool lasting_begin(struct cluster *c, const struct scenario_step *step)
{
    LAB_ASSERT(step->kind == DO_PARTITION || step->kind == DO_OUTAGE);

    int server = step->server;
    if (step->leader || server == THE_LEADER) {
        server = newest_leader(c, all_servers(c));
    }
    if (server < 0) {
        return false;
    }

    struct fault *fault = APPEND_TO(faults, fault_count);
    *fault = (struct fault){.ends = SIM_FOREVER};
    if (step->for_ms > 0) {
        fault->ends = (sim_ns)step->at_ns + (sim_ns)step->for_ms * SIM_MS;
    }

    if (step->kind == DO_OUTAGE) {
        fault->down = SERVER(server);
        cluster_crash(c, server);
    } else {
        fault->side = step->with | (step->leader ? SERVER(server) : 0);
        update_links(c);
    }
    return true;
}

static void end_fault(struct cluster *c, struct fault *fault)
{
    struct fault was = *fault;
    *fault = (struct fault){.ends = SIM_FOREVER};

    if (was.side != 0) {
        update_links(c);
    }

    for (size_t i = 0; i < fault_count; i++) {
        was.down &= ~faults[i].down;
    }
    if (was.down != 0 && !is_running(c, __builtin_ctz(was.down))) {
        cluster_restart(c, __builtin_ctz(was.down));
    }
}

void lasting_heal(struct cluster *c)
{
    for (size_t i = 0; i < fault_count; i++) {
        if (faults[i].side != 0) {
            end_fault(c, &faults[i]);
        }
    }
}

/* NULL: no fault ends by then. Of two that end together, the older is first. */
static struct fault *next_to_end(sim_ns until)
{
    struct fault *next = NULL;
    for (size_t i = 0; i < fault_count; i++) {
        if (faults[i].ends <= until && (!next || faults[i].ends < next->ends)) {
            next = &faults[i];
        }
    }
    return next;
}

static void sleep_until(sim_ns until)
{
    if (until > sim_now()) {
        sleep_ns(until - sim_now());
    }
}

void lasting_sleep_until(struct cluster *c, sim_ns until)
{
    LAB_ASSERT(until < SIM_FOREVER);

    for (struct fault *next; (next = next_to_end(until)) != NULL;) {
        sleep_until(next->ends);
        end_fault(c, next);
    }
    sleep_until(until);
}

sim_ns lasting_last_end(void)
{
    sim_ns last = sim_now();
    for (size_t i = 0; i < fault_count; i++) {
        if (faults[i].ends != SIM_FOREVER && faults[i].ends > last) {
            last = faults[i].ends;
        }
    }
    return last;
}
