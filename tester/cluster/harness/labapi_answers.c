/* labapi_answers.c - the deadlines of labapi/test_answers.h.
 * Layer: tester/cluster/harness. See own.h. */
#include "tester/cluster/harness/own.h"

#include <string.h>

#include "labapi/test_answers.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/subject.h"
#include "tester/cluster/harness/test_thread.h"

enum { DEADLINE_MS_MOST = 100000 };

static struct deadline usual;

void test_demand_answers(struct cluster *c, int ms,
                         const struct test_rule *rule)
{
    own_check_range(c, "the deadline", ms, 1, DEADLINE_MS_MOST);
    usual = (struct deadline){ms, rule};
}

bool test_call_within(struct cluster *c, int ms, const struct test_rule *rule,
                      int server, const struct test_rpc *rpc, const void *args,
                      void *reply)
{
    own_check_range(c, "the deadline", ms, 1, DEADLINE_MS_MOST);
    return own_call(c, (struct deadline){ms, rule}, server, rpc, args, reply);
}

/* The way of the request and of the reply is not the server's time. */
static sim_ns allowance(const struct own_call *call)
{
    return (sim_ns)call->deadline.ms * SIM_MS + 2 * SERVICE_LATENCY_MOST;
}

static bool is_overdue(const struct own_call *call)
{
    const struct server *server = lab_server(call->c->lab, call->server);
    return server_runs(server) && server->life == call->life &&
           sim_node_running_time(server->node) - call->ran > allowance(call);
}

static void fail(void *overdue)
{
    const struct own_call *call = overdue;
    subject_is_call(call->server, call->called);
    test_fail(call->c, call->deadline.rule,
              "server %d has not answered %s within %d ms; the call began at "
              "%.3f s",
              call->server, strchr(call->rpc->name, '.') + 1, call->deadline.ms,
              (double)call->called / 1e9);
}

/* A timer cannot end the run, so a thread does. The checks thin out and end,
 * because the server may be paused for good. */
static void check_deadline(void *open)
{
    struct own_call *call = open;
    sim_ns age = sim_now() - call->called;
    call->is_late = is_overdue(call);
    if (call->is_late) {
        sim_spawn("deadline", fail, call);
    } else if (age < OWN_TIME_LIMIT_S_MOST * SIM_SECOND) {
        call->timer =
            sim_after(allowance(call) + age / 8 + SIM_MS, check_deadline, call);
    }
}

void own_deadline_begin(struct own_call *call)
{
    const struct server *server = lab_server(call->c->lab, call->server);
    call->deadline = call->deadline.rule ? call->deadline : usual;
    if (call->deadline.rule) {
        test_note_rule(call->deadline.rule);
        call->life = server->life;
        call->ran = sim_node_running_time(server->node);
        check_deadline(call);
    }
}

void own_deadline_end(struct own_call *call)
{
    sim_cancel(call->timer);
    if (call->deadline.rule && (call->is_late || is_overdue(call))) {
        fail(call);
    }
}

unsigned own_awake(const struct cluster *c)
{
    unsigned set = 0;
    for (int i = 0; i < c->lab->count; i++) {
        const struct server *server = lab_server(c->lab, i);
        set |= (unsigned)(server_runs(server) && !sim_node_paused(server->node))
               << i;
    }
    return set;
}

struct question {
    void (*ask)(struct cluster *c, int server);
    int server;
};

static void put_question(struct cluster *c, void *argument)
{
    const struct question *question = argument;
    question->ask(c, question->server);
}

void test_ask_each(struct cluster *c,
                   void (*ask)(struct cluster *c, int server))
{
    struct question questions[LAB_SERVERS_MAX];
    struct helper *helpers[LAB_SERVERS_MAX];
    int count = 0;
    own_need_virtual_time(c);
    for (unsigned left = own_awake(c); left != 0; left &= left - 1, count++) {
        questions[count] = (struct question){ask, __builtin_ctz(left)};
        helpers[count] = test_spawn(c, put_question, &questions[count]);
    }
    join_all(helpers, count);
}
