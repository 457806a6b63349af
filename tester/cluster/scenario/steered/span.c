/* span.c - lets the time of a step pass, or less of it if an event comes first.
 * Layer: tester/cluster/scenario/steered. See span.h.
 *
 * The test polls instead of being woken, so that a tape can repeat the wait as
 * a series of sleeps. */
#include "tester/cluster/scenario/steered/span.h"

#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/oracle/oracle.h"
#include "tester/cluster/scenario/steered/steer.h"

enum {
    ALERT_MS = 1500,
    LATE_LOOK_MS = 20,
    ASK_MS = 100,
    /* A new term is saved, and a vote arrives this soon after its save. */
    AFTER_SAVE_MS = 4,
};

/* Of this run: a process has one. */
static struct {
    bool listens;
    enum trigger trigger; /* that is awaited */
    int missing;          /* occurrences */
    int server;           /* of the last that was missing, plus 1 */
    uint64_t highest, term, led_term;
    sim_ns saved_at;
    size_t sizes[SCENARIO_SERVERS_MAX][SCENARIO_SERVERS_MAX];
} span;

static void occur(enum trigger trigger, int server)
{
    if (trigger == span.trigger && span.missing > 0 && --span.missing == 0) {
        span.server = server + 1;
    }
}

static void hear_rpc(const struct labrpc_event *rpc)
{
    if (rpc->what == LABRPC_RETURNED) {
        occur(ON_REPLY, rpc->to);
    } else if (rpc->what == LABRPC_DELIVERED) {
        size_t *size = &span.sizes[rpc->from][rpc->to];
        occur(ON_REQUEST, rpc->to);
        if (*size > 0 && *size != rpc->content.size) {
            occur(ON_NEW_REQUEST, rpc->to);
        }
        *size = rpc->content.size;
    }
}

static void hear(void *context, const struct event *event)
{
    const struct lab *lab = context;
    if (event->server < 0 || event->server >= lab->count) {
        return; /* a clerk */
    }
    if (event->kind == EVENT_RPC) {
        hear_rpc(event->rpc);
    } else if (event->kind == EVENT_SAVE) {
        span.saved_at = event->at;
        occur(ON_SAVE, event->server);
    } else if (event->kind == EVENT_APPLY && event->apply.what == APPLY_PUT) {
        occur(ON_APPLY, event->server);
        if (event->apply.msg->index > span.highest) {
            span.highest = event->apply.msg->index;
            occur(ON_COMMIT, event->server);
        }
    }
}

/* Terms and leaders show only in what the servers have returned. */
static void notice_states(const struct cluster *c)
{
    for (int i = 0; i < server_count(c); i++) {
        struct raft_state state = oracle_results(c->lab->oracle, i).state;
        if (state.term > span.term) {
            span.term = state.term;
            occur(ON_NEW_TERM, i);
        }
        if (state.is_leader && state.term > span.led_term) {
            span.led_term = state.term;
            occur(ON_NEW_LEADER, i);
        }
    }
}

static void begin(struct cluster *c, const struct scenario_step *step)
{
    if (step->until && !span.listens) {
        span.listens = true;
        observe(hear, c->lab);
    }
    span.missing = span.server = 0;
    notice_states(c);
    span.highest = oracle_highest(c->lab->oracle);
    span.trigger = step->until;
    span.missing = !step->until ? 0 : step->nth > 0 ? step->nth : 1;
    span.saved_at = sim_now(); /* a vote may have been held */
}

void pass_span(struct cluster *c, const struct scenario_step *step, int leader)
{
    const bool asks = step->until >= ON_NEW_TERM;
    int asked_ms = 0;
    begin(c, step);
    for (int ms = 0; ms < step->ms && span.server == 0;) {
        int part = !step->until ? ASK_MS : ms < ALERT_MS ? 1 : LATE_LOOK_MS;
        part = part < step->ms - ms ? part : step->ms - ms;
        pass_ms(c, (uint64_t)part);
        ms += part;
        sim_ns fresh = (sim_ns)(AFTER_SAVE_MS + part) * SIM_MS;
        if (ms < asked_ms + ASK_MS &&
            !(asks && sim_now() <= span.saved_at + fresh)) {
            continue;
        }
        asked_ms = ms;
        for (int i = 0; (asks || leader < 0) && i < server_count(c); i++) {
            state_of(c, i);
        }
        notice_states(c);
        if (leader >= 0 && !state_of(c, leader).is_leader) {
            break;
        }
    }
    span.missing = 0;
}

int span_take_server(void)
{
    int server = span.server - 1;
    span.server = 0;
    return server;
}
