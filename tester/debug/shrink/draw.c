/* draw.c - random plans, for a search that wants one failure only.
 * Layer: tester/debug/shrink. See draw.h. */
#include "tester/debug/shrink/draw.h"

#include <string.h>

#include "base/random.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/scenario/play.h"
#include "tester/cluster/scenario/steer.h"

#define SIGHT_EVENT "draft_sees"

enum { LENGTH = 40, HELD_SERVERS = 8 };

/* What the next step depends on. A tape may hold any values. */
struct sight {
    uint32_t leaders, down;
    uint64_t held; /* bit from * HELD_SERVERS + to: that flow keeps a message */
    bool refused;  /* the step before */
};

struct drawing {
    const struct draft *draft;
    struct shrink_plan *plan;
    uint64_t key, draws;
    unsigned faults; /* enum use: those that this plan has */
    bool holds, points;
    struct sight sight;
    int newest; /* the server that was last seen to become leader */
    struct raft_members members; /* of the last change that was taken */
    uint32_t faulty_disks;
    bool ended;
};

/* ---- Chance -------------------------------------------------------------*/

static unsigned below(struct drawing *d, size_t bound)
{
    return (unsigned)random_below(random_at(d->key, d->draws++), bound);
}

static uint32_t everyone(const struct drawing *d)
{
    return SERVER(d->plan->head.servers) - 1;
}

static uint32_t first_voters(const struct drawing *d)
{
    return d->plan->head.voters != 0 ? d->plan->head.voters : everyone(d);
}

/* The number of a bit that is set. */
static int one_of(struct drawing *d, uint64_t set)
{
    LAB_ASSERT(set != 0);
    for (unsigned skip = below(d, (size_t)__builtin_popcountll(set)); skip > 0;
         skip--) {
        set &= set - 1;
    }
    return __builtin_ctzll(set);
}

static uint32_t some_of(struct drawing *d, uint32_t set)
{
    return below(d, everyone(d) + 1) & set;
}

/* One that is up, if there is any. */
static int any_server(struct drawing *d)
{
    uint32_t up = everyone(d) & ~d->sight.down;
    return one_of(d, up != 0 ? up : everyone(d));
}

/* ---- Steps --------------------------------------------------------------*/

/* Just enough votes, as far as the members are known; or one fewer if they have
 * changed, because the candidate may not know of that. */
static uint32_t draw_votes(struct drawing *d, int candidate)
{
    uint32_t voters = (uint32_t)d->members.voters, with = 0;
    bool changed = voters != first_voters(d);
    if (changed && below(d, 3) == 0) {
        return some_of(d, ~SERVER(candidate));
    }
    int needed = __builtin_popcount(voters) / 2 + !is_in(voters, candidate);
    for (uint32_t left = voters & ~SERVER(candidate); needed > 0 && left != 0;
         needed--, left &= ~with) {
        uint32_t up = left & ~d->sight.down;
        with |= SERVER(one_of(d, up != 0 ? up : left));
    }
    return with;
}

static struct scenario_step draw_election(struct drawing *d)
{
    struct scenario_step step = {.kind = DO_ELECT, .server = any_server(d)};
    step.with = draw_votes(d, step.server);
    if (d->holds && !is_in(d->sight.leaders, step.server) && below(d, 3) == 0) {
        step.kind = DO_STAND;
        step.with = some_of(d, ~SERVER(step.server));
        step.hold = some_of(d, ~SERVER(step.server) & ~step.with);
    } else {
        step.silent = below(d, 3) == 0;
    }
    return step;
}

/* One server gets another role; or several do, where joint consensus is tested.
 */
static void draw_members(struct drawing *d, struct scenario_step *step)
{
    uint32_t voters = (uint32_t)d->members.voters;
    uint32_t changed = SERVER(one_of(d, everyone(d)));
    if ((d->faults & USES_JOINT) && below(d, 2) == 0) {
        changed |= some_of(d, everyone(d));
    }
    step->learners = (uint32_t)d->members.learners;
    if ((d->faults & USES_LEARNERS) && below(d, 3) == 0) {
        step->voters = voters & ~changed;
        step->learners ^= changed;
    } else {
        step->voters = voters ^ changed;
    }
    step->voters = step->voters != 0 ? step->voters : voters;
    step->learners &= ~step->voters;
}

static void draw_clerk_call(struct drawing *d, struct scenario_step *step)
{
    step->server = below(d, 6) == 0 ? any_server(d) : step->server;
    step->reach &= ~SERVER(step->server);
    if (below(d, 3) > 0) { /* of two names, so that a clerk asks again */
        step->kind = DO_APPEND;
        step->command[0] = below(d, 2) == 0 ? 'a' : 'b';
    } else {
        step->kind = DO_GET;
        step->reach =
            below(d, 3) > 0 ? everyone(d) & ~SERVER(step->server) : step->reach;
    }
}

static struct scenario_step draw_leadership(struct drawing *d)
{
    struct scenario_step step = {.kind = DO_LEAD, .server = d->newest};
    if (!is_in(d->sight.leaders, d->newest) || below(d, 3) == 0) {
        step.server = one_of(d, d->sight.leaders);
    }
    uint32_t others = everyone(d) & ~SERVER(step.server);
    unsigned choice = below(d, 8);
    step.reach = below(d, 4) == 0 ? 0 : some_of(d, others);
    if (d->draft->clerks) {
        if (choice > 1) {
            draw_clerk_call(d, &step);
        }
        return step;
    }
    if (choice == 0 && (d->faults & USES_TRANSFERS) && step.reach != 0) {
        step.kind = DO_TRANSFER;
        step.to = one_of(d, step.reach);
        return step;
    }
    if (choice == 1 && (d->faults & USES_READS) && step.reach != 0) {
        step.kind = DO_READ_INDEX;
        return step;
    }
    step.hold = d->holds ? some_of(d, others & ~step.reach) : 0;
    if (choice > 4 && (d->faults & USES_CHANGES)) {
        step.kind = DO_CHANGE;
        draw_members(d, &step);
        return step;
    }
    if (choice > 2 && (d->plan->may_use & USES_COMMANDS)) {
        step.kind = DO_SUBMIT;
    }
    if (d->holds && below(d, 3) == 0) {
        step.late = some_of(d, others & ~step.reach & ~step.hold);
    }
    return step;
}

/* Naming a command lets its messages overtake the others. */
static struct scenario_step draw_release(struct drawing *d)
{
    int flow = one_of(d, d->sight.held);
    struct scenario_step step = {.kind = DO_RELEASE,
                                 .from = flow / HELD_SERVERS,
                                 .to = flow % HELD_SERVERS};
    for (size_t i = d->plan->count; i-- > 0 && step.command[0] == '\0';) {
        const struct scenario_step *sent = &d->plan->steps[i];
        if (sent->kind == DO_SUBMIT && sent->server == step.from &&
            is_in(sent->hold, step.to) && below(d, 3) == 0) {
            memcpy(step.command, sent->command, sizeof(step.command));
        }
    }
    return step;
}

static struct scenario_step draw_disk(struct drawing *d)
{
    struct scenario_step step = {.kind = DO_DISK, .disk = WRITES_END};
    if (d->faulty_disks != 0 && below(d, 4) > 0) {
        step.server = one_of(d, d->faulty_disks);
        d->faulty_disks &= ~SERVER(step.server);
    } else {
        bool fails = (d->faults & USES_FAILED_WRITES) && below(d, 2) == 0;
        step.server = any_server(d);
        step.disk = fails ? WRITES_FAIL : WRITES_WAIT;
        d->faulty_disks |= SERVER(step.server);
    }
    return step;
}

static struct scenario_step draw_crash(struct drawing *d)
{
    struct scenario_step step = {.kind = DO_RESTART};
    if (d->sight.down != 0) {
        step.server = one_of(d, d->sight.down);
        return step;
    }
    step.server = any_server(d);
    if (d->points && below(d, 2) == 0) {
        step.kind = DO_CRASH_AT;
        step.point = (enum scenario_point)below(d, POINTS);
        step.nth = 1 + (int)below(d, 2);
    }
    return step;
}

static struct scenario_step draw_step(struct drawing *d)
{
    for (;;) {
        unsigned choice = below(d, 16);
        if (choice < 3) {
            return draw_election(d);
        }
        if (choice < 9 && d->sight.leaders != 0) {
            return draw_leadership(d);
        }
        if (choice / 2 == 5 && (d->faults & USES_RESTARTS)) {
            return draw_crash(d);
        }
        if (choice / 2 == 6 && d->sight.held != 0) {
            return draw_release(d);
        }
        if (choice / 2 == 7 && (d->faults & USES_WRITES)) {
            return draw_disk(d);
        }
        if (choice == 9 && (d->faults & USES_SNAPSHOTS) && d->plan->count > 1) {
            bool leads = d->sight.leaders != 0 && below(d, 2) == 0;
            return (struct scenario_step){
                .kind = DO_SNAPSHOT,
                .server = leads ? one_of(d, d->sight.leaders) : any_server(d)};
        }
    }
}

/* An agreement brings to light what is wrong in the logs. In some plans it must
 * do without a server, unless the members make no majority certain. */
static struct scenario_step draw_ending(struct drawing *d)
{
    if (d->sight.down != 0 && d->plan->count < (size_t)2 * LENGTH) {
        return (struct scenario_step){.kind = DO_RESTART,
                                      .server = one_of(d, d->sight.down)};
    }
    bool without = d->plan->head.voters == 0 && below(d, 3) == 0;
    d->ended = true;
    return (struct scenario_step){.kind = DO_AGREE,
                                  .with = everyone(d) & ~(uint32_t)without};
}

/* ---- Plans --------------------------------------------------------------*/

/* Each plan has only some kinds of faults, as in docs/swarm.md. */
static struct drawing begin(const struct draft *draft)
{
    struct shrink_plan *plan = draft->plan;
    struct drawing d = {.draft = draft,
                        .plan = plan,
                        .key = random_key_text(draft->number, "plan")};
    d.faults = below(&d, USES_ALL + 1) & plan->may_use;
    d.faults |=
        plan->head.max_raft_state > 0 ? plan->may_use & USES_RESTARTS : 0;
    d.faults &= draft->clerks ? ~(unsigned)USES_SNAPSHOTS : ~0U;
    d.holds = !draft->clerks && below(&d, 2) == 0;
    d.points = below(&d, 3) == 0;
    d.members.voters = first_voters(&d);
    plan->count = plan->named = 0;
    return d;
}

/* Append the next step. */
static void draw(struct drawing *d, struct sight sight)
{
    struct shrink_plan *plan = d->plan;
    uint64_t flows = 0;
    for (int from = 0; from < plan->head.servers && from < HELD_SERVERS;
         from++) {
        flows |= (uint64_t)(uint8_t)(everyone(d) & ~SERVER(from))
                 << (from * HELD_SERVERS);
    }
    sight.leaders &= everyone(d);
    sight.down &= everyone(d);
    sight.held &= flows;
    if (sight.leaders & ~d->sight.leaders) {
        d->newest = __builtin_ctz(sight.leaders & ~d->sight.leaders);
    }
    if (plan->count > 0 && !sight.refused) {
        const struct scenario_step *last = &plan->steps[plan->count - 1];
        d->newest = last->kind == DO_ELECT ? last->server : d->newest;
        if (last->kind == DO_CHANGE) {
            d->members = (struct raft_members){last->voters, last->learners};
        }
    }
    d->sight = sight;
    plan_add(plan, plan->count < LENGTH ? draw_step(d) : draw_ending(d));
    d->ended |=
        plan->count == LENGTH && !plan_may_agree(plan, d->draft->clerks);
}

static struct sight look(struct cluster *c, bool refused)
{
    struct sight sight = {.refused = refused};
    struct flow_message kept;
    for (int i = 0; i < server_count(c); i++) {
        sight.leaders |= state_of(c, i).is_leader ? SERVER(i) : 0;
        sight.down |= is_running(c, i) ? 0 : SERVER(i);
    }
    for (size_t at = 0; flow_kept(c->lab->net, at, &kept); at++) {
        if (kept.from < HELD_SERVERS && kept.to < HELD_SERVERS) {
            sight.held |= UINT64_C(1) << (kept.from * HELD_SERVERS + kept.to);
        }
    }
    tell_thread(SIGHT_EVENT,
                ARGS(NUMBER("leaders", sight.leaders),
                     NUMBER("down", sight.down), NUMBER("held", sight.held),
                     NUMBER("refused", refused)));
    return sight;
}

static const struct draft *playing; /* a body has no argument */

static void draw_and_play(struct cluster *c)
{
    static struct shrink_plan plan; /* the test's scenario stays as it is */
    char why[PLAY_WHY_BYTES];
    struct draft draft = *playing;
    plan = *draft.plan;
    draft.plan = &plan;
    struct drawing d = begin(&draft);
    if (plan.head.watch_saves) {
        watch_saves(c);
    }
    play_begin(c);
    for (bool refused = false; !d.ended;) {
        draw(&d, look(c, refused));
        c->lab->verdict->scenario_step = (int)plan.count;
        refused = play_step(c, &plan.steps[plan.count - 1], why, sizeof(why)) !=
                  PLAYED;
    }
}

/* The one step only decides whether the cluster has a service. */
static struct lab_test test_of(void *state, struct lab_run *run)
{
    playing = state;
    playing->plan->count = 0;
    plan_add(playing->plan, (struct scenario_step){
                                .kind = playing->clerks ? DO_GET : DO_RESTART});
    struct subject plain = plan_subject(playing->plan);
    struct lab_test test = plain.test(plain.state, run);
    test.body = draw_and_play;
    return test;
}

struct subject draft_subject(struct draft *draft)
{
    return (struct subject){draft, test_of};
}

void draft_recall(struct draft *draft, struct tape *tape)
{
    struct drawing d = begin(draft);
    const struct event *event;
    while (!d.ended && (event = tape_next(tape))) {
        const struct step_arg *seen = event->step.args;
        if (event->kind == EVENT_THREAD &&
            strcmp(event->step.name, SIGHT_EVENT) == 0 && seen[0].name &&
            seen[1].name && seen[2].name && seen[3].name) {
            draw(&d, (struct sight){
                         (uint32_t)seen[0].value, (uint32_t)seen[1].value,
                         (uint64_t)seen[2].value, seen[3].value != 0});
        }
    }
}
