/* premise.c - demands progress where every right Raft makes it.
 * Layer: tester/cluster/scenario. See premise.h. */
#include "tester/cluster/scenario/premise.h"

#include "base/assert.h"
#include "tester/cluster/harness/clients/clients.h"
#include "tester/cluster/harness/clients/ownership.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/members.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/harness/partition.h"
#include "tester/cluster/scenario/steer.h"

/* Until what is late has arrived, and a call to a server that was cut off has
 * failed (docs/labs.md §1.3). */
static const sim_ns drain = LABRPC_LATE_MOST + FLOW_QUEUE_MOST + 7 * SIM_SECOND;

static void mend_flows(struct cluster *c)
{
    struct flow_message message;
    for (int i = 0; i < server_count(c); i++) {
        for (int k = 0; k < server_count(c); k++) {
            set_link(c, i, k, FLOW_BOTH, FLOW_PASS);
        }
    }
    for (int i = 0; i < server_count(c); i++) {
        set_links(c, i, all_servers(c), FLOW_PASS);
    }
    while (flow_kept(c->lab->net, 0, &message)) {
        discard_message(c, message.number);
    }
}

static int count_answering(const struct cluster *c)
{
    int count = 0;
    for (int i = 0; i < server_count(c); i++) {
        count += server_answers(&c->lab->servers[i]);
    }
    return count;
}

void premise_make(struct cluster *c, struct call_state *made)
{
    tell_thread("premise", NO_ARGS);
    end_message_faults(c);
    set_long_stalls(c, false);
    set_reliable(c, true);
    set_long_reordering(c, false);
    if (c->lab->flows) {
        mend_flows(c);
    }
    for (int i = 0; i < server_count(c); i++) {
        crash_at(c, i, SIM_BEFORE_SAVE, 0);
        mend_server(c, i);
    }
    sleep_ns(drain + (disturbance_ends() > sim_now()
                          ? disturbance_ends() - sim_now()
                          : 0));
    /* If members change or shards move, only all servers are surely enough. */
    bool too_few = c->lab->test->voters || c->lab->test->groups ||
                   2 * count_answering(c) <= server_count(c);
    for (int i = 0; i < server_count(c); i++) {
        if (is_in(made->ending, i) || (too_few && !is_running(c, i))) {
            cluster_restart(c, i);
        }
    }
    made->ending = 0;
    /* A clerk may wait at a disconnected leader for ever
     * (docs/raft-contract.md, S6). */
    if (too_few || c->lab->partitioned || c->lab->clients) {
        cluster_connect_all(c);
    }
    for (size_t i = 0; i < made->client_count; i++) {
        if (made->clients[i]) {
            client_connect(c, made->clients[i], NULL);
        }
    }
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

bool premise_demand(struct cluster *c, struct call_state *made,
                    enum demand demand, int shard)
{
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
