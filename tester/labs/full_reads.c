/* full_reads.c - part "reads": reads that do not go through the log.
 * Layer: tester/labs. Clauses: docs/raft-contract.md, X13 and X14. The tests
 * only arrange: cluster_read() judges every index. */
#include <inttypes.h>

#include "tester/cluster/harness/lab.h"
#include "tester/cluster/oracle/oracle.h"
#include "tester/labs/full.h"

#define READS_TEST(test, title, count)                                         \
    FULL_TEST(test, title, .part = "reads", .servers = (count),                \
              .voters = ROLES(3))

static int begin(struct cluster *c)
{
    require_call(c, CALL_READ);
    full_begin(c);
    read_among(c, FIRST(3));
    return agree_among(c, FIRST(3));
}

static void read_once(struct cluster *c, void *server)
{
    cluster_read(c, ((const struct server *)server)->index);
}

/* A read may wait, so each has its own thread, which finish() joins. */
static struct helper *begin_read(struct cluster *c, int server)
{
    struct helper *reader = spawn(c, read_once, lab_server(c->lab, server));
    sleep_ms(REACTION_MS);
    return reader;
}

static void finish(struct cluster *c, struct helper **readers, size_t count)
{
    open_all_links(c);
    discard_kept(c);
    for (int i = 0; i < server_count(c); i++) {
        mend_server(c, i);
    }
    read_among(c, all_servers(c));
    join_all(readers, (int)count);
}

/* The leader notices nothing for as long as the Raft's assumptions allow. */
static void delay_clock(struct cluster *c, int leader)
{
    set_clock(c, leader, c->lab->uses_leases ? 1000 : 0,
              1000 + allowed_drift(c));
}

static uint64_t saved_bytes(const struct cluster *c, int server)
{
    return persister_borrow_state(lab_server(c->lab, server)->wired.persister)
        .size;
}

READS_TEST(TestReadsNoSave, "X13: a leader answers reads without using its log",
           3)
{
    enum { READS = 50 };
    int leader = begin(c);
    uint64_t before = saved_bytes(c, leader);
    for (int i = 0; i < READS; i++) {
        REQUIRE(c, cluster_read(c, leader), "a leader answers reads",
                "raft_read returned false on the leader, server %d, although "
                "it had committed in its term and the network was good",
                leader);
        cluster_read(c, next_of(c, leader, FIRST(3)));
        sleep_ms(REACTION_MS);
    }
    REQUIRE(c, saved_bytes(c, leader) < before + READS, "reads write nothing",
            "the saved state of server %d grew by %" PRIu64
            " bytes in %d reads",
            leader, saved_bytes(c, leader) - before, READS);
}

READS_TEST(TestReadsDeposed,
           "X13: a leader that does not know of its successor is asked", 3)
{
    int leader = begin(c);
    delay_clock(c, leader);
    isolate(c, SERVER(leader));
    agree_among(c, FIRST(3) & ~SERVER(leader));
    struct helper *reader = begin_read(c, leader);
    finish(c, &reader, 1);
}

/* The heir has the last command, but never learns that it was committed. The
 * third server answers the heir's requests, but gets none that would commit. */
READS_TEST(TestReadsNewLeader,
           "X13: a new leader is asked before it has committed in its term", 3)
{
    struct helper *readers[16];
    int leader = begin(c);
    int heir = next_of(c, leader, FIRST(3));
    int third = next_of(c, heir, FIRST(3));
    set_links(c, leader, SERVER(third), FLOW_DROP);
    set_answers(c, heir, leader, FLOW_HOLD);
    submit(c, leader, random_value(c));
    sleep_ms(310);
    set_flow(c, leader, heir, FLOW_REQUESTS, FLOW_DROP);
    release_flow(c, heir, leader, FLOW_BOTH);
    sleep_ms(100);
    crash(c, leader);
    set_slow(c, third, (struct flow_delay){FLOW_CONSTANT, 20 * SIM_MS, 0});
    for (int ms = 0; !state_of(c, heir).is_leader; ms += 5) {
        require_situation(c, ms < ELECTION_MOST_MS, "elect",
                          "server %d was not elected", heir);
        sleep_ms(5);
    }
    for (size_t i = 0; i < 16; i++) {
        readers[i] = begin_read(c, heir);
    }
    finish(c, readers, 16);
}

/* The followers apply what the leader has committed but not yet applied.
 * A read may wait for that applier, so none has to return before the repair. */
READS_TEST(TestReadsSlowApplier, "X13: a leader whose applier lags is asked", 3)
{
    enum { LAG_MS = 5000, COMMANDS = 3 };
    struct helper *readers[COMMANDS];
    int leader = begin(c);
    sleep_ms(HEARTBEAT_MS);
    delay_applier(c, leader, LAG_MS);
    for (size_t i = 0; i < COMMANDS; i++) {
        submit(c, leader, random_value(c));
        sleep_ms(2 * HEARTBEAT_MS);
        readers[i] = begin_read(c, leader);
    }
    sleep_ms(POLL_MOST_MS);
    delay_applier(c, leader, 0);
    finish(c, readers, COMMANDS);
}

/* Hold the replies to the leader's heartbeats and to some reads. */
static void hold_replies(struct cluster *c, int leader, struct helper **readers,
                         size_t count)
{
    for (int i = 0; i < 3; i++) {
        set_answers(c, i, leader, FLOW_HOLD);
    }
    for (size_t i = 0; i < count; i++) {
        readers[i] = begin_read(c, leader);
    }
    sleep_ms(110);
}

READS_TEST(TestReadsOldReplies,
           "X13: replies to earlier requests arrive during a read", 3)
{
    struct helper *readers[2];
    int leader = begin(c);
    hold_replies(c, leader, readers, 1);
    delay_clock(c, leader);
    isolate(c, SERVER(leader));
    agree_among(c, FIRST(3) & ~SERVER(leader));
    readers[1] = begin_read(c, leader);
    for (int i = 0; i < 3; i++) {
        release_flow(c, i, leader, FLOW_BOTH);
    }
    sleep_ms(REACTION_MS);
    finish(c, readers, 2);
}

/* Give the leader a later term, if transfers can do that. */
static void reelect(struct cluster *c, int leader)
{
    open_all_links(c);
    cluster_transfer(c, leader, next_of(c, leader, FIRST(3)));
    sleep_ms(HEARTBEAT_MS);
    cluster_transfer(c, agree_among(c, FIRST(3)), leader);
    sleep_ms(HEARTBEAT_MS);
    agree_among(c, FIRST(3));
}

/* The leader's clock runs slowly instead of standing still, so by that clock
 * the replies do arrive after the read has begun. */
READS_TEST(TestReadsOlderReplies,
           "X13: replies to heartbeats, to earlier reads and from an earlier "
           "term arrive during a read",
           3)
{
    enum { EARLIER = 4 };
    struct helper *readers[EARLIER + 1];
    begin(c);
    for (int round = 0; round < 3; round++) {
        size_t earlier = round == 0 ? 0 : EARLIER;
        int leader = agree_among(c, FIRST(3));
        hold_replies(c, leader, readers, earlier);
        if (round == 2 && has_call(c, CALL_TRANSFER)) {
            reelect(c, leader);
        }
        set_clock(c, leader, c->lab->uses_leases ? 1000 : 200,
                  1000 + allowed_drift(c));
        isolate(c, SERVER(leader));
        agree_among(c, FIRST(3) & ~SERVER(leader));
        readers[earlier] = begin_read(c, leader);
        sleep_ms(POLL_MOST_MS);
        for (int i = 0; i < 3; i++) {
            release_flow(c, i, leader, FLOW_BOTH);
        }
        sleep_ms(POLL_MOST_MS);
        finish(c, readers, earlier + 1);
    }
}

static void read_everywhere(struct cluster *c, const struct open_change *change)
{
    struct helper *readers[6];
    delay_clock(c, change->leader);
    press_leaders(c);
    for (int i = 0; i < 6; i++) {
        readers[i] = begin_read(c, i);
    }
    finish(c, readers, 6);
}

READS_TEST(TestReadsOpenChange,
           "X10, X13: all servers are asked at each step of a joint change", 6)
{
    require_call(c, CALL_CHANGE);
    begin(c);
    during_open_changes(c, read_everywhere);
}

READS_TEST(TestReadsLearners,
           "X5, X13: a deposed leader that reaches only learners is asked", 5)
{
    require_call(c, CALL_CHANGE);
    begin(c);
    change_among(c, FIRST(5), FIRST(3), BOTH(D, E));
    int leader = agree_among(c, FIRST(5));
    delay_clock(c, leader);
    isolate(c, SERVER(leader) | BOTH(D, E));
    agree_among(c, FIRST(3) & ~SERVER(leader));
    struct helper *reader = begin_read(c, leader);
    finish(c, &reader, 1);
}

/* Voters elect the target of a transfer although they have just heard their
 * leader, which is all that a lease relies on. The old leader hears nothing
 * from the moment at which the target stands. */
READS_TEST(TestReadsLeaseAndTransfer,
           "X14: a leader is asked just after a transfer that it does not know "
           "has succeeded",
           3)
{
    require_call(c, CALL_TRANSFER);
    int leader = begin(c);
    int target = next_of(c, leader, FIRST(3));
    uint64_t term = oracle_results(c->lab->oracle, leader).state.term;
    set_answers(c, target, leader, FLOW_HOLD);
    cluster_transfer(c, leader, target);
    for (int i = 0; i < 1000 && compare_terms(c, target, leader) <= 0; i++) {
        sleep_ms(2);
        if (compare_terms(c, target, leader) <= 0) {
            release_flow(c, target, leader, FLOW_BOTH);
        }
    }
    bool stood = oracle_results(c->lab->oracle, target).state.term > term;
    isolate(c, SERVER(leader));
    agree_among(c, FIRST(3) & ~SERVER(leader));
    struct helper *reader = begin_read(c, leader);
    finish(c, &reader, 1);
    require_situation(c, stood, "transfer",
                      "server %d did not stand for election", target);
}

LAB_TEST(TestReadsChurn, "random faults while all servers are asked to read",
         .part = "reads", .servers = 3, .voters = ROLES(3), .snapshots = true,
         .own_stalls = true, .time_limit_s = 1200, .random = true)
{
    require_call(c, CALL_READ);
    full_churn(c, false);
}
