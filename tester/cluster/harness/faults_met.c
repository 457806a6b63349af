/* faults_met.c - which kinds of fault have taken effect in a run.
 * Layer: tester/cluster/harness. See faults_met.h. */
#include "tester/cluster/harness/faults_met.h"

#include <string.h>

#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"

enum { LATE_MS = 100, OUTAGE_S = 60, CALLS_KEPT = 4096, HOSTS_KEPT = 64 };

struct call {
    uint64_t number;
    sim_ns sent_at; /* its request, and later its reply */
    bool is_struck, is_delivered;
};

struct meeting {
    uint64_t *met;
    struct call calls[CALLS_KEPT];
    bool saved_last[HOSTS_KEPT];         /* it has sent nothing since a save */
    bool is_cut[HOSTS_KEPT][HOSTS_KEPT]; /* by cut_calls() */
    sim_ns fails_since[HOSTS_KEPT][HOSTS_KEPT]; /* 0: the last call arrived */
};

static void meet(struct meeting *m, enum fault_kind kind, bool yes)
{
    *m->met |= (uint64_t)yes << kind;
}

/* NULL: the host is a clerk or the tester, or is down. */
static const struct server *running(int host)
{
    const struct lab *lab = lab_running();
    bool is_server = host >= 0 && host < lab->count && lab->servers;
    const struct server *server = is_server ? &lab->servers[host] : NULL;
    return server && server->node && sim_node_up(server->node) ? server : NULL;
}

/* ---- Messages ------------------------------------------------------------*/

static void hear_unreachable(struct meeting *m, const struct labrpc_event *rpc)
{
    const struct server *from = running(rpc->from), *to = running(rpc->to);
    if (!to || !to->wired.rpc || from == to) {
        return;
    }

    bool is_one_way =
        from && from->connected && to->connected && !to->lab->partitioned &&
        m->is_cut[from->index][to->index] && !m->is_cut[to->index][from->index];
    meet(m, is_one_way ? MET_ONE_WAY_CUT : MET_PARTITION, true);
}

static void hear_link(struct meeting *m, const struct labrpc_event *rpc)
{
    if (rpc->from < 0 || rpc->from >= HOSTS_KEPT || rpc->to < 0 ||
        rpc->to >= HOSTS_KEPT) {
        return;
    }

    sim_ns *since = &m->fails_since[rpc->from][rpc->to];
    if (rpc->what == LABRPC_DELIVERED) {
        *since = 0;
    } else if (rpc->what == LABRPC_SENT && rpc->why == LABRPC_FINE) {
        m->is_cut[rpc->from][rpc->to] = false;
    } else if (rpc->what == LABRPC_FAILED && rpc->why == LABRPC_UNREACHABLE) {
        *since = *since ? *since : sim_now();
        meet(m, MET_OUTAGE, sim_now() - *since >= OUTAGE_S * SIM_SECOND);
    }

    m->saved_last[rpc->from] &= rpc->what != LABRPC_SENT;
    m->saved_last[rpc->to] &= rpc->what != LABRPC_ANSWERED;
}

static void hear_rpc(struct meeting *m, const struct labrpc_event *rpc)
{
    struct call *call = &m->calls[rpc->call % CALLS_KEPT];
    hear_link(m, rpc);
    meet(m, MET_LOSS, rpc->why == LABRPC_LOST || rpc->why == LABRPC_DROPPED);
    if (rpc->what == LABRPC_SENT) {
        *call = (struct call){rpc->call, .sent_at = sim_now()};
        if (rpc->why == LABRPC_UNREACHABLE) {
            hear_unreachable(m, rpc);
        }
    }
    if (call->number != rpc->call) {
        return;
    }

    /* A message that merely waits for a paused server is not late. */
    bool is_late =
        call->is_struck && sim_now() - call->sent_at >= LATE_MS * SIM_MS;
    if (rpc->what == LABRPC_DELIVERED) {
        meet(m, MET_REPEAT, call->is_delivered);
        meet(m, MET_LATE_REQUEST, is_late && !call->is_delivered);
        call->is_delivered = true;
    } else if (rpc->what == LABRPC_ANSWERED) {
        *call = (struct call){rpc->call, sim_now(), .is_delivered = true};
    } else if (rpc->what == LABRPC_RETURNED) {
        meet(m, MET_LATE_REPLY, is_late);
    }
    call->is_struck |= rpc->what == LABRPC_LATE;
}

/* ---- Steps ---------------------------------------------------------------*/

static int64_t argument(const struct event_step *step, const char *name)
{
    for (const struct step_arg *arg = step->args; arg->name; arg++) {
        if (strcmp(arg->name, name) == 0) {
            return arg->value;
        }
    }
    return 0;
}

static void hear_step(struct meeting *m, const struct server *server,
                      const struct event_step *step)
{
    if (strcmp(step->name, "struck") == 0) {
        uint64_t number = (uint64_t)argument(step, "call");
        struct call *call = &m->calls[number % CALLS_KEPT];
        call->is_struck |= call->number == number;
    }
    if (!server) {
        return;
    }

    if (strcmp(step->name, "crash") == 0) {
        meet(m, MET_CRASH, true);
        meet(m, MET_CRASH_AFTER_SAVE, m->saved_last[server->index]);
        m->saved_last[server->index] = false;
    } else if (strcmp(step->name, "cut_calls") == 0) {
        m->is_cut[server->index][argument(step, "to")] = true;
    } else if (strcmp(step->name, "pause") == 0) {
        meet(m, MET_PAUSE, true);
    } else if (strcmp(step->name, "release_held") == 0) {
        meet(m, MET_STALL, sim_node_holding(server->node));
    } else if (strcmp(step->name, "set_clock") == 0) {
        meet(m, MET_WRONG_CLOCK,
             argument(step, "numerator") != argument(step, "denominator"));
    } else if (strcmp(step->name, "step_clock") == 0) {
        meet(m, MET_WRONG_CLOCK, argument(step, "ms") != 0);
    }
}

static void hear(void *meeting, const struct event *event)
{
    struct meeting *m = meeting;
    if (event->kind == EVENT_END || !lab_running() ||
        lab_running()->body_done) {
        return;
    }

    const struct server *server = running(event->server);
    if (event->kind == EVENT_RPC) {
        hear_rpc(m, event->rpc);
    } else if (event->kind == EVENT_STEP || event->kind == EVENT_THREAD) {
        hear_step(m, server, &event->step);
    } else if (event->kind == EVENT_SAVE && server) {
        meet(m, MET_SLOW_SAVE, server->save_ms > 0);
        m->saved_last[server->index] = true;
    } else if (event->kind == EVENT_STALL && server) {
        meet(m, event->stall.whole ? MET_PAUSE : MET_STALL,
             event->stall.ns >= LATE_MS * SIM_MS);
    }
}

void faults_met_watch(uint64_t *met)
{
    struct meeting *m = lab_xcalloc(1, sizeof(*m));
    m->met = met;
    observe(hear, m);
}
