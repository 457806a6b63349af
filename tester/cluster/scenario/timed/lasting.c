/* lasting.c - the faults of a timed scenario that end by themselves.
 * Layer: tester/cluster/scenario/timed. See lasting.h. */
#include "tester/cluster/scenario/timed/lasting.h"

#include "base/assert.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/scenario/steered/clerks.h"
#include "tester/cluster/scenario/steered/live.h"
#include "tester/cluster/scenario/steered/slow.h"
#include "tester/cluster/scenario/steered/steer.h"
#include "tester/util/append.h"

struct fault {
    struct scenario_step step;
    bool is_over;
    sim_ns ends;                        /* SIM_FOREVER: not by itself */
    unsigned cut[SCENARIO_SERVERS_MAX]; /* the servers that each cannot reach */
};

static struct fault *faults;
static size_t fault_count;
static unsigned had_slow_disk;

static bool is_alike(const struct fault *fault, const struct scenario_step *as)
{
    return !fault->is_over && fault->step.kind == as->kind &&
           fault->step.server == as->server && fault->step.part == as->part;
}

/* The newest fault in force of that kind, server and part; NULL: none is. */
static const struct scenario_step *newest_like(const struct scenario_step *as)
{
    for (size_t i = fault_count; i-- > 0;) {
        if (is_alike(&faults[i], as)) {
            return &faults[i].step;
        }
    }
    return NULL;
}

static void forget(struct fault *fault)
{
    *fault = (struct fault){.is_over = true, .ends = SIM_FOREVER};
}

static void forget_all_like(const struct scenario_step *as)
{
    for (size_t i = 0; i < fault_count; i++) {
        if (is_alike(&faults[i], as)) {
            forget(&faults[i]);
        }
    }
}

/* ---- Links ---------------------------------------------------------------*/

/* The receivers of those links from a server that a step is about. */
static unsigned links_from(const struct scenario_step *step, int from)
{
    unsigned to = 0;
    if (step->kind == DO_PARTITION) {
        to = is_in(step->with, from) ? ~step->with : step->with;
    } else if (step->kind == DO_LINKS) {
        to |= is_in(step->senders, from) ? step->receivers : 0;
        to |= step->both && is_in(step->receivers, from) ? step->senders : 0;
    }
    return to & ~SERVER(from);
}

/* Unlike partition(), a cut link stays cut when one of its servers restarts. */
static void update_links(struct cluster *c)
{
    for (int from = 0; from < server_count(c); from++) {
        unsigned cut = 0;
        for (size_t i = 0; i < fault_count; i++) {
            cut |= faults[i].cut[from];
        }
        for (int to = 0; to < server_count(c); to++) {
            set_link(c, from, to, FLOW_BOTH,
                     is_in(cut, to) ? FLOW_DROP : FLOW_PASS);
        }
    }

    /* Opening a link does not reopen its flow. */
    set_all_flows(c, FLOW_PASS);
}

static void open_links(struct cluster *c, const struct scenario_step *step)
{
    for (size_t i = 0; i < fault_count; i++) {
        for (int from = 0; from < server_count(c); from++) {
            faults[i].cut[from] &= ~links_from(step, from);
        }
    }
    update_links(c);
}

/* step: a "delay"; NULL: there is none. */
static void delay_links(struct cluster *c, const struct scenario_step *step)
{
    struct flow_delay delay = {.kind = FLOW_NO_DELAY};
    if (step && step->delay.most_ms > 0) {
        delay = (struct flow_delay){FLOW_UNIFORM,
                                    (sim_ns)step->delay.least_ms * SIM_MS,
                                    (sim_ns)step->delay.most_ms * SIM_MS};
    }

    for (int from = 0; from < server_count(c); from++) {
        for (int to = 0; to < server_count(c); to++) {
            if (from != to) {
                set_delay(c, from, to, delay);
            }
        }
    }
}

/* ---- Servers -------------------------------------------------------------*/

static void update_speed(struct cluster *c, int server, enum slow_part part)
{
    const struct scenario_step *slow = newest_like(
        &(struct scenario_step){DO_SLOW, .server = server, .part = part});
    had_slow_disk |= part == SLOW_DISK ? SERVER(server) : 0;
    set_slow_part(c, server, part, slow ? (uint64_t)slow->ms : 0);
}

void lasting_crash(struct cluster *c, int server)
{
    forget_all_like(&(struct scenario_step){DO_STALL, .server = server});
    cluster_crash(c, server);
}

/* raft_make() may save, and waiting for that would delay the later steps. */
void lasting_restart(struct cluster *c, int server)
{
    lasting_crash(c, server);
    if (!is_in(had_slow_disk, server)) {
        cluster_restart(c, server);
        return;
    }

    set_slow_part(c, server, SLOW_DISK, 0);
    cluster_restart(c, server);
    update_speed(c, server, SLOW_DISK);
}

/* ---- Beginning and ending ------------------------------------------------*/

/* A fault like this step has begun or ended: let the cluster follow. */
static void update(struct cluster *c, const struct scenario_step *step)
{
    const struct scenario_step *newest = newest_like(step);

    switch (step->kind) {
    case DO_PARTITION:
    case DO_LINKS:
        update_links(c);
        break;
    case DO_DISTURB:
        disturb_messages(c, newest ? step_disturbance(newest)
                                   : (struct disturbance){0});
        break;
    case DO_DELAY:
        delay_links(c, newest);
        break;
    case DO_SLOW:
        update_speed(c, step->server, step->part);
        break;
    case DO_STALL:
        (newest ? pause_server : resume_server)(c, step->server);
        break;
    case DO_OUTAGE:
        if (!newest && !is_running(c, step->server)) {
            lasting_restart(c, step->server);
        }
        break;
    default:
        LAB_BUG("a step of kind %d does not last", (int)step->kind);
    }
}

static sim_ns end_of(const struct scenario_step *step)
{
    return step->for_ms > 0
               ? (sim_ns)step->at_ns + (sim_ns)step->for_ms * SIM_MS
               : SIM_FOREVER;
}

bool lasting_covers(const struct scenario_step *step)
{
    bool covers = false;
    for (size_t i = 0; i < fault_count; i++) {
        covers |= is_alike(&faults[i], step) && faults[i].ends >= end_of(step);
    }
    return covers;
}

void lasting_begin(struct cluster *c, const struct scenario_step *step)
{
    struct fault *fault = APPEND_TO(faults, fault_count);
    *fault = (struct fault){.step = *step, .ends = end_of(step)};
    for (int from = 0; from < server_count(c); from++) {
        fault->cut[from] = links_from(step, from);
    }

    if (step->kind == DO_OUTAGE) {
        lasting_crash(c, step->server);
    } else {
        update(c, step);
    }
}

static void end_fault(struct cluster *c, struct fault *fault)
{
    struct scenario_step step = fault->step;
    forget(fault);
    update(c, &step);
}

void lasting_end(struct cluster *c, const struct scenario_step *step)
{
    if (step->kind == DO_LINKS) {
        open_links(c, step);
    } else if (step->kind == DO_HEAL) {
        for (size_t i = 0; i < fault_count; i++) {
            enum scenario_kind kind = faults[i].step.kind;
            if (kind == DO_PARTITION || kind == DO_LINKS) {
                end_fault(c, &faults[i]);
            }
        }
        clerks_heal(c, step);
    } else {
        LAB_ASSERT(step->kind == DO_CALM || step->kind == DO_RESUME);
        struct scenario_step ended = {step->kind == DO_CALM ? DO_DISTURB
                                                            : DO_STALL,
                                      .server = step->server};
        forget_all_like(&ended);
        update(c, &ended);
    }
}

/* NULL: no fault ends by then. Of two that end together, the older is first. */
static struct fault *next_to_end(sim_ns until)
{
    struct fault *next = NULL;
    for (size_t i = 0; i < fault_count; i++) {
        if (faults[i].ends <= until && (!next || faults[i].ends < next->ends)) {
            next = &faults[i];
        }
    }
    return next;
}

static void sleep_until(sim_ns until)
{
    if (until > sim_now()) {
        sleep_ns(until - sim_now());
    }
}

void lasting_sleep_until(struct cluster *c, sim_ns until)
{
    LAB_ASSERT(until < SIM_FOREVER);

    for (struct fault *next; (next = next_to_end(until)) != NULL;) {
        sleep_until(next->ends);
        end_fault(c, next);
    }
    sleep_until(until);
}

sim_ns lasting_last_end(void)
{
    sim_ns last = sim_now();
    for (size_t i = 0; i < fault_count; i++) {
        if (faults[i].ends != SIM_FOREVER && faults[i].ends > last) {
            last = faults[i].ends;
        }
    }
    return last;
}
