/* moving.c - rounds whose faults are so few that shards keep moving.
 * Layer: tester/cluster/rounds. See round.h.
 *
 * A move takes several commits in three groups, so most other rounds stop it
 * for as long as they last. Some bugs need many moves instead: a message that
 * arrives during a later move of its shard, or a retry that meets a rival. */
#include "tester/cluster/rounds/round.h"

#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/leader.h"
#include "tester/cluster/harness/servers.h"

enum {
    HELD_MS_MOST = 60000, /* D7 sets no bound, and no round lasts so long */
    TIMEOUTS_LOSSY = 8,
};

/* The servers of the groups that hold shards. */
static unsigned holders(const struct lab *lab)
{
    unsigned set = 0;
    for (int i = 0; i < lab->count; i++) {
        set |= lab->servers[i].group->gid > 0 ? SERVER(i) : 0;
    }
    return set;
}

/* The leaders of the groups that hold shards, and can elect another one. This
 * calls the servers, and could wait for ever behind the saves of a slow disk.
 */
static unsigned find_leaders(struct cluster *c)
{
    unsigned leaders = 0;
    for (int g = 1; g < c->lab->group_count; g++) {
        int leader = c->lab->groups[g].count > 2 ? find_leader_of(c, g) : -1;
        leaders |= leader >= 0 ? SERVER(leader) : 0;
    }
    return leaders;
}

/* A cut would fail the calls that a leader has open, and a pause does not. */
static void op_replace_leaders(struct round *r, int)
{
    struct cluster *c = r->c;
    unsigned leaders = find_leaders(c);
    for (unsigned left = leaders; left != 0; left &= left - 1) {
        pause_server(c, __builtin_ctz(left));
    }

    for (int ms = 0;
         ms < 2 * TIMEOUTS_PER_WAIT * r->plan->timeout_ms &&
         __builtin_popcount(find_leaders(c)) < __builtin_popcount(leaders);
         ms += SHORT_MS) {
        sleep_ms(SHORT_MS);
    }

    for (unsigned left = leaders; left != 0; left &= left - 1) {
        resume_server(c, __builtin_ctz(left));
    }
}

/* One server of each group votes and follows, but cannot ask for votes. So the
 * others take turns, and a leader that was replaced soon leads again. */
static void op_narrow_elections(struct round *r, int)
{
    unsigned leaders = find_leaders(r->c);
    for (int g = 1; g < r->c->lab->group_count; g++) {
        const struct group *group = &r->c->lab->groups[g];
        unsigned members = (SERVER(group->count) - 1) << group->first;
        if (!(members & leaders)) {
            continue;
        }

        int mute = chance_member(r->c, members & ~leaders);
        for (members &= ~SERVER(mute); members != 0; members &= members - 1) {
            cluster_cut_calls(r->c, mute, __builtin_ctz(members));
        }
    }
}

static void begin_work(struct round *r, unsigned victims)
{
    r->victims = victims;
    r->most_ms = r->plan->timeout_ms;
    if (r->plan->load) {
        round_start_load(r, (uint64_t)r->most_ms);
    }
}

static void keep_moving(struct round *r, int timeouts)
{
    for (int i = 0; i < timeouts; i++) {
        round_act(r);
        sleep_ms((uint64_t)r->most_ms);
    }
}

/* Messages that are held already keep waiting, even if per_1000 is 0. */
static void hold_messages(struct round *r, unsigned faults, unsigned per_1000)
{
    disturb_messages(r->c,
                     (struct disturbance){round_everyone(r), faults | UNTIL_END,
                                          per_1000, HELD_MS_MOST});
}

/* What a group knows of old moves must be in its snapshot. */
static void op_restart_group(struct round *r, int victim)
{
    const struct group *group = lab_server(r->c->lab, victim)->group;
    for (int i = 0; i < group->count; i++) {
        round_try_crash(r, group->first + i);
    }
    round_restart_crashed(r);
}

/* Some messages of a move are held, or answers about its configuration. Others
 * finish that move and make further ones, and then the first leaders return.
 * Finally a move is stopped in the same way, so that all messages arrive in the
 * middle of it. */
void round_play_stragglers(struct round *r)
{
    static const unsigned held[] = {DELAY_REPLY | OF_MOVES,
                                    ORPHAN_REQUEST | REPEAT_REQUEST | OF_MOVES,
                                    DELAY_REPLY | OF_CONFIGURATIONS};
    static const unsigned weights[] = {4, 3, 2};
    struct cluster *c = r->c;
    unsigned faults = held[chance_weighted(c, weights, 3)];
    bool of_replies = faults & DELAY_REPLY;
    bool replaces = of_replies || chance_one_in(c, 4);
    begin_work(r, holders(c->lab));

    /* Polls are frequent, and the first one that is held stops the others. */
    unsigned most = faults & OF_CONFIGURATIONS ? 250 : 1000;
    hold_messages(r, faults, most / (unsigned)chance_log(c, 3));
    keep_moving(r, 2);
    hold_messages(r, 0, 0);

    if (replaces) {
        round_play(r, op_narrow_elections);
        round_play(r, op_replace_leaders);
    }
    keep_moving(r, 2 + (int)lab_random(c, 4));
    if (replaces) {
        round_play(r, op_replace_leaders);
    }

    /* A restart would end the calls whose replies are held. */
    for (uint64_t left = of_replies ? 0 : lab_random(c, 3); left > 0; left--) {
        round_play(r, op_restart_group);
    }

    hold_messages(r, DELAYS | OF_MOVES, 1000 / (unsigned)chance_log(c, 3));
    keep_moving(r, 3);
}

void round_play_lossy(struct round *r)
{
    unsigned per_1000 = 300 / (unsigned)chance_log(r->c, 3);
    begin_work(r, round_everyone(r));

    disturb_messages(r->c,
                     (struct disturbance){r->victims, LOSSES | BETWEEN_GROUPS,
                                          per_1000, .most_ms = 0});
    keep_moving(r, TIMEOUTS_LOSSY);
}
