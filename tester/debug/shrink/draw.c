/* draw.c - random plans, for a search that wants one failure only.
 * Layer: tester/debug/shrink. See draw.h. */
#include "tester/debug/shrink/draw.h"

#include "base/random.h"
#include "tester/cluster/scenario/steer.h"

enum { LENGTH = 40 };

struct drawing {
    struct shrink_plan *plan;
    uint64_t key, draws;
    bool clerks, restarts, snapshots, holds;
    int leaders[2]; /* the last that was to be elected, and the one before */
};

static unsigned below(struct drawing *d, size_t bound)
{
    return (unsigned)random_below(random_at(d->key, d->draws++), bound);
}

static int any_server(struct drawing *d)
{
    return (int)below(d, (size_t)d->plan->head.servers);
}

static uint32_t any_others(struct drawing *d, int server)
{
    return below(d, SERVER(d->plan->head.servers)) & ~SERVER(server);
}

static void draw_election(struct drawing *d)
{
    struct scenario_step step = {.kind = DO_ELECT, .server = any_server(d)};
    while (__builtin_popcount(step.with) != d->plan->head.servers / 2) {
        step.with = any_others(d, step.server);
    }
    if (d->holds && below(d, 3) == 0) {
        step.kind = DO_STAND;
        step.with &= any_others(d, step.server);
        step.hold = any_others(d, step.server) & ~step.with;
    } else if (step.server != d->leaders[0]) {
        step.silent = below(d, 2) == 0;
        d->leaders[1] = d->leaders[0];
        d->leaders[0] = step.server;
    }
    plan_add(d->plan, step);
}

static void draw_replication(struct drawing *d)
{
    struct scenario_step step = {.server = d->leaders[below(d, 4) == 0]};
    step.reach = below(d, 3) == 0 ? 0 : any_others(d, step.server);
    if (below(d, 4) == 0 || !(d->plan->may_use & USES_COMMANDS)) {
        step.kind = DO_LEAD;
    } else if (!d->clerks) {
        step.kind = DO_SUBMIT;
        step.hold = d->holds ? any_others(d, step.server) & ~step.reach : 0;
    } else if (below(d, 3) == 0) {
        step.kind = DO_GET;
    } else { /* of two names, so that a clerk asks again */
        step.kind = DO_APPEND;
        step.command[0] = below(d, 2) == 0 ? 'a' : 'b';
    }
    if (step.kind == DO_GET && below(d, 3) > 0) {
        step.reach = (SERVER(d->plan->head.servers) - 1) & ~SERVER(step.server);
    }
    plan_add(d->plan, step);
}

static void draw_step(struct drawing *d)
{
    unsigned choice = d->plan->count == 0 ? 0 : below(d, 13);
    int server = any_server(d), other = any_server(d);
    if (choice < 3) {
        draw_election(d);
    } else if (choice < 7) {
        draw_replication(d);
    } else if (choice < 9 && d->restarts) {
        plan_add(d->plan,
                 (struct scenario_step){.kind = DO_RESTART, .server = server});
    } else if (choice == 9 && d->snapshots) {
        plan_add(d->plan,
                 (struct scenario_step){.kind = DO_SNAPSHOT, .server = server});
    } else if (choice > 9 && d->holds && server != other) {
        plan_add(d->plan, (struct scenario_step){
                              .kind = DO_RELEASE, .from = server, .to = other});
    }
}

/* Each plan has only some kinds of faults, as in docs/swarm.md. */
void draw_plan(struct shrink_plan *plan, bool clerks, uint64_t number)
{
    struct drawing d = {
        .plan = plan, .key = random_key_text(number, "plan"), .clerks = clerks};
    d.restarts = below(&d, 2) == 0 || plan->head.max_raft_state > 0;
    d.snapshots = !clerks && below(&d, 2) == 0;
    d.holds = !clerks && below(&d, 2) == 0;
    d.restarts &= (plan->may_use & USES_RESTARTS) != 0;
    d.snapshots &= (plan->may_use & USES_SNAPSHOTS) != 0;
    plan->count = 0;
    while (plan->count < LENGTH) {
        draw_step(&d);
    }
}
