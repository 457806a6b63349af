/* full_transfer.c - part "transfer": a leader hands over to another voter.
 * Layer: tester/labs. Clauses: docs/raft-contract.md, X11 and X12. */
#include "tester/labs/full.h"

#define TRANSFER_TEST(test, title)                                             \
    FULL_TEST(test, title, .part = "transfer", .servers = 3, .voters = FIRST(3))

enum { TRANSFER_MS = 2000 };

static int begin(struct cluster *c)
{
    require_call(c, CALL_TRANSFER);
    return full_begin(c);
}

/* Commands arrive meanwhile if `load` says so, and faster than replies. */
static void expect_transfer(struct cluster *c, int leader, int target,
                            bool load)
{
    cluster_transfer(c, leader, target);
    for (int ms = 0; !state_of(c, target).is_leader; ms += REACTION_MS) {
        REQUIRE(c, ms < TRANSFER_MS, "a transfer elects its target",
                "server %d was told to hand over to server %d, which did not "
                "become leader within 2 s\nthe network was good%s",
                leader, target, load ? " while commands kept coming" : "");
        if (load) {
            submit(c, leader, random_value(c));
        }
        sleep_ms(REACTION_MS);
    }
    agree_among(c, FIRST(3));
}

TRANSFER_TEST(TestTransferBasic, "X11: the leadership goes round all voters")
{
    int leader = begin(c);
    for (int i = 0; i < 4; i++) {
        int target = next_of(c, leader, FIRST(3));
        expect_transfer(c, leader, target, false);
        leader = target;
    }
    cluster_transfer(c, leader, leader);
    cluster_transfer(c, next_of(c, leader, FIRST(3)), leader);
    expect_stays(c, leader, FIRST(3), "after transfers that should do nothing");
}

/* The target's link is slow, or it would catch up before it could stand. */
TRANSFER_TEST(TestTransferLagging,
              "X11: the target first gets the entries that it lacks")
{
    int leader = begin(c);
    int target = next_of(c, leader, FIRST(3));
    set_links(c, target, FIRST(3), FLOW_DROP);
    for (int i = 0; i < 5; i++) {
        submit(c, leader, random_value(c));
        sleep_ms(REACTION_MS);
    }
    open_all_links(c);
    set_slow(c, target, (struct flow_delay){FLOW_CONSTANT, 10 * SIM_MS, 0});
    expect_transfer(c, leader, target, false);
}

TRANSFER_TEST(TestTransferUnderLoad,
              "X11: a transfer succeeds while commands keep coming")
{
    int leader = begin(c);
    int target = next_of(c, leader, FIRST(3));
    set_slow(c, target, (struct flow_delay){FLOW_CONSTANT, 15 * SIM_MS, 0});
    for (int i = 0; i < 5; i++) {
        submit(c, leader, random_value(c));
        sleep_ms(REACTION_MS);
    }
    expect_transfer(c, leader, target, true);
}

TRANSFER_TEST(TestTransferTargetDown,
              "X12: a transfer to a server that is down is given up")
{
    int leader = begin(c);
    int target = next_of(c, leader, FIRST(3));
    crash(c, target);
    cluster_transfer(c, leader, target);
    sleep_ms(TRANSFER_MS + 100);
    bool leads = state_of(c, leader).is_leader;
    REQUIRE(c, !leads || submit(c, leader, random_value(c)).is_leader,
            "a transfer is given up",
            "the leader, server %d, still refuses commands 2 s after it began "
            "a transfer to server %d, which is down",
            leader, target);
    agree_among(c, FIRST(3));
}

/* The target then stands with a log that lacks committed entries. */
TRANSFER_TEST(TestTransferLate,
              "X12: the order to stand arrives long after the transfer was "
              "given up")
{
    struct flow_message request;
    int leader = begin(c);
    int target = next_of(c, leader, FIRST(3));
    set_flow(c, leader, target, FLOW_REQUESTS, FLOW_COPY);
    set_flow(c, target, leader, FLOW_REQUESTS, FLOW_DROP);
    set_links(c, target, ~SERVER(leader), FLOW_DROP);
    cluster_transfer(c, leader, target);
    sleep_ms(200);
    isolate(c, SERVER(target));
    agree_among(c, FIRST(3) & ~SERVER(target));
    set_links(c, target, ~SERVER(leader), FLOW_PASS);
    while (first_kept(c, leader, target, FLOW_REQUESTS, &request)) {
        release_message(c, request.number);
        sleep_ms(REACTION_MS);
    }
    open_all_links(c);
    agree_among(c, FIRST(3));
}

LAB_TEST(TestTransferChurn, "random faults while leaders hand over",
         .part = "transfer", .servers = 4, .voters = FIRST(4),
         .snapshots = true, .own_stalls = true, .time_limit_s = 1200)
{
    require_call(c, CALL_TRANSFER);
    full_churn(c, false);
}
