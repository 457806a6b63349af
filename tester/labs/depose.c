/* depose.c - a group loses its leader, and all that it has not committed.
 * Layer: tester/labs. See depose.h. */
#include "tester/labs/depose.h"

#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/groups.h"
#include "tester/cluster/harness/lab.h"
#include "tester/labs/strict.h"

/* SETTLE_MS covers a heartbeat (docs/raft-contract.md, R5). These waits only
 * steer: if one is too short, the test shows less, but demands no more. */
enum { DELAY_MS = 5, POLL_MS = 50, SETTLE_MS = 400, ELECTION_MS = 10000 };

unsigned group_members(const struct cluster *c, int group)
{
    return (SERVER(group_size(c, group)) - 1) << group_server(c, group, 0);
}

void set_between(struct cluster *c, int one, int other, enum flow_fate fate)
{
    for (int i = 0; i < group_size(c, one); i++) {
        set_links(c, group_server(c, one, i), group_members(c, other), fate);
    }
}

void require_control(struct cluster *c)
{
    if (sim_is_real()) {
        not_applicable(c, "begin", "messages of real threads cannot be kept");
    }
    control_flows(c);
}

void slow_down_groups(struct cluster *c)
{
    const struct flow_delay delay = {FLOW_CONSTANT, DELAY_MS * SIM_MS,
                                     DELAY_MS * SIM_MS};
    require_control(c);
    for (int group = 1; group < group_count(c); group++) {
        int size = group_size(c, group);
        for (int i = 0; i < size * size; i++) {
            set_delay(c, group_server(c, group, i / size),
                      group_server(c, group, i % size), delay);
        }
    }
}

int await_leader(struct cluster *c, int group)
{
    int leader = find_leader_of(c, group);
    return leader >= 0 ? leader : group_leader(c, group);
}

void sever_leader(struct cluster *c, int group, int leader)
{
    history_note_fault(c->lab,
                       "server %d, the leader of group %d, is cut off from it",
                       leader, group_gid(c, group));
    set_links(c, leader, group_members(c, group), FLOW_DROP);
}

bool await_one_of(struct cluster *c, int group, unsigned servers)
{
    int led = 0;
    for (int ms = 0; ms < ELECTION_MS && led < SETTLE_MS; ms += POLL_MS) {
        sleep_ms(POLL_MS);
        int leader = find_leader_of(c, group);
        led = leader >= 0 && (servers & SERVER(leader)) ? led + POLL_MS : 0;
    }
    return led >= SETTLE_MS;
}

/* Of what the other members ask within the group. */
static void set_requests(struct cluster *c, int group, int spared,
                         enum flow_fate fate)
{
    int size = group_size(c, group);
    for (int i = 0; i < size * size; i++) {
        int from = group_server(c, group, i / size);
        if (from != spared) {
            set_flow(c, from, group_server(c, group, i % size), FLOW_REQUESTS,
                     fate);
        }
    }
}

static bool silence_rivals(struct cluster *c, int group, int server)
{
    set_requests(c, group, server, FLOW_DROP);
    bool leads = await_one_of(c, group, SERVER(server));
    set_requests(c, group, server, FLOW_PASS);
    return leads;
}

void replace_leader(struct cluster *c, int group, int leader,
                    enum leader_fault fault)
{
    if (fault == LEADER_CRASHES) {
        crash(c, leader);
    }
    await_one_of(c, group, ~SERVER(leader));
    set_links(c, leader, group_members(c, group), FLOW_PASS);
    if (fault == LEADER_CRASHES) {
        restart(c, leader);
    }
    sleep_ms(SETTLE_MS);
    if (fault == LEADER_RETURNS) {
        silence_rivals(c, group, leader);
    }
}

/* Silencing fails with a Raft that answers in calls of its own. Then each rival
 * that leads is replaced in turn, until chance favours this server. */
bool elect_again(struct cluster *c, int group, int server)
{
    enum { ELECTIONS = 16 };
    bool leads = silence_rivals(c, group, server);
    for (int i = 0; i < ELECTIONS && !leads; i++) {
        int rival = await_leader(c, group);
        leads = rival == server;
        if (!leads) {
            sever_leader(c, group, rival);
            replace_leader(c, group, rival, LEADER_CUT_OFF);
        }
    }
    return leads;
}
