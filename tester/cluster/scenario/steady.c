/* steady.c - the steady load of a timed scenario, and the demand that ends it.
 * Layer: tester/cluster/scenario. See steady.h. */
#include "tester/cluster/scenario/steady.h"

#include "base/assert.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/clients/workload.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/scenario/premise.h"
#include "tester/cluster/scenario/steer.h"

/* With few keys, the clerks see each other's writes. */
enum { CLERKS = 3, KEYS = 2 };

static struct {
    uint64_t pause_ms;
    bool stops;
    struct kv_workload *clerks; /* NULL: the load has none */
} load;

/* A deposed leader gets commands too, so that the logs diverge. */
static void offer_commands(struct cluster *c, void *unused)
{
    (void)unused;
    while (!load.stops) {
        for (int i = 0; i < server_count(c) && !load.stops; i++) {
            if (server_answers(lab_server(c->lab, i)) &&
                state_of(c, i).is_leader) {
                cluster_submit(c, i, random_value(c));
            }
        }
        sleep_ms(load.pause_ms);
    }
}

void steady_begin(struct cluster *c, int pause_ms)
{
    LAB_ASSERT(pause_ms > 0);
    LAB_ASSERT(load.pause_ms == 0);
    load.pause_ms = (uint64_t)pause_ms;

    if (c->lab->clients) {
        load.clerks = workload_new(c, CLERKS, KEYS);
        workload_start(c, load.clerks, 2 * load.pause_ms);
    } else {
        detach(spawn(c, offer_commands, NULL));
    }
}

void steady_stop(void)
{
    load.stops = true;
    if (load.clerks) {
        workload_halt(load.clerks);
    }
}

/* The last reads reveal a write that was lost or repeated. */
static void demand_answers(struct cluster *c, struct call_state *made)
{
    if (!premise_demand(c, made, DEMAND_CALLS, 0)) {
        history_check_rest(c);
        end_not_applicable(c, "demand",
                           "the clerks were still making progress after %d s",
                           DEMAND_S);
    }

    if (load.clerks) {
        renew_time_limit(KEYS * DEMAND_S);
        workload_read_all(c, load.clerks, client_new(c, NULL));
    }
    history_check_rest(c);
}

void steady_demand(struct cluster *c)
{
    /* The thread that demand_calls() starts may outlive this function. */
    static struct call_state made;
    steady_stop();

    for (int i = 0; i < server_count(c); i++) {
        if (!is_running(c, i)) {
            cluster_restart(c, i);
        } else if (!is_connected(c, i)) {
            cluster_connect(c, i);
        }
    }
    premise_make(c, &made);

    if (c->lab->clients) {
        demand_answers(c, &made);
    } else {
        bool is_fair = premise_demand(c, &made, DEMAND_PROGRESS, 0);
        LAB_ASSERT(is_fair);
    }
}
