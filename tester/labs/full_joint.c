/* full_joint.c - part "joint": faults while a joint configuration is open.
 * Layer: tester/labs. Clause: docs/raft-contract.md, X10.
 *
 * The tester cannot see the phases of a change, which differ among correct
 * Rafts. So it lets the leader's requests arrive one at a time, and tries a
 * partition after each. The oracle judges what both sides then do. */
#include "tester/labs/full.h"

#define OPEN_TEST(test, title)                                                 \
    FULL_TEST(test, title, .part = "joint", .servers = 6, .voters = ROLES(3))

/* One request each for a command, the joint entry, and the entry that ends it.
 */
enum { REQUESTS = 3, OFFERS = 5, PRESS_MS = 200 };

static bool offer(struct cluster *c, int server, unsigned voters)
{
    struct raft_members to = {voters, 0};
    return submit(c, server, change_value(to, random_value(c))).is_leader;
}

static void set_requests(struct cluster *c, int leader, enum flow_fate fate)
{
    for (int i = 0; i < server_count(c); i++) {
        set_flow(c, leader, i, FLOW_REQUESTS, fate);
    }
}

/* Let the leader's held requests reach a set of servers, and lose the others.
 */
static void stop_holding(struct cluster *c, int leader, unsigned reached)
{
    set_requests(c, leader, FLOW_PASS);
    for (int i = 0; i < server_count(c); i++) {
        if (is_in(reached, i)) {
            release_flow(c, leader, i, FLOW_REQUESTS);
        } else {
            discard_flow(c, leader, i, FLOW_REQUESTS);
        }
    }
}

/* The fresh voters are learners first, so that they need no requests to catch
 * up. A command precedes the change, so that the commit index can advance while
 * the change is uncommitted. */
static struct open_change begin_change(struct cluster *c)
{
    settle_members(c, FIRST(6));
    unsigned old = (unsigned)members_now(c).voters, fresh = FIRST(6) & ~old;
    change_among(c, FIRST(6), old, fresh);
    for (int i = 0; i < OFFERS; i++) {
        int leader = agree_among(c, FIRST(6));
        set_requests(c, leader, FLOW_HOLD);
        submit(c, leader, random_value(c));
        sleep_ms(REACTION_MS);
        if (offer(c, leader, fresh)) {
            return (struct open_change){leader, old, fresh, 0};
        }
        stop_holding(c, leader, FIRST(6));
    }
    not_applicable(c, "change", "the leader refuses to replace three voters");
}

static void pass_one_request(struct cluster *c, int leader)
{
    struct flow_message request;
    wait_kept(c, leader, next_of(c, leader, FIRST(6)), FLOW_REQUESTS,
              HEARTBEAT_MS, &request);
    sleep_ms(REACTION_MS);
    for (int i = 0; i < server_count(c); i++) {
        if (first_kept(c, leader, i, FLOW_REQUESTS, &request)) {
            release_message(c, request.number);
        }
    }
    sleep_ms(REACTION_MS);
}

void during_open_changes(struct cluster *c,
                         void (*meanwhile)(struct cluster *c,
                                           const struct open_change *change))
{
    for (int round = 0; round < 2 * (REQUESTS + 1); round++) {
        struct open_change change = begin_change(c);
        for (int i = 0; i < round / 2; i++) {
            pass_one_request(c, change.leader);
        }
        change.side =
            SERVER(change.leader) | (round % 2 ? change.old : change.fresh);
        stop_holding(c, change.leader, change.side);
        isolate(c, change.side);
        sleep_ms(REACTION_MS);
        meanwhile(c, &change);
        open_all_links(c);
    }
    settle_members(c, FIRST(6));
}

/* voters: also offer a change to these, unless it is 0. */
static void press(struct cluster *c, unsigned voters)
{
    for (int ms = 0; ms < STAND_MS; ms += PRESS_MS) {
        for (int i = 0; i < server_count(c); i++) {
            if (state_of(c, i).is_leader &&
                !(voters != 0 && offer(c, i, voters))) {
                submit(c, i, random_value(c));
            }
        }
        sleep_ms(PRESS_MS);
    }
}

void press_leaders(struct cluster *c)
{
    press(c, 0);
}

static void run(struct cluster *c,
                void (*meanwhile)(struct cluster *c,
                                  const struct open_change *change))
{
    require_call(c, CALL_CHANGE);
    full_begin(c);
    during_open_changes(c, meanwhile);
}

/* The old voters cannot reach each other, so a winner needs fresh ones. Their
 * links are slow, so that the partition is back before its entries arrive. */
static void elect(struct cluster *c, const struct open_change *change)
{
    unsigned rest = FIRST(6) & ~SERVER(change->leader);
    crash(c, change->leader);
    open_all_links(c);
    for (int i = 0; i < server_count(c); i++) {
        if (is_in(change->old, i)) {
            set_links(c, i, change->old, FLOW_DROP);
            set_slow(c, i, (struct flow_delay){FLOW_CONSTANT, 20 * SIM_MS, 0});
        }
    }
    for (int ms = 0; ms < STAND_MS && newest_leader(c, rest) < 0;
         ms += REACTION_MS) {
        sleep_ms(REACTION_MS);
    }
    open_all_links(c);
    isolate(c, change->old);
    press_leaders(c);
    open_all_links(c);
    for (int i = 0; i < server_count(c); i++) {
        mend_server(c, i);
    }
    agree_among(c, rest);
    restart(c, change->leader);
}

OPEN_TEST(TestJointOpenElection,
          "X10: a leader is elected at each step of a change, and cut off")
{
    run(c, elect);
}

static void restart_everyone(struct cluster *c,
                             const struct open_change *change)
{
    (void)change;
    restart_all(c, FIRST(6));
    press_leaders(c);
}

OPEN_TEST(TestJointOpenRestart,
          "X7, X10: all servers restart at each step of a change")
{
    run(c, restart_everyone);
}

static void compact(struct cluster *c, const struct open_change *change)
{
    compact_all(c);
    press_leaders(c);
    restart_everyone(c, change);
}

/* No other snapshots are taken, or these might have nothing to add. */
OPEN_TEST(TestJointOpenSnapshot,
          "X7, X10: all servers take a snapshot at each step of a change")
{
    for (int i = 0; i < server_count(c); i++) {
        set_snapshots(c, i, SNAPSHOTS_NEVER, 0);
    }
    run(c, compact);
}

static void change_again(struct cluster *c, const struct open_change *change)
{
    press(c, change->fresh);
}

OPEN_TEST(TestJointOpenChange,
          "X10: another change is offered at each step of a change")
{
    run(c, change_again);
}
