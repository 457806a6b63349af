/* load.c - measures a Raft of the labs.
 * Layer: tester/cluster/scenario. See load.h. */
#include "tester/cluster/scenario/load.h"

#include "base/random.h"
#include "hosts/compare/workload.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/oracle/command.h"

/* How often clients look around. */
static const sim_ns look_ns = SIM_MS / 10;

/* One run per process. */
static struct {
    const struct conditions *is;
    struct figures *figures;
    struct workload work;
    int leader; /* that clients turn to; -1: none */
    uint64_t key;
} load;

/* ---- Network -------------------------------------------------------------*/

static enum flow_fate lose(void *context, const struct flow_message *message,
                           enum flow_fate fate)
{
    (void)context;
    uint64_t draw = random_below(random_at(load.key, message->number), 1000);
    return draw < (uint64_t)load.is->loss_permille ? FLOW_DROP : fate;
}

static void watch(void *context, const struct event *event)
{
    (void)context;
    struct command command;
    if (load.work.begun == 0) {
        return;
    }
    if (event->kind == EVENT_RPC && event->rpc->what == LABRPC_SENT) {
        load.work.messages++;
        /* Commands travel as they are (docs/raft-contract.md, R2). */
        struct bytes rest = event->rpc->content;
        for (uint64_t value; command_next(&rest, &value);) {
            load.work.copies++;
        }
    } else if (event->kind == EVENT_RPC &&
               event->rpc->what == LABRPC_ANSWERED) {
        load.work.messages++;
    } else if (event->kind == EVENT_APPLY &&
               event->apply.what == APPLY_TAKEN_BY_TESTER &&
               event->server == load.leader &&
               command_unpack(event->apply.msg->bytes, &command)) {
        workload_applied(&load.work, (int64_t)command.value, event->at);
    }
}

/* ---- Clients -------------------------------------------------------------*/

/* Give the leader all that it has not got. If it is none any more, try the
 * next server from now on. */
static void offer(struct cluster *c)
{
    int64_t next = workload_next(&load.work);
    while (next >= 0) {
        load.work.offered = next + 1;
        if (!submit(c, load.leader, (uint64_t)next).is_leader) {
            load.leader = (load.leader + 1) % load.is->servers;
            load.work.offered = 0;
            return;
        }
        next = workload_next(&load.work);
    }
}

static void put_load(struct cluster *c)
{
    sim_ns least = (sim_ns)load.is->delay_ns;
    labrpc_latency(c->lab->net, least, least + 2 * (sim_ns)load.is->jitter_ns);
    control_flows(c);
    decide_messages(c, lose, NULL);
    observe(watch, NULL);
    load.leader = check_one_leader(c);
    sleep_ms(1000);
    workload_begin(&load.work, load.is, (int64_t)sim_now());
    while (!workload_done(&load.work, (int64_t)sim_now())) {
        workload_give(&load.work, (int64_t)sim_now());
        offer(c);
        if (workload_crash(&load.work, (int64_t)sim_now())) {
            crash(c, load.leader);
        }
        sim_sleep(look_ns);
    }
    *load.figures = workload_end(&load.work);
}

void load_run(const struct conditions *is, const struct lab_run *run,
              struct verdict *verdict, struct figures *figures)
{
    const struct lab_test test = {
        .name = "load",
        .file = __FILE__,
        .servers = is->servers,
        .body = put_load,
    };
    load.is = is;
    load.figures = figures;
    load.key = random_key_text(run->seed, "load");
    lab_test_run(&test, run, verdict);
}
