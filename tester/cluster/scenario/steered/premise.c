/* premise.c - demands progress where every right solution makes it.
 * Layer: tester/cluster/scenario/steered. See premise.h. */
#include "tester/cluster/scenario/steered/premise.h"

#include <stdio.h>

#include "base/assert.h"
#include "tester/cluster/harness/clients/clients_state.h"
#include "tester/cluster/harness/clients/controllers.h"
#include "tester/cluster/harness/clients/ctrler_calls.h"
#include "tester/cluster/harness/clients/locks.h"
#include "tester/cluster/harness/clients/ownership.h"
#include "tester/cluster/harness/clients/versions.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/faults.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/members.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/harness/own.h"
#include "tester/cluster/harness/rsm_calls.h"
#include "tester/cluster/scenario/steered/steer.h"

/* Until what is late has arrived, and a call to a server that was cut off has
 * failed (docs/labs.md §1.3). */
static const sim_ns drain = LABRPC_LATE_MOST + FLOW_QUEUE_MOST + 7 * SIM_SECOND;

static int count_answering(const struct cluster *c)
{
    int count = 0;
    for (int i = 0; i < server_count(c); i++) {
        count += server_answers(&c->lab->servers[i]);
    }
    return count;
}

void premise_calm(struct cluster *c)
{
    tell_thread("premise", NO_ARGS);
    faults_end(c, (struct kept_faults){.classes = FAULTS_CRASHES | FAULTS_CUTS |
                                                  FAULTS_CLERKS});
    if (c->lab->flows) {
        discard_kept(c);
    }
}

/* The minority that stays down or cut off, because a bug may need that. */
static uint64_t find_absent(const struct cluster *c)
{
    const struct lab *lab = c->lab;
    /* If members change or shards move, only all servers are surely enough. */
    if (lab->test->voters || lab->test->groups ||
        2 * count_answering(c) <= lab->count) {
        return 0;
    }

    /* A clerk may wait at a disconnected leader for ever
     * (docs/raft-contract.md, S6 and M2). */
    bool connects_all =
        lab->partitioned || lab->clients || lab->test->service == ROLE_RSM;
    uint64_t absent = 0;
    for (int i = 0; i < lab->count; i++) {
        if (!is_running(c, i) || (!connects_all && !is_connected(c, i))) {
            absent |= UINT64_C(1) << i;
        }
    }
    return absent;
}

void premise_make(struct cluster *c, struct call_state *made)
{
    premise_calm(c);

    /* Convergence needs all servers, so there is nothing to wait for. */
    if (role_is_own(c->lab->test->service)) {
        faults_end(c, (struct kept_faults){0});
    }
    sleep_ns(drain + (disturbance_ends() > sim_now()
                          ? disturbance_ends() - sim_now()
                          : 0));

    uint64_t absent = find_absent(c) & ~(uint64_t)made->ending;
    for (int i = 0; i < server_count(c); i++) {
        if (is_in(made->ending, i)) {
            cluster_crash(c, i);
        }
    }
    made->ending = 0;
    faults_end(c, (struct kept_faults){.servers = absent});
}

/* Calls of the script may still wait for a change that was cut short, so only a
 * new clerk counts. */
static bool demand_shard(struct cluster *c, const struct call_state *made,
                         int shard)
{
    enum { CATCH_UP_MS = 500 };
    char key[] = "a";
    while (role_info(ROLE_SHARDKV)->shard_of(bytes_of_text(key)) != shard) {
        LAB_ASSERT(key[0] < 'z');
        key[0]++;
    }
    if (made->is_served) {
        /* Without its restart, a group may have missed every change. */
        sleep_ms(CATCH_UP_MS * (uint64_t)made->configurations);
        check_shards_answer(c, (const char *[]){key}, 1);
    }
    return made->is_served;
}

static void demand_progress(struct cluster *c)
{
    if (c->lab->clients) {
        struct client *client = client_new(c, NULL);
        kv_put(c, client, "after the faults", "healed");
        client_free(c, client);
    } else {
        c->draws = UINT32_MAX; /* no command of the script was drawn there */
        if (c->lab->test->voters) {
            agree_among(c, all_servers(c));
        } else {
            agree(c, random_value(c), count_answering(c), RETRY);
        }
    }
}

/* ---- Calls that must return -----------------------------------------------*/

/* docs/raft-contract.md, S6 and M2. */
enum { RETURN_S = 60, POLL_MS = 20 };

/* A thread of its own makes the calls, because any of them may hang. A process
 * has one run. */
static struct asker {
    const struct call_state *made;
    sim_ns moved_at; /* its last progress */
    bool executed;   /* a new command of the rsm */
    bool ended;
} asker;

/* The one with the oldest open call, in one of these roles; NULL: none. */
static const struct client *find_waiting(const struct cluster *c,
                                         unsigned roles)
{
    const struct client *at = c->lab->clients->youngest, *found = NULL;
    for (; at; at = at->older) {
        if (at->calls && !at->is_replaced && (at->impl->role & roles) &&
            (!found || at->called_at <= found->called_at)) {
            found = at;
        }
    }
    return found;
}

static bool is_stuck(const struct cluster *c)
{
    sim_ns limit = RETURN_S * SIM_SECOND;
    const struct client *oldest = c->lab->clients ? find_waiting(c, ~0U) : NULL;
    return !asker.ended && sim_now() >= asker.moved_at + limit &&
           (!c->lab->clients ||
            (oldest && sim_now() >= oldest->called_at + limit));
}

static void await_clients(struct cluster *c, unsigned roles)
{
    while (find_waiting(c, roles)) {
        for (struct client *at = c->lab->clients->youngest; at;
             at = at->older) {
            const struct bytes *name = at->calls ? NULL : client_blocks(c, at);
            if (name) {
                asker.moved_at = sim_now();
                client_release(c, at, *name);
            }
        }
        sleep_ms(POLL_MS);
    }
    asker.moved_at = sim_now();
}

/* Something that every group must put into its log. */
static void ask_change(struct cluster *c, struct client *clerk)
{
    enum { GID = 9999 };
    const struct role_info *service = role_info(clerk->impl->role);
    if (service->role == ROLE_CTRLER) {
        ctrler_call(c, clerk, MAP_CALL(JOIN, GID));
        ctrler_call(c, clerk, MAP_CALL(LEAVE, GID));
    } else if (service->shards == 0) {
        kv_put(c, clerk, "after the faults", "healed");
    }
    for (int shard = 0, n = 0; shard < service->shards; n++) {
        char key[KEY_BYTES];
        snprintf(key, sizeof(key), "healed%d", n);
        if (service->shard_of(bytes_of_text(key)) == shard) {
            asker.moved_at = sim_now();
            put_versioned(c, clerk, key, "", get_version(c, clerk, key));
            shard++;
        }
    }
    asker.moved_at = sim_now();
}

/* A handler may wait for its index, so new changes fill the log for a while. */
static void ask_changes(struct cluster *c)
{
    enum { FILL_S = 4, PAUSE_MS = 100 };
    sim_ns end = sim_now() + FILL_S * SIM_SECOND;
    struct client *clerk = client_new(c, NULL);
    do {
        ask_change(c, clerk);
        sleep_ms(PAUSE_MS);
    } while (find_waiting(c, ~0U) && sim_now() < end);
}

static void ask_clients(struct cluster *c, void *unused)
{
    (void)unused;
    /* Only part 5C lets a controller recover while another is at work. */
    await_clients(c, ROLE_CONTROLLER | ROLE_LOCK);
    if (c->lab->clients->has_config) {
        controller_recover(c, client_new_as(c, ROLE_CONTROLLER, NULL));
    }
    if (c->lab->clients->has_config || !c->lab->test->groups) {
        ask_changes(c);
    }
    await_clients(c, ~0U);
    asker.ended = true;
}

static void ask_rsm(struct cluster *c, void *unused)
{
    (void)unused;
    uint64_t value;
    for (int i = 0;
         !counter_submit(c, i % server_count(c), COUNTER_NULL, &value); i++) {
        sleep_ms(POLL_MS);
    }
    asker.executed = true;
    asker.moved_at = sim_now();
    while (asker.made->submitting > 0) {
        sleep_ms(POLL_MS);
    }
    asker.ended = true;
}

static bool demand_calls(struct cluster *c, const struct call_state *made)
{
    const struct lab *lab = c->lab;
    asker = (struct asker){made, .moved_at = sim_now()};
    detach(spawn(c, lab->clients ? ask_clients : ask_rsm, NULL));
    for (int s = 1; s < DEMAND_S && !asker.ended && !is_stuck(c); s++) {
        sleep_ms(1000);
    }
    if (!lab->clients) {
        REQUIRE(c, !is_stuck(c) || asker.executed, "a command is executed",
                "no new command was executed in %d s without faults", RETURN_S);
        REQUIRE(c, !is_stuck(c), "every submission returns",
                "rsm_submit has not returned in %d s without faults", RETURN_S);
        return asker.ended;
    }
    bool is_fair = !lab->test->groups || lab->clients->has_config;
    for (struct client *at = lab->clients->youngest; at; at = at->older) {
        is_fair &= !client_blocks(c, at);
    }
    if (is_fair && is_stuck(c)) {
        const struct client *stuck = find_waiting(c, ~0U);
        lab->clients->named.client = stuck->number;
        cluster_fail(c, "a call returns",
                     "%s of clerk %d has not returned in %d s without faults",
                     stuck->calls, stuck->number, RETURN_S);
    }
    return is_fair && asker.ended;
}

bool premise_suits(const struct lab_test *test, enum demand demand)
{
    enum role service = test->service;
    switch (demand) {
    case DEMAND_LEADER:
        return !service;
    case DEMAND_SHARD:
        return service == ROLE_SHARDKV;
    case DEMAND_CONVERGENCE:
        return role_is_own(service);
    case DEMAND_CALLS:
        return service && !role_is_own(service) &&
               (!test->groups || service == ROLE_SHARDKV1);
    default: /* a clerk must be able to show it by a put */
        return !role_is_own(service) && !test->groups &&
               !(service & (ROLE_LOCK | ROLE_RSM | ROLE_CTRLER));
    }
}

bool premise_demand(struct cluster *c, struct call_state *made,
                    enum demand demand, int shard)
{
    if (!premise_suits(c->lab->test, demand)) {
        return false;
    }
    if (demand == DEMAND_CALLS) {
        return demand_calls(c, made);
    }
    if (demand == DEMAND_CONVERGENCE) {
        return own_demand_convergence(c);
    }
    if (demand == DEMAND_SHARD) {
        return demand_shard(c, made, shard);
    }
    if (demand == DEMAND_LEADER) {
        check_one_leader(c);
    } else {
        demand_progress(c);
    }
    return true;
}
