/* sight.c - what a search sees of a cluster between two steps.
 * Layer: tester/debug/search. See sight.h. */
#include "tester/debug/search/sight.h"

#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/oracle/oracle.h"
#include "tester/cluster/scenario/steered/clerks.h"
#include "tester/cluster/scenario/steered/steer.h"
#include "tester/debug/search/board.h"
#include "tester/debug/search/shape.h"

static void add_memory(struct shape *shape, struct cluster *c, int server,
                       struct raft_state state)
{
    struct oracle_view told = oracle_look(c->lab->oracle, server);
    shape_add_term(shape, state.term);
    shape_add(shape, state.is_leader);
    shape_add(shape, oracle_applied(c->lab->oracle, server));
    if (told.reported && !c->lab->run->settings.state_warns) {
        shape_add(shape, told.role);
        shape_add(shape, told.commit_index);
        shape_add(shape, told.last_index);
    }
}

static void add_held(struct shape *shapes, struct cluster *c,
                     struct sight *sight)
{
    struct flow_message message;
    for (size_t at = 0; flow_kept(c->lab->net, at, &message); at++) {
        struct shape *shape = &shapes[message.from];
        shape_add_server(shape, message.to);
        shape_add_message(shape, &c->lab->servers[message.from], &message);
        sight->held[message.from] |= 1U << message.to;
    }
}

/* Add where the server is still to crash. False: nowhere. */
static bool add_crash(struct shape *shape, struct cluster *c, int server,
                      const struct path *path)
{
    enum sim_stop_point point =
        (enum sim_stop_point)path->crash_at[server].point;
    uint64_t nth = (uint64_t)path->crash_at[server].nth;
    uint64_t passed = points_passed(c, server, point);
    if (passed >= nth) {
        return false;
    }
    shape_add(shape, point);
    shape_add(shape, nth - passed);
    return true;
}

struct sight sight_of(struct cluster *c, const struct path *path)
{
    struct shape shapes[SEARCH_SERVERS_MAX] = {{.rest = 0}};
    struct sight sight = {.key = 0};
    for (int i = 0; i < c->lab->count; i++) {
        shape_add_saved(&shapes[i], &c->lab->servers[i]);
        shape_add(&shapes[i], (uint64_t)path->snapshot[i]); /* may be unsaved */
        if (c->lab->queues_writes) {
            const struct persister *ps = c->lab->servers[i].wired.persister;
            shape_add(&shapes[i], persister_disk(ps));
            shape_add(&shapes[i], persister_open_digest(ps));
            shape_add(&shapes[i], persister_has_failed(ps));
        }
        sight.to_crash |= (uint32_t)add_crash(&shapes[i], c, i, path) << i;
        if (is_running(c, i)) {
            struct raft_state state = state_of(c, i);
            add_memory(&shapes[i], c, i, state);
            sight.leads |= (uint32_t)state.is_leader << i;
            sight.up |= 1U << i;
        }
    }
    add_held(shapes, c, &sight);
    bool members = c->lab->test->voters != 0;
    sight.quorums = members ? 0 : UINT32_MAX;
    for (unsigned set = 0; members && set < 1U << c->lab->count; set++) {
        sight.quorums |= (uint32_t)oracle_is_quorum(c->lab->oracle, set, 0)
                         << set;
    }
    sight.key = shapes_key(shapes, c->lab->count, members ? c->lab->count : 0) +
                clerks_digest() +
                (uint64_t)(members && path->elected) * 0xd6e8feb86659fd93 +
                (uint64_t)path->disk_steps * 0xff51afd7ed558ccd +
                (uint64_t)path->commands * 0x9e3779b97f4a7c15 +
                (uint64_t)path->faults * 0xc2b2ae3d27d4eb4f;
    if (sight.key < OUTCOMES) {
        sight.key += OUTCOMES;
    }
    return sight;
}

bool sight_allows(const struct sight *sight, const struct scenario_step *step)
{
    uint32_t me = 1U << step->server;
    uint32_t others = step->with | step->reach | step->late;
    switch (step->kind) {
    case DO_RESTART: /* else it would crash twice for one fault */
        return (sight->to_crash & sight->up & me) == 0;
    case DO_RELEASE:
        return (sight->held[step->from] >> step->to & 1) != 0;
    case DO_ELECT:
        return ((others | me) & ~sight->up) == 0 &&
               (sight->quorums >> (others | me) & 1) != 0;
    case DO_CHANGE:
    case DO_TRANSFER:
    case DO_READ_INDEX:
    case DO_SUBMIT:
    case DO_LEAD:
    case DO_APPEND:
        return (sight->leads & me) != 0 && (others & ~sight->up) == 0;
    case DO_GET: /* a follower is asked alone: its clock stands still */
        return (sight->up & me) != 0 && (others & ~sight->up) == 0 &&
               ((sight->leads & me) != 0 || others == 0);
    default:
        return ((others | me) & ~sight->up) == 0;
    }
}
