/* full_rounds.c - changes, transfers and reads in rounds of every fault.
 * Layer: tester/labs. Clauses: docs/raft-contract.md, X4 to X14.
 *
 * A round gives its work just before a fault, so the fault finds a change open.
 * Commands, transfers and reads then follow at every server that leads. */
#include "raftapi/traits.h"
#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/partition.h"
#include "tester/labs/full.h"
#include "tester/labs/rounds.h"

enum {
    ROUNDS = 4,
    SERVERS = 5,
    FOLLOW_UPS = 32,    /* after each piece of work */
    FOLLOW_UP_MS = 100, /* at most, between two of them */
    READERS = 2 * SERVERS,
};

enum work { JOINT = 1, TRANSFERS = 2, READS = 4 };

/* A thread that is started again when it has ended. */
struct errand {
    struct helper *thread;
    bool is_open;
    int server;
};

/* One run per process. */
static struct {
    unsigned work;
    int follow_ups_left;
    struct errand follower, readers[READERS];
} play;

static void await_errand(struct errand *errand)
{
    if (errand->thread) {
        join(errand->thread);
        errand->thread = NULL;
    }
}

static void start_errand(struct cluster *c, struct errand *errand,
                         void (*body)(struct cluster *c, void *errand))
{
    await_errand(errand);
    errand->is_open = true;
    errand->thread = spawn(c, body, errand);
}

/* ---- Members -------------------------------------------------------------*/

/* Every size is as likely as any other. */
static unsigned draw_voters(struct cluster *c, unsigned among)
{
    unsigned voters = 0;
    uint64_t size = 1 + lab_random(c, (uint64_t)__builtin_popcount(among));
    for (; size > 0; size--) {
        voters |= SERVER(chance_member(c, among & ~voters));
    }
    return voters;
}

/* A Raft may declare that it changes one server at a time, or takes no server
 * back. Its former voters then stay as learners. */
static struct raft_members with_voters(struct cluster *c, unsigned voters)
{
    struct raft_members now = members_now(c);
    uint64_t learners = has_trait(c, RAFT_ONE_CHANGE | RAFT_REMOVED_RETIRE)
                            ? now.voters | now.learners
                            : chance_servers(c, all_servers(c));
    return (struct raft_members){voters, learners & ~(uint64_t)voters};
}

/* The servers on the same side of the partition, if there is one. */
static unsigned side_of(const struct cluster *c, int server)
{
    unsigned side = c->lab->partitioned ? (unsigned)c->lab->side : 0;
    return is_in(side, server) ? side : all_servers(c) & ~side;
}

/* Like an operator, it mostly replaces servers that the leader cannot reach.
 * The new voters then have a majority where the old ones may have none. */
static unsigned next_voters(struct cluster *c, int leader)
{
    unsigned now = (unsigned)members_now(c).voters;
    unsigned among = chance_one_in(c, 4) ? all_servers(c) : side_of(c, leader);
    if ((play.work & JOINT) && !chance_one_in(c, 8)) {
        bool is_disjoint = (among & ~now) != 0 && chance_one_in(c, 3);
        return draw_voters(c, is_disjoint ? among & ~now : among);
    }

    unsigned misplaced = now ^ among;
    bool is_aimed = among != all_servers(c) && misplaced != 0;
    unsigned next =
        now ^ SERVER(chance_member(c, is_aimed ? misplaced : all_servers(c)));
    return next ? next : now;
}

static void offer_change(struct cluster *c, int leader)
{
    struct raft_members to = with_voters(c, next_voters(c, leader));
    submit(c, leader, change_value(to, random_value(c)));
}

/* Single changes among faults would seldom reach the extreme sizes. */
static void move_to_any_size(struct cluster *c)
{
    unsigned goal = draw_voters(c, all_servers(c));
    for (unsigned now; (now = (unsigned)members_now(c).voters) != goal;) {
        int server = chance_member(c, goal & ~now ? goal & ~now : now & ~goal);
        cluster_change_among(c, all_servers(c),
                             with_voters(c, now ^ SERVER(server)));
    }
}

/* ---- Work ----------------------------------------------------------------*/

static void read_once(struct cluster *c, void *argument)
{
    struct errand *errand = argument;
    cluster_read(c, errand->server);
    errand->is_open = false;
}

/* A read may wait until the faults have ended, so it gets a thread. */
static void begin_read(struct cluster *c, int server)
{
    for (int i = server; i < READERS; i += SERVERS) {
        if (!play.readers[i].is_open) {
            play.readers[i].server = server;
            start_errand(c, &play.readers[i], read_once);
            return;
        }
    }
}

static void press_leader(struct cluster *c, int leader)
{
    if (play.work & READS) {
        begin_read(c, leader);
    }

    if ((play.work & TRANSFERS) && chance_one_in(c, 8)) {
        cluster_transfer(c, leader,
                         chance_member(c, (unsigned)members_now(c).voters));
    } else if (has_call(c, CALL_CHANGE) && chance_one_in(c, 4)) {
        offer_change(c, leader);
    } else {
        submit(c, leader, random_value(c));
    }
}

/* A question to a paused server would hold up the work of the others. */
static unsigned leaders_now(struct cluster *c)
{
    unsigned leaders = 0;
    for (int i = 0; i < server_count(c); i++) {
        const struct server *server = lab_server(c->lab, i);
        if (!sim_node_paused(server->node) && state_of(c, i).is_leader) {
            leaders |= SERVER(i);
        }
    }
    return leaders;
}

/* Most can go wrong while two servers lead, so then no chance is left out. */
static void follow_up(struct cluster *c, void *argument)
{
    struct errand *errand = argument;
    for (; play.follow_ups_left > 0; play.follow_ups_left--) {
        sleep_ms(1 + lab_random(c, FOLLOW_UP_MS));
        unsigned leaders = leaders_now(c);
        if (__builtin_popcount(leaders) > 1 || chance_one_in(c, 6)) {
            for (; leaders != 0; leaders &= leaders - 1) {
                press_leader(c, __builtin_ctz(leaders));
            }
        }
    }
    errand->is_open = false;
}

/* The rounds know no leader, so few of their partitions leave the other side
 * able to replace it. This one does, where the voters are enough for that. */
static void cut_off_minority(struct cluster *c, int leader)
{
    unsigned voters = (unsigned)members_now(c).voters;
    unsigned side =
        SERVER(leader) | chance_servers(c, all_servers(c) & ~voters);
    unsigned larger = side | SERVER(chance_server(c));
    bool is_minority =
        2 * __builtin_popcount(larger & voters) < __builtin_popcount(voters);
    test_partition(c, is_minority ? larger : side);
}

static void give_work(struct cluster *c)
{
    play.follow_ups_left = FOLLOW_UPS;
    if (!play.follower.is_open) {
        start_errand(c, &play.follower, follow_up);
    }

    unsigned leaders = leaders_now(c);
    if (leaders != 0 && !c->lab->partitioned && chance_one_in(c, 3)) {
        cut_off_minority(c, __builtin_ctz(leaders));
    }

    for (unsigned left = leaders; left != 0; left &= left - 1) {
        if (has_call(c, CALL_CHANGE) && !chance_one_in(c, 8)) {
            offer_change(c, __builtin_ctz(left));
        } else {
            submit(c, __builtin_ctz(left), random_value(c));
        }
    }
}

/* A read may wait for a commit, so the readers are joined after one. */
static void demand_progress(struct cluster *c)
{
    play.follow_ups_left = 0;
    cluster_connect_all(c); /* the work may have ended after the round */
    await_errand(&play.follower);
    agree_among(c, all_servers(c));
    for (int i = 0; i < READERS; i++) {
        await_errand(&play.readers[i]);
    }

    if (has_call(c, CALL_CHANGE)) {
        settle_members(c, all_servers(c));
    }
    if (play.work & READS) {
        read_among(c, all_servers(c));
    }
}

/* ---- After the last round ------------------------------------------------*/

/* Return a leader that has kept its term until every transfer and election of
 * the rounds is over, and a removed leader has had to leave (X6). */
static int await_lasting_leader(struct cluster *c)
{
    enum { TRIES = 15 };
    demand_progress(c); /* a scenario's last round need not have settled */
    for (int i = 0; i < TRIES; i++) {
        int leader = agree_among(c, all_servers(c));
        uint64_t term = state_of(c, leader).term;
        sleep_ms(STEP_DOWN_MS);

        struct raft_state state = state_of(c, leader);
        if (state.is_leader && state.term == term) {
            return leader;
        }
    }
    cluster_fail(HERE(c), "a leader with a quorum stays",
                 "the faults have ended, but %d leaders in a row have stepped "
                 "down within 4 s",
                 TRIES);
}

static unsigned other_voters(const struct cluster *c, int leader)
{
    return (unsigned)members_now(c).voters & ~SERVER(leader);
}

/* X6, and then X1 and X5: the leader keeps its learners, and one voter too few.
 */
static void demand_step_down(struct cluster *c)
{
    int leader = await_lasting_leader(c);
    unsigned voters = (unsigned)members_now(c).voters, away = 0;
    REQUIRE(concerning(c, leader), is_in(voters, leader),
            "a removed leader steps down",
            "server %d still leads 4 s after its removal was committed",
            leader);
    if (other_voters(c, leader) == 0) {
        return;
    }

    while (2 * __builtin_popcount(away) < __builtin_popcount(voters)) {
        away |= SERVER(chance_member(c, other_voters(c, leader) & ~away));
    }
    test_partition(c, away);
    sleep_ms(STEP_DOWN_MS);
    REQUIRE(concerning(c, leader), !state_of(c, leader).is_leader,
            "a leader without a quorum steps down",
            "server %d still leads after it has heard from no majority of the "
            "voters for 4 s",
            leader);
    cluster_connect_all(c);
}

static void demand_transfers(struct cluster *c)
{
    int leader = await_lasting_leader(c);
    if (__builtin_popcountll(members_now(c).voters) == 1) {
        return;
    }
    expect_drawn_transfer(c, leader);

    leader = agree_among(c, all_servers(c));
    int target = chance_member(c, other_voters(c, leader));
    expect_transfer_given_up(c, leader, target);
}

/* ---- Tests ---------------------------------------------------------------*/

static void full_rounds(struct cluster *c, enum optional_call call,
                        unsigned work)
{
    require_call(c, call);
    play.work = has_call(c, CALL_TRANSFER) ? work : work & ~(unsigned)TRANSFERS;
    set_long_stalls(c, false);
    agree_among(c, all_servers(c));
    if (has_call(c, CALL_CHANGE)) {
        move_to_any_size(c);
    }

    play_rounds(c, ALL_ROUNDS,
                (struct episode_plan){demand_progress, .act = give_work,
                                      .rounds = ROUNDS});
}

#define FULL_ROUNDS_TEST(test, title, its_part)                                \
    LAB_TEST(test, title, .part = (its_part), .servers = SERVERS,              \
             .voters = ROLES(3), .snapshots = true, .own_stalls = true,        \
             .time_limit_s = 1200, .random = true)

FULL_ROUNDS_TEST(TestMembersRounds,
                 "rounds of every fault while single voters come and go",
                 "members")
{
    full_rounds(c, CALL_CHANGE, 0);
    demand_step_down(c);
}

FULL_ROUNDS_TEST(TestJointRounds,
                 "rounds of every fault while any voters come and go", "joint")
{
    if (has_trait(c, RAFT_NO_JOINT | RAFT_ONE_CHANGE)) {
        not_applicable(c, "change", "the Raft declares %s",
                       has_trait(c, RAFT_NO_JOINT) ? "RAFT_NO_JOINT"
                                                   : "RAFT_ONE_CHANGE");
    }
    full_rounds(c, CALL_CHANGE, JOINT);
}

FULL_ROUNDS_TEST(TestTransferRounds,
                 "rounds of every fault, with transfers during changes",
                 "transfer")
{
    full_rounds(c, CALL_TRANSFER, TRANSFERS);
    demand_transfers(c);
}

FULL_ROUNDS_TEST(TestReadsRounds,
                 "rounds of every fault, with reads during changes and "
                 "transfers",
                 "reads")
{
    full_rounds(c, CALL_READ, JOINT | TRANSFERS | READS);
}
