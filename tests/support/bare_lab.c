/* bare_lab.c - the state of a lab's run, without any code under test.
 * Layer: tests. See bare_lab.h. */
#include "tests/support/bare_lab.h"

#include <check.h>
#include <stdio.h>

#include "tester/cluster/oracle/oracle.h"
#include "tests/support/junk.h"

static struct lab lab;
static struct server servers[LAB_SERVERS_MAX];
static struct world *world; /* its one server stands for every receiver */
static void (*run_body)(struct lab *lab);

static void fail_test(void *, const char *rule, const char *what)
{
    ck_abort_msg("the oracle finds: %s: %s", rule, what);
}

static void boot(struct server *server, int index)
{
    *server = (struct server){.lab = &lab,
                              .group = &lab.groups[0],
                              .index = index,
                              .node = sim_node_new("server", index)};
    lab_peer_init(&server->wired, lab.net, server->node, lab.count);
    lab_peer_new_ends(&server->wired, 1);
    lab_peer_boot(&server->wired);
}

static void run(void *)
{
    world = world_new(1, false);
    lab.net = world->net;
    lab.oracle = oracle_new(0, lab.count, fail_test, NULL);
    lab.groups[0] = (struct group){
        .role = lab.test->service, .count = lab.count, .oracle = lab.oracle};
    for (int i = 0; i < lab.count; i++) {
        boot(&servers[i], i);
    }

    run_body(&lab);
}

const struct verdict *bare_lab_run(const struct lab_test *test,
                                   void (*body)(struct lab *lab))
{
    static struct verdict verdict;
    lab = (struct lab){.test = test,
                       .verdict = &verdict,
                       .count = test->servers,
                       .servers = servers,
                       .group_count = 1};
    run_body = body;
    lab_set_running(&lab);

    sim_run(&(struct sim_options){.seed = 1}, run, NULL, &verdict.run);
    return &verdict;
}

void bare_lab_deliver(int from, int to, struct bytes content, bool has_reply)
{
    struct junk_pieces args = {.raw = content}, reply = {0};
    static int messages;
    char name[32];
    snprintf(name, sizeof(name), "message %d", ++messages);
    struct labrpc_end *end = world_end(world, name, "server");
    labrpc_assign_end(lab.net, name, from, to);

    if (has_reply) {
        ck_assert(call_Turn(end, &args, &reply));
        FREE(junk_pieces, &reply);
    } else {
        labrpc_send(end, "Junk.Turn", &record_junk_pieces, &args);
        sim_sleep(SIM_SECOND);
    }
}
