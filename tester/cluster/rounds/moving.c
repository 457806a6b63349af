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

enum {
    TIMEOUTS_LATE_MOST = 24, /* D7 sets no bound, and this covers a few moves */
    DELAYS_PER_ROUND = 3,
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

/* A cut would fail the calls that the leader has open, and a pause does not. */
static void op_replace_leader(struct round *r, int victim)
{
    struct cluster *c = r->c;
    const struct group *group = lab_server(c->lab, victim)->group;
    int number = (int)(group - c->lab->groups);
    int leader = group->count > 1 ? find_leader_of(c, number) : -1;
    if (leader < 0) {
        round_wait(r);
        return;
    }

    pause_server(c, leader);
    for (int ms = 0; ms < TIMEOUTS_PER_WAIT * r->plan->timeout_ms &&
                     find_leader_of(c, number) < 0;
         ms += SHORT_MS) {
        sleep_ms(SHORT_MS);
    }
    resume_server(c, leader);
    round_wait(r);
}

static void keep_moving(struct round *r, int ms,
                        void (*operation)(struct round *r, int victim))
{
    r->most_ms = r->plan->timeout_ms;
    if (r->plan->load) {
        round_start_load(r, (uint64_t)r->most_ms);
    }

    for (sim_ns end = sim_now() + (sim_ns)ms * SIM_MS; sim_now() < end;) {
        round_act(r);
        round_play(r, operation);
    }
}

/* A late reply does harm only to a caller that was replaced, and leads again.
 */
void round_play_stragglers(struct round *r)
{
    struct cluster *c = r->c;
    int late_ms = TIMEOUTS_LATE_MOST * r->plan->timeout_ms / chance_log(c, 7);
    unsigned faults = chance_one_in(c, 2)
                          ? DELAY_REPLY
                          : DELAYS | ORPHAN_REQUEST | REPEAT_REQUEST;
    unsigned per_1000 = 600 / (unsigned)chance_log(c, 3);

    r->victims = holders(c->lab);
    disturb_messages(c, (struct disturbance){r->victims,
                                             faults | OF_MOVES | UNTIL_END,
                                             per_1000, late_ms});
    keep_moving(r, DELAYS_PER_ROUND * late_ms, op_replace_leader);
}

void round_play_lossy(struct round *r)
{
    unsigned per_1000 = 300 / (unsigned)chance_log(r->c, 3);

    r->victims = round_everyone(r);
    disturb_messages(r->c,
                     (struct disturbance){r->victims, LOSSES | BETWEEN_GROUPS,
                                          per_1000, .most_ms = 0});
    keep_moving(r, TIMEOUTS_LATE_MOST * r->plan->timeout_ms, round_op_wait);
}
