/* full_partial.c - part "partial": some links are cut, and stay cut.
 * Layer: tester/labs. Clauses: docs/raft-contract.md, X1 to X3. */
#include <inttypes.h>

#include "tester/labs/full.h"

#define PARTIAL_TEST(test, title, count)                                       \
    FULL_TEST(test, title, .part = "partial", .servers = (count),              \
              .voters = ROLES(count))

/* The leader is of no use any more, and these servers must find another. */
static void expect_successor(struct cluster *c, unsigned among, const char *why)
{
    agree_among(c, among);
    sleep_ms(STEP_DOWN_MS);
    int leader = agree_among(c, among);
    expect_stays(c, leader, among, why);
    open_all_links(c);
    agree_among(c, all_servers(c));
}

PARTIAL_TEST(TestPartialStepDown,
             "X1: a leader that hears no majority steps down", 3)
{
    int leader = full_begin(c);
    isolate(c, SERVER(leader));
    sleep_ms(STEP_DOWN_MS);
    REQUIRE(concerning(c, leader), !state_of(c, leader).is_leader,
            "a leader without a quorum steps down",
            "server %d still leads after it has heard from nobody for 4 s",
            leader);
    open_all_links(c);
    agree_among(c, all_servers(c));
}

PARTIAL_TEST(TestPartialRejoin,
             "X2: a follower that was cut off returns without an election", 3)
{
    int leader = full_begin(c);
    int follower = next_of(c, leader, FIRST(3));
    uint64_t term = state_of(c, follower).term;
    isolate(c, SERVER(follower));
    sleep_ms(10000);
    uint64_t later = state_of(c, follower).term;
    REQUIRE(concerning(c, follower), later == term,
            "a server that cannot win raises no term",
            "server %d went from term %" PRIu64 " to term %" PRIu64
            " while it could reach nobody",
            follower, term, later);
    open_all_links(c);
    expect_stays(c, leader, FIRST(3), "when a follower came back");
}

PARTIAL_TEST(TestPartialChain,
             "X3: the leader and one follower cannot reach each other", 3)
{
    int leader = full_begin(c);
    unsigned far = SERVER(next_of(c, leader, FIRST(3)));
    set_links(c, leader, far, FLOW_DROP);
    expect_stays(c, leader, FIRST(3) & ~far,
                 "because its follower voted for a server that cannot hear it");
}

PARTIAL_TEST(TestPartialDeafFollower,
             "X2, X3: a follower can send, but receives nothing", 3)
{
    int leader = full_begin(c);
    int deaf = next_of(c, leader, FIRST(3));
    for (int i = 0; i < 3; i++) {
        set_flow(c, i, deaf, FLOW_BOTH, FLOW_DROP);
    }
    expect_stays(c, leader, FIRST(3) & ~SERVER(deaf),
                 "because of a follower that receives nothing");
}

PARTIAL_TEST(TestPartialDeafLeader,
             "X1: the leader can send, but receives nothing", 3)
{
    int leader = full_begin(c);
    for (int i = 0; i < 3; i++) {
        set_flow(c, i, leader, FLOW_BOTH, FLOW_DROP);
    }
    expect_successor(c, FIRST(3) & ~SERVER(leader),
                     "because of a former leader that receives nothing");
}

/* The hub's log is complete. If it were not, no Raft could make progress. */
PARTIAL_TEST(TestPartialQuorumLoss,
             "X1: only the links of one follower are left", 5)
{
    int hub = next_of(c, full_begin(c), FIRST(5));
    for (int i = 0; i < 5; i++) {
        if (i != hub) {
            set_links(c, i, ~SERVER(hub), FLOW_DROP);
        }
    }
    expect_successor(c, SERVER(hub),
                     "because of servers that reach nobody else");
}

PARTIAL_TEST(TestPartialPinned,
             "X1, X3: one server is down, and the leader reaches only one "
             "follower of the three that reach each other",
             5)
{
    int leader = full_begin(c);
    int pinned = next_of(c, leader, FIRST(5));
    int down = next_of(c, pinned, FIRST(5));
    crash(c, down);
    set_links(c, leader, ~SERVER(pinned), FLOW_DROP);
    expect_successor(c, FIRST(5) & ~BOTH(leader, down),
                     "because of a former leader that reaches one server");
}

/* Check-quorum must give a new leader the time to hear its first replies. */
PARTIAL_TEST(TestPartialSlowReplies,
             "X1, R25: a leader is elected while each round trip takes 130 ms",
             3)
{
    int leader = full_begin(c);
    int slow = next_of(c, leader, FIRST(3));
    set_slow(c, slow, (struct flow_delay){FLOW_CONSTANT, 65 * SIM_MS, 0});
    crash(c, leader);
    agree_among(c, FIRST(3) & ~SERVER(leader));
}

/* The voter's clock stops, so that it only answers. Its link is slow, so that
 * the test sees which of the two raises its term first. */
PARTIAL_TEST(TestPartialShortLog,
             "X2: a server with a shorter log asks for pre-votes", 3)
{
    int leader = full_begin(c);
    int behind = next_of(c, leader, FIRST(3));
    int voter = next_of(c, behind, FIRST(3));
    isolate(c, SERVER(behind));
    agree_among(c, BOTH(leader, voter));
    crash(c, leader);
    sleep_ms(STEP_DOWN_MS);
    stop_clock(c, voter);
    set_slow(c, voter, (struct flow_delay){FLOW_CONSTANT, 20 * SIM_MS, 0});
    uint64_t term = state_of(c, voter).term;
    open_all_links(c);
    for (int ms = 0; ms < 2 * STAND_MS && state_of(c, voter).term == term;
         ms += REACTION_MS) {
        REQUIRE(concerning(c, behind), state_of(c, behind).term <= term,
                "a server that cannot win raises no term",
                "server %d raised its term although it lacks a committed "
                "entry\nit could reach only server %d, which has that entry",
                behind, voter);
        sleep_ms(REACTION_MS);
    }
    mend_server(c, voter);
    agree_among(c, BOTH(behind, voter));
}
