/* full.c - what the tests of the lab "fullraft" have in common.
 * Layer: tester/labs. See full.h. */
#include "tester/labs/full.h"

#include <inttypes.h>

#include "raftapi/traits.h"
#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/durable.h"
#include "tester/labs/nemesis.h"

int full_begin(struct cluster *c)
{
    if (sim_is_real()) {
        not_applicable(c, "begin", "links of real threads cannot be steered");
    }
    control_flows(c);
    watch_saves(c);
    if (members_now(c).voters == all_servers(c)) {
        favour_a(c); /* the leader is then the only role */
    }

    /* An election that was under way at the first commit is over by then. */
    agree_among(c, all_servers(c));
    sleep_ms(2500);
    return agree_among(c, all_servers(c));
}

int next_of(const struct cluster *c, int server, unsigned servers)
{
    do {
        server = (server + 1) % server_count(c);
    } while (!is_in(servers, server));
    return server;
}

void isolate(struct cluster *c, unsigned servers)
{
    for (int i = 0; i < server_count(c); i++) {
        if (is_in(servers, i)) {
            set_links(c, i, ~servers, FLOW_DROP);
        }
    }
}

void open_all_links(struct cluster *c)
{
    set_all_flows(c, FLOW_PASS);
}

void crash_all(struct cluster *c, unsigned servers)
{
    for (int i = 0; i < server_count(c); i++) {
        if (is_in(servers, i)) {
            cluster_crash(c, i);
        }
    }
}

void restart_all(struct cluster *c, unsigned servers)
{
    for (int i = 0; i < server_count(c); i++) {
        if (is_in(servers, i)) {
            cluster_restart(c, i);
        }
    }
}

void compact_all(struct cluster *c)
{
    for (int i = 0; i < server_count(c); i++) {
        cluster_snapshot(c, i);
    }
    for (int i = 0; i < server_count(c); i++) {
        must_compact(c, i, sleep_until_compacted);
    }
}

void full_expect_stays(struct cluster *c, int leader, unsigned among,
                       const char *why)
{
    uint64_t term = state_of(c, leader).term;
    for (int i = 0; i < 100; i++) {
        sleep_ms(100);
        struct raft_state state = state_of(c, leader);
        if (!state.is_leader || state.term != term) {
            cluster_fail(c, "a leader with a quorum stays",
                         "server %d stopped leading term %" PRIu64
                         " although it could reach a majority, %s",
                         leader, term, why);
        }
    }
    cluster_agree_among(c, among);
}

/* ---- Churn --------------------------------------------------------------*/

enum { CONFIGURATIONS = 3, CONFIGURATION_MS = 10000 };

/* Two threads for each server, because a paused one holds up its callers. */
struct user {
    const struct nemesis *nemesis;
    int server;
    bool joint;
    struct helper *administrator, *reader;
};

/* Half of the changes build on this thread's own last one, committed or not,
 * which a leader must refuse while that is open. */
static void offer_change(struct cluster *c, const struct user *user,
                         uint64_t *own)
{
    uint64_t voters = lab_random(c, 2) ? *own : members_now(c).voters;
    voters = user->joint && lab_random(c, 2)
                 ? chance_servers(c, ~0U)
                 : voters ^ SERVER(chance_server(c));
    if (voters == 0 || (__builtin_popcountll(voters) < 3 && lab_random(c, 4))) {
        return;
    }
    struct raft_members to = {voters, chance_servers(c, ~0U) & ~voters};
    if (submit(c, user->server, change_value(to, random_value(c))).is_leader) {
        *own = voters;
    }
}

/* The same for a Raft that changes one server at a time, or retires servers.
 * These would soon run out, so mostly they move between voters and learners. */
static void offer_modest_change(struct cluster *c, const struct user *user,
                                struct raft_members *own)
{
    struct raft_members to = lab_random(c, 2) ? *own : members_now(c);
    uint64_t members = to.voters | to.learners,
             server = SERVER(chance_server(c));
    bool leaves =
        has_trait(c, RAFT_REMOVED_RETIRE)
            ? __builtin_popcountll(members) > 3 && lab_random(c, 32) == 0
            : lab_random(c, 2) == 0;
    if (!(members & server)) {
        members |= server;
        to.voters |= lab_random(c, 2) ? server : 0;
    } else if (leaves) {
        members &= ~server;
    } else {
        to.voters ^=
            user->joint && lab_random(c, 2) ? chance_servers(c, ~0U) : server;
    }
    to = (struct raft_members){members & to.voters, members & ~to.voters};
    if (to.voters != 0 &&
        (__builtin_popcountll(to.voters) >= 3 || !lab_random(c, 4)) &&
        submit(c, user->server, change_value(to, random_value(c))).is_leader) {
        *own = to;
    }
}

static void administer(struct cluster *c, void *argument)
{
    const struct user *user = argument;
    struct raft_members own = members_now(c);
    while (!user->nemesis->over) {
        sleep_ms(1 + lab_random(c, 200));
        uint64_t choice = lab_random(c, 10);
        int target = chance_server(c);
        if (choice > 0 && has_call(c, CALL_CHANGE)) {
            if (has_trait(c, RAFT_ONE_CHANGE | RAFT_REMOVED_RETIRE)) {
                offer_modest_change(c, user, &own);
            } else {
                offer_change(c, user, &own.voters);
            }
        } else if (choice == 0 && has_call(c, CALL_TRANSFER) &&
                   is_in((unsigned)members_now(c).voters, target)) {
            cluster_transfer(c, user->server, target);
        }
    }
}

static void keep_reading(struct cluster *c, void *argument)
{
    const struct user *user = argument;
    while (has_call(c, CALL_READ) && !user->nemesis->over) {
        sleep_ms(1 + lab_random(c, 100));
        cluster_read(c, user->server);
    }
}

/* A read may wait for a commit, so the readers are joined after one. */
static void recover(struct cluster *c, struct user *users)
{
    for (int i = 0; i < server_count(c); i++) {
        join(users[i].administrator);
    }
    sleep_ns(LABRPC_LATE_MOST + FLOW_QUEUE_MOST + SIM_SECOND);
    agree_among(c, all_servers(c));
    for (int i = 0; i < server_count(c); i++) {
        join(users[i].reader);
    }
    if (has_call(c, CALL_CHANGE)) {
        settle_members(c, all_servers(c));
    }
    unsigned majority = (unsigned)members_now(c).voters;
    for (int spare = (__builtin_popcount(majority) - 1) / 2; spare > 0;
         spare--) {
        majority &= ~SERVER(next_of(c, chance_server(c), majority));
    }
    crash_all(c, all_servers(c));
    restart_all(c, majority);
    agree_among(c, majority);
}

void full_churn(struct cluster *c, bool joint)
{
    struct nemesis nemesis;
    struct user users[MEMBERS_MAX] = {{.server = 0}};
    nemesis_begin(c, &nemesis);
    for (int i = 0; i < server_count(c); i++) {
        users[i] = (struct user){&nemesis, i, joint, NULL, NULL};
        users[i].administrator = spawn(c, administer, &users[i]);
        users[i].reader = spawn(c, keep_reading, &users[i]);
    }
    for (int i = 0; i < CONFIGURATIONS; i++) {
        nemesis_run(c, &nemesis, CONFIGURATION_MS);
    }
    nemesis_end(c, &nemesis);
    recover(c, users);
}
