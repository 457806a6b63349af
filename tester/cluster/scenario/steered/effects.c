/* effects.c - finds the faults of a steered or timed scenario that did nothing.
 * Layer: tester/cluster/scenario/steered. See effects.h. */
#include "tester/cluster/scenario/steered/effects.h"

#include "tester/cluster/harness/all_checks.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/scenario/steered/steer.h"
#include "tester/util/append.h"

static_assert((int)SCENARIO_STEPS_MAX <= GAPS_STEPS, "any step can be idle");

/* What must happen for a fault to have an effect. */
enum need { NEEDS_CALL, NEEDS_LOSS, NEEDS_SAVE, NEEDS_APPLY, NEEDS_POINT };

static const char *const lacks[] = {
    [NEEDS_CALL] = "no message was sent on those links",
    [NEEDS_LOSS] = "no such message was lost",
    [NEEDS_SAVE] = "the server saved nothing meanwhile",
    [NEEDS_APPLY] = "the server applied nothing meanwhile",
    [NEEDS_POINT] = "the server did not come to that point",
};

/* A fault that has had no effect yet. */
struct watch {
    size_t at;
    enum need need;
    unsigned near, far; /* the two ends of its links; or its server, in near */
    sim_ns ends;
    enum sim_stop_point point;
    uint64_t nth;
};

static struct watch *watches;
static size_t watch_count;
static bool is_listening;

static void forget(size_t i)
{
    watches[i] = watches[--watch_count];
}

/* ---- Events --------------------------------------------------------------*/

/* Clerks come after the servers, and the last bit stands for all the rest. */
static unsigned host_bit(int host)
{
    enum { LAST = 31 };
    return host < 0 ? 0 : 1U << (host < LAST ? host : LAST);
}

/* A call in either direction counts, because its reply takes the other one. */
static bool is_between(const struct watch *watch,
                       const struct labrpc_event *rpc)
{
    unsigned from = host_bit(rpc->from), to = host_bit(rpc->to);
    return ((watch->near & from) && (watch->far & to)) ||
           ((watch->near & to) && (watch->far & from));
}

static bool meets(const struct watch *watch, const struct event *event)
{
    bool is_call = event->kind == EVENT_RPC && is_between(watch, event->rpc);
    bool is_here = (watch->near & host_bit(event->server)) != 0;

    switch (watch->need) {
    case NEEDS_CALL:
        return is_call;
    case NEEDS_LOSS:
        return is_call && (event->rpc->why == LABRPC_LOST ||
                           event->rpc->why == LABRPC_DROPPED);
    case NEEDS_SAVE: /* a thread's event at a server is about a queued write */
        return is_here &&
               (event->kind == EVENT_SAVE || event->kind == EVENT_THREAD);
    case NEEDS_APPLY:
        return is_here && event->kind == EVENT_APPLY;
    default:
        return false;
    }
}

static void hear(void *, const struct event *event)
{
    for (size_t i = watch_count; i-- > 0;) {
        if (event->at <= watches[i].ends && meets(&watches[i], event)) {
            forget(i);
        }
    }
}

/* ---- Steps ---------------------------------------------------------------*/

void effects_skipped(struct cluster *c, size_t at, const char *why)
{
    for (size_t i = watch_count; i-- > 0;) {
        if (watches[i].at == at) {
            forget(i);
        }
    }
    if (has_all_checks(c)) {
        gaps_add_idle(&c->lab->verdict->gaps, at, why);
    }
}

static void conclude(struct cluster *c, size_t i)
{
    struct watch watch = watches[i];
    bool has_stopped =
        watch.need == NEEDS_POINT &&
        sim_node_passed(lab_server(c->lab, __builtin_ctz(watch.near))->node,
                        watch.point) >= watch.nth;

    forget(i);
    if (!has_stopped) {
        effects_skipped(c, watch.at, lacks[watch.need]);
    }
}

/* A server has one planned crash, which these steps replace or call off. */
static void conclude_crashes(struct cluster *c,
                             const struct scenario_step *step)
{
    unsigned servers = step->kind == DO_CRASH_AT   ? SERVER(step->server)
                       : step->kind == DO_CATCH_UP ? step->with
                       : step->kind == DO_AGREE || step->kind == DO_SETTLE
                           ? all_servers(c)
                           : 0;

    for (size_t i = watch_count; i-- > 0;) {
        if (watches[i].need == NEEDS_POINT && (watches[i].near & servers)) {
            conclude(c, i);
        }
    }
}

/* Its `near` is 0 if the step is no fault, or one that takes effect at once. */
static struct watch watch_of(struct cluster *c,
                             const struct scenario_step *step)
{
    static const enum need slowed[SLOW_PARTS] = {[SLOW_DISK] = NEEDS_SAVE,
                                                 [SLOW_SERVICE] = NEEDS_APPLY,
                                                 [SLOW_NETWORK] = NEEDS_CALL};
    struct watch watch = {.need = NEEDS_CALL, .far = ~0U};
    bool opens = step->state == LINK_OPEN;

    switch (step->kind) {
    case DO_CRASH_AT:
        return (struct watch){.need = NEEDS_POINT,
                              .near = SERVER(step->server),
                              .point = (enum sim_stop_point)step->point,
                              .nth = (uint64_t)step->nth};
    case DO_SLOW:
        watch.need = slowed[step->part];
        watch.near = SERVER(step->server);
        break;
    case DO_CUT:
        watch.near = SERVER(step->server);
        break;
    case DO_PARTITION:
        watch.near = step->with;
        watch.far = all_servers(c) & ~step->with;
        break;
    case DO_LINK:
        watch.near = opens ? 0 : SERVER(step->from);
        watch.far = SERVER(step->to);
        break;
    case DO_LINKS:
        watch.near = opens ? 0 : step->senders;
        watch.far = step->receivers;
        break;
    case DO_DELAY:
        watch.near = watch.far = step->delay.most_ms > 0 ? all_servers(c) : 0;
        break;
    case DO_DISTURB:
        watch.need = NEEDS_LOSS;
        watch.near = step->disturb.servers;
        break;
    case DO_DROP:
        watch.need = NEEDS_LOSS;
        watch.near = SERVER(step->from);
        watch.far = SERVER(step->to);
        break;
    default:
        break;
    }
    return watch;
}

void effects_watch(struct cluster *c, size_t at,
                   const struct scenario_step *step)
{
    if (!has_all_checks(c)) {
        return;
    }
    if (step->kind == DO_DEMAND) {
        effects_finish(c);
        return;
    }
    conclude_crashes(c, step);

    if ((step->kind == DO_CRASH || step->kind == DO_STALL) &&
        !is_running(c, step->server)) {
        effects_skipped(c, at, "the server was down already");
    }

    struct watch watch = watch_of(c, step);
    if (watch.near == 0) {
        return;
    }

    /* What a slow part has delayed is heard of that much later. */
    watch.at = at;
    watch.ends = step->for_ms > 0
                     ? sim_now() + (sim_ns)(step->for_ms + step->ms) * SIM_MS
                     : SIM_FOREVER;
    *APPEND_TO(watches, watch_count) = watch;
    if (!is_listening) {
        is_listening = true;
        observe(hear, NULL);
    }
}

void effects_finish(struct cluster *c)
{
    while (watch_count > 0) {
        conclude(c, watch_count - 1);
    }
}
