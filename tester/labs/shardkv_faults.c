/* shardkv_faults.c - a fault at each step of a move, a long outage, and moves
 * of unusual keys and values.
 * Layer: tester/labs. docs/labs.md; clauses: docs/raft-contract.md. */
#include "tester/cluster/harness/clients/ownership.h"
#include "tester/cluster/harness/clients/values.h"
#include "tester/cluster/harness/flows.h"
#include "tester/labs/background.h"
#include "tester/labs/depose.h"
#include "tester/labs/shard_roles.h"
#include "tester/labs/sharded.h"

/* Within this, most services notice a configuration, or send a request again.
 * If one does not, the test shows less, but demands no more. */
enum { NOTICE_MS = 500 };

/* ---- A leader is lost after each reply ------------------------------------*/

/* After reply number nth between the leaders of two groups, in either
 * direction, one of them suffers a fault. */
struct strike {
    int victim, other; /* groups */
    int nth;
    enum leader_fault fault;
};

/* Let two servers talk until their nth reply is held. False: there are fewer.
 */
static bool hold_reply(struct cluster *c, int a, int b, int nth,
                       struct flow_message *reply)
{
    set_links(c, a, SERVER(b), FLOW_PASS);
    set_flow(c, a, b, FLOW_REPLIES, FLOW_HOLD);
    set_flow(c, b, a, FLOW_REPLIES, FLOW_HOLD);
    for (int quiet_ms = 0; quiet_ms < 2 * NOTICE_MS; quiet_ms++) {
        while (first_kept(c, a, b, FLOW_REPLIES, reply) ||
               first_kept(c, b, a, FLOW_REPLIES, reply)) {
            if (--nth == 0) {
                return true;
            }
            release_message(c, reply->number);
            quiet_ms = 0;
        }
        sleep_ms(1);
    }
    return false;
}

static void check_moving(struct cluster *c, struct sharded *s)
{
    const char *key = s->keys[MOVING(c)];
    check_shards_answer(c, &key, 1);
    check_key(HERE(c), s, s->clerk, MOVING(c));
    append_key(HERE(c), s, s->clerk, MOVING(c), 5);
}

/* Move the shard from HOME to AWAY. Only the leaders reach each other, and only
 * when both know of the move: so refusals do not shift the numbers of the
 * replies from one move to the next. False: the move had no such reply. */
static bool move_with(struct cluster *c, struct sharded *s,
                      struct strike strike)
{
    struct flow_message reply;
    set_between(c, strike.victim, strike.other, FLOW_DROP);
    CHANGE(c, s, MOVE, MOVING(c), AWAY(c));
    sleep_ms(NOTICE_MS);
    int victim = await_leader(c, strike.victim);
    int other = await_leader(c, strike.other);
    bool struck = hold_reply(c, victim, other, strike.nth, &reply);
    if (struck) {
        sever_leader(c, strike.victim, victim);
    }
    /* A successor must not finish what the returning leader has begun. */
    set_between(c, strike.victim, strike.other,
                strike.fault == LEADER_RETURNS ? FLOW_DROP : FLOW_PASS);
    release_flow(c, victim, other, FLOW_REPLIES);
    release_flow(c, other, victim, FLOW_REPLIES);
    if (struck) {
        sleep_ms(2); /* the receiver acts on the reply */
        replace_leader(c, strike.victim, victim, strike.fault);
    }
    set_between(c, strike.victim, strike.other, FLOW_PASS);
    check_moving(c, s);
    /* Without a fault, which could free a group that is still stuck. */
    CHANGE(c, s, MOVE, MOVING(c), HOME(c));
    check_moving(c, s);
    sleep_ms(NOTICE_MS);
    return struck;
}

SHARD_TEST(TestShardLeaderLost,
           "D10: a leader is lost after each reply between groups",
           .max_raft_state = 1000, .exact = true, .time_limit_s = 3600)
{
    enum { REPLIES_MAX = 8, STRIKES = 2 * LEADER_FAULTS };
    slow_down_groups(c);
    struct sharded *s = sharded_begin(c, SHARD_COUNT);
    CHANGE(c, s, JOIN, HOME(c), AWAY(c));
    CHANGE(c, s, MOVE, MOVING(c), HOME(c));
    put_keys(HERE(c), s, 5);
    crash_group(c, THIRD(c));
    /* Reply 0 is the one in which the controller tells of the move. */
    bool more = true;
    for (int i = 0; more && i < (REPLIES_MAX + 1) * STRIKES; i++) {
        int nth = i / STRIKES, victim = i % 2 == 0 ? AWAY(c) : HOME(c);
        struct strike strike = {victim,
                                nth == 0 ? CTRLER : HOME(c) + AWAY(c) - victim,
                                nth == 0 ? 1 : nth, i % STRIKES / 2};
        more = move_with(c, s, strike) || nth == 0 || i % STRIKES > 0;
    }
    start_group(c, THIRD(c));
    sharded_end(c, s);
}

/* ---- A long outage --------------------------------------------------------*/

static void append_moving(struct cluster *c, struct background *call)
{
    append_key(c, call->argument, call->client, MOVING(c), 5);
}

static void check_second(struct cluster *c, struct background *call)
{
    check_key(c, call->argument, call->client, shard_in_role(c, 1));
}

static void move_third(struct cluster *c, struct background *call)
{
    reconfigure(c, call->client, MOVE, shard_in_role(c, 2), THIRD(c));
}

/* One outage tries the patience of all: HOME and AWAY cannot reach each other
 * during a move, whichever of them calls. THIRD and the administrator cannot
 * reach the controller. One clerk is refused, and one reaches nobody. */
SHARD_TEST(TestShardLongOutage,
           "D11: nobody gives up during an outage of five minutes",
           .max_raft_state = 1000, .time_limit_s = 900, .about = {"log size"})
{
    enum { OUTAGE_MS = 300000, CALLS = 3 };
    require_control(c);
    struct sharded *s = sharded_begin(c, SHARD_COUNT);
    CHANGE(c, s, JOIN, HOME(c), AWAY(c), THIRD(c));
    CHANGE(c, s, MOVE, MOVING(c), HOME(c));
    CHANGE(c, s, MOVE, shard_in_role(c, 2), HOME(c));
    put_keys(HERE(c), s, 5);
    struct background calls[CALLS] = {
        {"shardkv_append", append_moving, s->clerk, .argument = s},
        {"shardkv_get", check_second, client_new(c, NULL), .argument = s},
        {"ctrler_move", move_third, .client = s->admin},
    };
    set_between(c, HOME(c), AWAY(c), FLOW_DROP);
    CHANGE(c, s, MOVE, MOVING(c), AWAY(c));
    sleep_ms(2 * NOTICE_MS);
    crash_group(c, CTRLER);
    cut_off(c, calls[1].client);
    for (int i = 0; i < CALLS; i++) {
        background_start(c, &calls[i]);
    }
    sleep_ms(OUTAGE_MS);
    start_group(c, CTRLER);
    set_between(c, HOME(c), AWAY(c), FLOW_PASS);
    finish(c, &calls[2]);
    expect_answers(HERE(c), s);
    finish(c, &calls[0]);
    resume(c, &calls[1]);
    client_free(c, calls[1].client);
    sharded_end(c, s);
}

/* ---- Keys and values ------------------------------------------------------*/

struct holder {
    struct sharded *s;
    int gid; /* of the only group */
};

static void move_all(struct cluster *c, void *argument)
{
    struct holder *holder = argument;
    int from = holder->gid, to = HOME(c) + AWAY(c) - from;
    crash_group(c, from);
    start_group(c, from);
    CHANGE(c, holder->s, JOIN, to);
    CHANGE(c, holder->s, LEAVE, from);
    expect_answers(HERE(c), holder->s);
    crash_group(c, to);
    start_group(c, to);
    holder->gid = to;
}

SHARD_TEST(TestShardValues,
           "S11: keys and values are any bytes, also when shards move",
           .max_raft_state = 4000)
{
    struct holder holder = {sharded_begin(c, SHARD_COUNT), HOME(c)};
    CHANGE(c, holder.s, JOIN, HOME(c));
    values_test(c, move_all, &holder,
                "its shard had moved and both groups had restarted");
    sharded_end(c, holder.s);
}
