/* steer.c - what scripts and scenarios have in common.
 * Layer: tester/cluster/scenario/steered. See steer.h. */
#include "tester/cluster/scenario/steered/steer.h"

#include <inttypes.h>
#include <string.h>

#include "tester/cluster/harness/agree.h"
#include "tester/cluster/harness/blame.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/harness/server_calls.h"
#include "tester/cluster/scenario/format/scenario.h"
#include "tester/util/text.h"

/* Of this run: whom each leader has reached at the start of which term. */
static struct reign {
    uint64_t term;
    unsigned followers;
} reigns[32];

static bool may_have_backlog;

void take_control(struct cluster *c)
{
    control_flows(c);
    watch_clocks();
    memset(reigns, 0, sizeof(reigns));
    may_have_backlog = false;
    for (int i = 0; i < c->lab->count; i++) {
        stop_clock(c, i);
    }
}

void mend_server(struct cluster *c, int server)
{
    resume_server(c, server);
    run_clock(c, server);
    set_disk(c, server, 0);
    set_service(c, server, 0);
    if (!c->lab->flows) {
        return;
    }
    set_slow(c, server, (struct flow_delay){.kind = FLOW_NO_DELAY});
    for (int to = 0; to < server_count(c); to++) {
        set_capacity(c, server, to, 0);
    }
}

void scenario_enter(struct cluster *c, size_t at)
{
    const struct lab_test *test = c->lab->test;
    cluster_at(c, test->file, test->scenario->steps[at].line);
    c->lab->verdict->scenario_step = (int)at + 1;
    tell_thread("scenario_step", ARGS(NUMBER("number", at + 1)));
}

void end_not_applicable(struct cluster *c, const char *step, const char *format,
                        ...)
{
    char reason[256];
    FORMAT_INTO(reason, format);
    lab_not_applicable(c->lab, step, reason);
}

struct raft_state state_of(struct cluster *c, int server)
{
    struct raft_state state = {.is_leader = false};
    if (c->lab->servers[server].raft) {
        server_get_state(c->lab, &c->lab->servers[server], &state);
    }
    return state;
}

uint64_t highest_term_of(struct cluster *c, unsigned servers)
{
    uint64_t highest = 0;
    for (int i = 0; i < c->lab->count; i++) {
        uint64_t term = is_in(servers, i) ? state_of(c, i).term : 0;
        highest = term > highest ? term : highest;
    }
    return highest;
}

/* ---- Commands -----------------------------------------------------------*/

static bool is_open(const struct cluster *c, int from, int to)
{
    return flow_get(c->lab->net, from, to, FLOW_REQUESTS) == FLOW_PASS &&
           flow_get(c->lab->net, from, to, FLOW_REPLIES) == FLOW_PASS;
}

/* A server in a later term may ignore the leader, and so does not count. */
static bool reaches_majority(struct cluster *c, int leader, uint64_t term)
{
    int reached = 1;
    for (int i = 0; i < c->lab->count; i++) {
        reached += i != leader && is_running(c, i) && is_open(c, leader, i) &&
                   is_open(c, i, leader) && state_of(c, i).term == term;
    }
    return 2 * reached > c->lab->count;
}

void note_followers(struct cluster *c, int leader, unsigned followers)
{
    reigns[leader] = (struct reign){state_of(c, leader).term, followers};
}

void forget_followers(int leader)
{
    reigns[leader].followers = 0;
}

/* The flows between a leader and one follower. */
static const struct link_flow {
    bool to_leader;
    enum flow_kind kind;
} link_flows[] = {
    {.to_leader = false, .kind = FLOW_REQUESTS},
    {.to_leader = true, .kind = FLOW_REQUESTS},
    {.to_leader = false, .kind = FLOW_REPLIES},
    {.to_leader = true, .kind = FLOW_REPLIES},
};
enum { LINK_FLOWS = sizeof(link_flows) / sizeof(link_flows[0]) };

static void save_link(struct cluster *c, int leader, int follower,
                      enum flow_fate fates[LINK_FLOWS])
{
    for (int i = 0; i < LINK_FLOWS; i++) {
        struct link_flow flow = link_flows[i];
        fates[i] = flow_get(c->lab->net, flow.to_leader ? follower : leader,
                            flow.to_leader ? leader : follower, flow.kind);
    }
}

static void restore_link(struct cluster *c, int leader, int follower,
                         const enum flow_fate fates[LINK_FLOWS])
{
    for (int i = 0; i < LINK_FLOWS; i++) {
        struct link_flow flow = link_flows[i];
        set_flow(c, flow.to_leader ? follower : leader,
                 flow.to_leader ? leader : follower, flow.kind, fates[i]);
    }
}

/* Let the start of its term last longer, so that a leader with check-quorum
 * stays in office. The flows are as before when it is asked again. */
static void wait_for_leader(struct cluster *c, int leader, uint64_t ms)
{
    struct reign reign = reigns[leader];
    enum flow_fate fates[32][LINK_FLOWS];
    unsigned opened = 0;
    for (int i = 0; i < c->lab->count; i++) {
        if (is_in(reign.followers, i) && state_of(c, i).term == reign.term &&
            state_of(c, leader).term == reign.term) {
            opened |= SERVER(i);
            save_link(c, leader, i, fates[i]);
        }
    }
    set_links(c, leader, opened, FLOW_PASS);
    run_alone(c, leader, ms);
    for (int i = 0; i < c->lab->count; i++) {
        if (is_in(opened, i)) {
            restore_link(c, leader, i, fates[i]);
        }
    }
}

void allow_backlog(void)
{
    may_have_backlog = true;
}

struct raft_start insist(struct cluster *c, int server, struct command command)
{
    enum { AGAIN_MS = 50 };
    struct bytes packed = command_pack(command);
    struct raft_start start = {.is_leader = false};
    int ms = 0;
    while (is_running(c, server) && !cluster_offer(c, server, packed, &start) &&
           ms <= TAKE_MS && state_of(c, server).is_leader) {
        wait_for_leader(c, server, AGAIN_MS);
        ms += AGAIN_MS;
    }
    bytes_free(&packed);
    forget_followers(server);
    /* Where members change, a leader has other reasons to refuse. */
    if (!start.is_leader && ms > TAKE_MS && c->lab->flows &&
        !c->lab->test->voters && !may_have_backlog && !is_any_disk_faulty(c)) {
        struct raft_state state = state_of(c, server);
        if (state.is_leader && reaches_majority(c, server, state.term)) {
            cluster_blame(c, ROLE_RAFT, "a leader accepts commands",
                          "server %d leads term %" PRIu64
                          " and reaches a majority, but raft_start has refused "
                          "a command for 4 s",
                          server, state.term);
        }
    }
    return start;
}
