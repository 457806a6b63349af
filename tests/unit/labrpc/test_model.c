/* test_model.c - drawn uses of network.h and labrpc.h, against a plain model.
 * Layer: tests. Several networks share servers, which are replaced and deleted,
 * and meet their methods in any order.
 *
 * Law: A call reaches the handler that it names, however many networks share
 * its server. */
#include <check.h>
#include <stdio.h>

#include "base/random.h"
#include "labrpc/network.h"
#include "tests/support/seeds.h"
#include "tests/support/sim_helper.h"
#include "tests/support/suites.h"

enum { NETWORKS = 3, NAMES = 3, ENDS = 3, SERVERS = 3, SERVICES = 2 };
enum { METHODS = 3, STEPS = 400, NONE = -1 };

static const char *const names[] = {"a", "b", "c"};
static const char *const services[SERVICES] = {"Left", "Right.Inner"};

/* ---- Handlers that say who they are --------------------------------------*/

struct witness {
    int64_t server, service;
    uint64_t handled;
};

RECORD(question, INT(number));
RECORD(answer, INT(number) INT(server) INT(service) INT(method));

#define TELLING_METHOD(name, index)                                            \
    LABRPC_METHOD(witness, Left, name, question, answer);                      \
    void on_##name(struct witness *self, const struct question *args,          \
                   struct answer *reply)                                       \
    {                                                                          \
        self->handled++;                                                       \
        *reply =                                                               \
            (struct answer){args->number, self->server, self->service, index}; \
    }

TELLING_METHOD(First, 0)
TELLING_METHOD(Second, 1)
TELLING_METHOD(Third, 2)

/* A list may begin anywhere in this ring. */
static const struct labrpc_method *const ring[] = {
    &rpc_First, &rpc_Second, &rpc_Third, &rpc_First, &rpc_Second};

/* ---- The model -----------------------------------------------------------*/

struct model_server {
    struct labrpc_server *real;
    struct witness witnesses[SERVICES];
    const struct labrpc_method *methods[SERVICES][METHODS + 1];
    uint64_t requests;
};

/* End i is host i, and calls host ENDS. */
struct model_end {
    struct labrpc_end *real;
    int name;
    bool enabled, spared;
    uint64_t replies;
};

struct model_network {
    struct labrpc_network *real;
    struct model_end ends[ENDS];
    int bound[NAMES];
    struct labrpc_faults faults[ENDS + 1][ENDS + 1];
    uint64_t calls;
};

static struct model_server servers[SERVERS];
static struct model_network networks[NETWORKS];
static uint64_t stream, draws, answered;
static int64_t servers_made;

static const sim_ns latency = 3 * SIM_MS;

static int below(int bound)
{
    return (int)random_below(random_at(stream, draws++), (uint64_t)bound);
}

static void make_server(struct model_server *server)
{
    *server = (struct model_server){.real = labrpc_server_new(NULL)};
    servers_made++;

    for (int i = 0; i < SERVICES; i++) {
        server->witnesses[i] = (struct witness){servers_made, i, 0};
        memcpy(server->methods[i], ring + below(METHODS),
               METHODS * sizeof(ring[0]));
        labrpc_server_add(server->real, services[i], &server->witnesses[i],
                          server->methods[i]);
    }
}

static void make_end(struct model_network *net, int i)
{
    net->ends[i] = (struct model_end){
        .real = labrpc_end_new(net->real, names[i]), .name = NONE};
    labrpc_assign_end(net->real, names[i], i, ENDS);
}

static void make_network(struct model_network *net)
{
    *net = (struct model_network){.real = labrpc_new(stream + draws)};
    labrpc_latency(net->real, latency, latency);

    for (int i = 0; i < ENDS; i++) {
        make_end(net, i);
    }
    for (int i = 0; i < NAMES; i++) {
        net->bound[i] = NONE;
    }
}

static void bind_name(struct model_network *net, int name, int server)
{
    net->bound[name] = server;
    if (server == NONE) {
        labrpc_delete_server(net->real, names[name]);
    } else {
        labrpc_add_server(net->real, names[name], servers[server].real);
    }
}

static void replace_server(int server)
{
    for (int i = 0; i < NETWORKS * NAMES; i++) {
        if (networks[i / NAMES].bound[i % NAMES] == server) {
            bind_name(&networks[i / NAMES], i % NAMES, NONE);
        }
    }

    labrpc_server_free(servers[server].real);
    make_server(&servers[server]);
}

/* A host, LABRPC_ANY_HOST, or all hosts from one on. */
struct hosts {
    int pattern, first, last;
};

static struct hosts draw_hosts(void)
{
    int host = below(ENDS + 1);
    return below(2) ? (struct hosts){host, host, host}
                    : (struct hosts){LABRPC_HOSTS_FROM(host), host, ENDS};
}

/* Rates of 0 and 1 and fixed delays leave nothing to the network's draws. */
static void set_faults(struct model_network *net)
{
    struct hosts from = draw_hosts();
    struct hosts to = draw_hosts();
    struct labrpc_faults faults = {.drop = below(4) == 0};
    faults.delay_least = faults.delay_most = (sim_ns)below(3) * 10 * SIM_MS;
    labrpc_set_faults(net->real, from.pattern, to.pattern, faults);

    for (int i = from.first; i <= from.last; i++) {
        for (int k = to.first; k <= to.last; k++) {
            net->faults[i][k] = faults;
        }
    }
}

/* ---- Calls ---------------------------------------------------------------*/

struct expected {
    struct model_server *server; /* that handles the request; NULL: none */
    bool replies;
    sim_ns round_trip;
};

static struct expected expected_of(const struct model_network *net, int i)
{
    const struct model_end *end = &net->ends[i];
    struct labrpc_faults there = net->faults[i][ENDS];
    struct labrpc_faults back = net->faults[ENDS][i];
    if (end->spared) {
        there = back = (struct labrpc_faults){.drop = 0};
    }

    if (!end->enabled || end->name == NONE || net->bound[end->name] == NONE ||
        there.drop > 0) {
        return (struct expected){.server = NULL};
    }
    return (struct expected){
        .server = &servers[net->bound[end->name]],
        .replies = back.drop == 0,
        .round_trip = (there.delay_most ? there.delay_most : latency) +
                      (back.delay_most ? back.delay_most : latency)};
}

static void call_or_send(struct model_network *net, int i)
{
    struct expected expected = expected_of(net, i);
    int service = below(SERVICES);
    int method = below(METHODS);
    struct question question = {below(1000)};
    struct answer answer = {0};
    char name[32];
    snprintf(name, sizeof(name), "%s.%s", services[service],
             ring[method]->name);

    net->calls++;
    if (expected.server) {
        expected.server->requests++;
    }

    if (below(5) == 0) {
        labrpc_send(net->ends[i].real, name, &record_question, &question);
        sim_sleep(SIM_SECOND);
        return;
    }

    sim_ns began = sim_now();
    bool replied = labrpc_call(net->ends[i].real, name, &record_question,
                               &question, &record_answer, &answer);
    ck_assert_int_eq(replied, expected.replies);
    if (!expected.replies) {
        return;
    }

    ck_assert_int_eq(answer.server, expected.server->witnesses[0].server);
    ck_assert_int_eq(answer.service, service);
    ck_assert_int_eq(answer.method, method);
    ck_assert_int_eq(answer.number, question.number);
    ck_assert_uint_eq((sim_now() - began) / SIM_MS,
                      expected.round_trip / SIM_MS);
    net->ends[i].replies++;
    answered++;
}

static void compare_counts(const struct model_network *net)
{
    ck_assert_uint_eq(labrpc_total_count(net->real), net->calls);

    for (int i = 0; i < ENDS; i++) {
        ck_assert_uint_eq(labrpc_replies(net->ends[i].real),
                          net->ends[i].replies);
    }
    for (int i = 0; i < NAMES; i++) {
        int bound = net->bound[i];
        ck_assert_uint_eq(labrpc_count(net->real, names[i]),
                          bound == NONE ? 0 : servers[bound].requests);
    }
    for (int i = 0; i < SERVERS; i++) {
        ck_assert_uint_eq(servers[i].witnesses[0].handled +
                              servers[i].witnesses[1].handled,
                          servers[i].requests);
    }
}

/* ---- A run ---------------------------------------------------------------*/

static void take_step(struct model_network *net, int i)
{
    struct model_end *end = &net->ends[i];
    int what = below(100);

    if (what < 1) {
        labrpc_free(net->real);
        make_network(net);
    } else if (what < 3) {
        replace_server(below(SERVERS));
    } else if (what < 5) {
        labrpc_end_delete(net->real, names[i]);
        make_end(net, i);
    } else if (what < 20) {
        bind_name(net, i, below(8) == 0 ? NONE : below(SERVERS));
    } else if (what < 32) {
        end->name = below(NAMES);
        labrpc_connect(net->real, names[i], names[end->name]);
    } else if (what < 44) {
        end->enabled = below(8) != 0;
        labrpc_enable(net->real, names[i], end->enabled);
    } else if (what < 47) {
        end->spared = below(2);
        labrpc_spare(end->real, end->spared);
    } else if (what < 53) {
        set_faults(net);
    } else {
        call_or_send(net, i);
    }
}

static void play(void *)
{
    for (int i = 0; i < SERVERS; i++) {
        make_server(&servers[i]);
    }
    for (int i = 0; i < NETWORKS; i++) {
        make_network(&networks[i]);
    }

    for (int step = 0; step < STEPS; step++) {
        struct model_network *net = &networks[below(NETWORKS)];
        take_step(net, below(ENDS));
        compare_counts(net);
    }

    for (int i = 0; i < NETWORKS; i++) {
        labrpc_free(networks[i].real);
    }
    for (int i = 0; i < SERVERS; i++) {
        labrpc_server_free(servers[i].real);
    }
}

START_TEST(each_call_does_what_the_model_says)
{
    uint64_t seeds = test_seeds(500);
    for (stream = 1; stream <= seeds; stream++) {
        draws = 0;
        sim_ok(stream, SIM_RANDOM, play, NULL);
    }

    /* Calls that all fail would compare no handler. */
    ck_assert_uint_gt(answered, 10 * seeds);
}
END_TEST

SUITE(labrpc_model)
{
    Suite *suite = suite_create("labrpc_model");
    TCase *all = tcase_create("model");
    tcase_add_test(all, each_call_does_what_the_model_says);
    suite_add_tcase(suite, all);
    return suite;
}
