/* phases_shardkv.c - each fault at each phase of a move between two groups.
 * Layer: tester/labs. Scenario and reasons: docs/labs.md. */
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/clients/ownership.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/lab.h"
#include "tester/labs/depose.h"
#include "tester/labs/sharded.h"
#include "tester/labs/strict.h"
#include "tester/labs/traveller.h"

static const struct lab_groups two_groups[] = {
    {ROLE_CTRLER, .count = 1, .servers = GROUP_SIZE},
    {ROLE_SHARDKV, .count = 2, .servers = GROUP_SIZE, .first_gid = G1},
    {0},
};

/* Each entry is followed by a snapshot, so a group restarts from one. */
#define MOVE_TEST(test, title, ...)                                            \
    LAB_TEST(test, title, .part = "phases", .servers = 3 * GROUP_SIZE,         \
             .groups = two_groups, .service = ROLE_SHARDKV, .exact = true,     \
             .max_raft_state = 1, .time_limit_s = 36000, __VA_ARGS__)

/* The phases before the first reply between the groups (boundary.h), by who has
 * heard of the move. */
enum { ONLY_SENDER = -2, ONLY_RECEIVER, BOTH_KNOW };

enum fault {
    RESTART,
    LEADERS_RETURN, /* both are replaced until the shard has arrived */
    CTRLER_CUT_OFF,
    LEADERS_RETURN_LATE, /* until it is back, too */
    FAULTS
};

/* Most services notice a configuration within NOTICE_MS, and complete a move
 * within MOVE_MS. If one does not, the test shows less, but demands no more. */
enum { NOTICE_MS = 500, MOVE_MS = 3000, POLL_MS = 50 };

struct trip {
    struct sharded *s;
    struct traveller t;
    struct boundary between;
    int leaders[GROUPS + 1]; /* when the move was stopped */
    bool deletes;            /* old copies must go */
};

/* False: the move has no such phase. */
static bool stop_move(struct cluster *c, struct trip *trip, int phase)
{
    unsigned speakers = 0;
    boundary_close(c, &trip->between);
    if (phase < BOTH_KNOW) {
        set_between(c, phase == ONLY_SENDER ? AWAY(c) : HOME(c), CTRLER,
                    FLOW_DROP);
    }
    CHANGE(c, trip->s, MOVE, MOVING(c), AWAY(c));
    sleep_ms(NOTICE_MS);
    for (int group = 1; group <= GROUPS; group++) {
        trip->leaders[group] = await_leader(c, group);
        speakers |= SERVER(trip->leaders[group]);
    }
    return phase <= BOTH_KNOW ||
           boundary_stop(c, &trip->between, speakers, phase, NULL);
}

static bool replaces_leaders(enum fault fault)
{
    return fault == LEADERS_RETURN || fault == LEADERS_RETURN_LATE;
}

static void begin_fault(struct cluster *c, struct trip *trip, enum fault fault)
{
    if (fault == RESTART) {
        restart_groups(HERE(c));
    }
    for (int group = 1; group <= GROUPS; group++) {
        if (replaces_leaders(fault)) {
            sever_leader(c, group, trip->leaders[group]);
            replace_leader(c, group, trip->leaders[group], LEADER_CUT_OFF);
        } else if (fault == CTRLER_CUT_OFF) {
            set_between(c, group, CTRLER, FLOW_DROP);
        }
    }
}

/* A former leader is elected again, so that it can act on the reply for which
 * it has been waiting since before its successor completed the move. */
static void end_fault(struct cluster *c, struct trip *trip, enum fault fault)
{
    for (int group = 1; group <= GROUPS; group++) {
        set_between(c, group, CTRLER, FLOW_PASS);
        if (replaces_leaders(fault) &&
            !elect_again(c, group, trip->leaders[group])) {
            note_untested(
                c, "a former leader was not elected again, so the reply that "
                   "it awaited met a follower");
        }
    }
}

/* Wait for the near clerk's write, but do not demand it. */
static bool is_served(const struct trip *trip)
{
    for (int ms = 0; ms < MOVE_MS && !trip->t.near.returned; ms += POLL_MS) {
        sleep_ms(POLL_MS);
    }
    return trip->t.near.returned;
}

static void expect_arrival(struct cluster *c, struct trip *trip, int from)
{
    use_shard(HERE(c), &trip->t, &trip->between, 1, 0);
    if (trip->deletes) {
        check_gone(HERE(c), &trip->t, from);
    }
}

/* Open the boundary, and give the groups time to complete the move without what
 * is held. Returns the shard's owner, which may be HOME again. */
static int go_on(struct cluster *c, struct trip *trip, enum fault fault)
{
    boundary_open(c, &trip->between);
    for (int group = 1; fault != CTRLER_CUT_OFF && group <= GROUPS; group++) {
        set_between(c, group, CTRLER, FLOW_PASS);
    }
    if (!is_served(trip) || fault != LEADERS_RETURN_LATE) {
        return AWAY(c);
    }
    finish(c, &trip->t.near);
    CHANGE(c, trip->s, MOVE, MOVING(c), HOME(c));
    sleep_ms(2 * NOTICE_MS);
    background_start(c, &trip->t.near);
    is_served(trip);
    return HOME(c);
}

/* Nothing is demanded until all messages flow again, because a correct server
 * may wait for a call that is held. False: the move has no such phase. */
static bool round_trip(struct cluster *c, struct trip *trip, int phase,
                       enum fault fault)
{
    const char *key = trip->s->keys[MOVING(c)];
    int owner = AWAY(c);
    renew_time_limit(ROUND_LIMIT_S);
    bool stopped = stop_move(c, trip, phase);
    if (stopped) {
        history_note_fault(c->lab, "the move is stopped in phase %d", phase);
        begin_fault(c, trip, fault);
    }
    repeat_requests(c, &trip->between, 1);
    start_clerks(HERE(c), &trip->t);
    if (stopped) {
        owner = go_on(c, trip, fault);
        end_fault(c, trip, fault);
    } else if (!is_served(trip)) {
        note_untested(
            c, "the leaders of the groups did not complete a move between "
               "them, so no fault was aimed at its later phases");
    }
    boundary_release(c, &trip->between);
    check_shards_answer(c, &key, 1);
    finish(c, &trip->t.near);
    if (owner == AWAY(c)) {
        expect_arrival(c, trip, HOME(c));
        CHANGE(c, trip->s, MOVE, MOVING(c), HOME(c));
        check_shards_answer(c, &key, 1);
    }
    expect_arrival(c, trip, AWAY(c));
    recall_clerk(HERE(c), &trip->t);
    return stopped;
}

static void move_test(struct cluster *c, bool deletes)
{
    require_control(c);
    renew_time_limit(ROUND_LIMIT_S);
    struct trip trip = {.s = sharded_begin(c, SHARD_COUNT),
                        .between = boundary_of_groups(c, HOME(c), AWAY(c)),
                        .deletes = deletes};
    CHANGE(c, trip.s, JOIN, G1, G2);
    struct shard_map map = CHANGE(c, trip.s, MOVE, MOVING(c), HOME(c));
    put_keys(HERE(c), trip.s, 5);
    traveller_begin(HERE(c), &trip.t, trip.s->keys[MOVING(c)], map.owners);
    int phase = ONLY_SENDER;
    /* What must be deleted is forgotten in a restart, or with a leader. */
    int faults = deletes ? CTRLER_CUT_OFF : FAULTS;
    for (int fault = 0; round_trip(c, &trip, phase, fault);) {
        fault = (fault + 1) % faults;
        phase = fault == 0 ? next_phase(c, phase) : phase;
    }
    traveller_end(HERE(c), &trip.t);
    sharded_end(c, trip.s);
    if (phase == 1) {
        not_applicable(c, "stop",
                       "the leaders of the two groups exchanged no "
                       "message during a move");
    }
    if (deletes) {
        note_unseen_mark(HERE(c), &trip.t);
    }
}

MOVE_TEST(TestPhasesMove, "D14: each fault at each phase of a move")
{
    move_test(c, false);
}

MOVE_TEST(TestPhasesDelete, "D8: the old copy goes after a fault at any phase",
          .about = {"lost shards are deleted"})
{
    move_test(c, true);
}

/* ---- Moves that overlap ---------------------------------------------------*/

struct sieve {
    struct boundary between;
    sim_ns loses_until;
    bool over;
};

/* While it loses, only one request in six gets through. A move can then finish
 * while the last steps of the moves before it are still being retried. */
static void sift(struct cluster *c, void *argument)
{
    enum { SIFT_MS = 10, ONE_IN = 6 };
    struct sieve *sieve = argument;
    struct flow_message request;
    for (bool last = false; !last; sleep_ms(SIFT_MS)) {
        last = sieve->over;
        for (int i = 0; i < sieve->between.count; i++) {
            struct wire wire = sieve->between.wires[i];
            while (first_kept(c, wire.caller, wire.callee, FLOW_REQUESTS,
                              &request)) {
                if (sim_now() < sieve->loses_until && lab_random(c, ONE_IN)) {
                    discard_message(c, request.number);
                } else {
                    release_message(c, request.number);
                }
            }
        }
    }
}

static void set_requests(struct cluster *c, const struct boundary *between,
                         enum flow_fate fate)
{
    for (int i = 0; i < between->count; i++) {
        struct wire wire = between->wires[i];
        set_flow(c, wire.caller, wire.callee, FLOW_REQUESTS, fate);
    }
}

static void move_and_write(struct cluster *c, struct sharded *s, int group)
{
    renew_time_limit(ROUND_LIMIT_S);
    CHANGE(c, s, MOVE, MOVING(c), group);
    struct client *clerk = client_new(c, NULL); /* it knows the move */
    append_key(HERE(c), s, clerk, MOVING(c), 2);
    client_free(c, clerk);
}

static void delay_followers(struct cluster *c, int group, int leader,
                            uint64_t ms)
{
    for (int i = 0; i < GROUP_SIZE; i++) {
        if (group_server(c, group, i) != leader) {
            delay_applier(c, group_server(c, group, i), ms);
        }
    }
}

/* The new leader has not yet applied a trip of the shard, so it proposes steps
 * that its log already has. */
static void elect_laggard(struct cluster *c, struct sharded *s, int group)
{
    enum { LAG_MS = 4000 };
    int leader = await_leader(c, group);
    delay_followers(c, group, leader, LAG_MS);
    move_and_write(c, s, AWAY(c));
    move_and_write(c, s, HOME(c));
    sever_leader(c, group, leader);
    replace_leader(c, group, leader, LEADER_CUT_OFF);
    sleep_ms(NOTICE_MS);
    delay_followers(c, group, leader, 0);
    sleep_ms(NOTICE_MS);
    check_key(HERE(c), s, s->clerk, MOVING(c));
    move_and_write(c, s, AWAY(c));
    move_and_write(c, s, HOME(c));
}

MOVE_TEST(TestPhasesShuttle,
          "D14: a shard moves again before its last move is tidied up")
{
    enum { LEGS = 24, LOSS_S = 8 };
    require_control(c);
    renew_time_limit(ROUND_LIMIT_S);
    struct sharded *s = sharded_begin(c, SHARD_COUNT);
    struct sieve sieve = {.between = boundary_of_groups(c, HOME(c), AWAY(c))};
    CHANGE(c, s, JOIN, G1, G2);
    CHANGE(c, s, MOVE, MOVING(c), HOME(c));
    put_key(HERE(c), s, MOVING(c), 5);
    set_requests(c, &sieve.between, FLOW_HOLD);
    struct helper *sifter = spawn(c, sift, &sieve);
    for (int leg = 0; leg < LEGS; leg++) {
        sieve.loses_until = sim_now() + LOSS_S * SIM_SECOND;
        move_and_write(c, s, leg % 2 == 0 ? AWAY(c) : HOME(c));
    }
    set_requests(c, &sieve.between, FLOW_PASS);
    sieve.over = true;
    join(sifter);
    for (int group = 1; group <= GROUPS; group++) {
        elect_laggard(c, s, group);
    }
    sharded_end(c, s);
}
