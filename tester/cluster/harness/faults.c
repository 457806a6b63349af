/* faults.c - knows which faults are in force, and ends them.
 * Layer: tester/cluster/harness. See faults.h. */
#include "tester/cluster/harness/faults.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/assert.h"
#include "tester/cluster/harness/clients/clients_state.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/driven.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/harness/own.h"
#include "tester/cluster/harness/partition.h"
#include "tester/util/append.h"

/* The latest step of one kind with one target, such as a server or a link. */
struct fault_step {
    enum step_kind kind;
    struct step_facts latest;
    bool has_own;
    int64_t own[STEP_ARGS]; /* the latest arguments from the test itself */
};

/* ---- The column "end" of steps.def ---------------------------------------*/

/* A row whose column is missing names none of these, and does not compile. */
#define END_NO_FAULT      ENDLESS
#define END_BY_ITSELF     UNRECORDED
#define END_WITH_PAUSES   UNRECORDED
#define END_WITH_CRASHES  UNRECORDED
#define END_WITH_CUTS     UNRECORDED
#define END_WITH_CLERKS   UNRECORDED
#define END_FAULT(...)    RECORDED(false, __VA_ARGS__)
#define END_SETTING(...)  RECORDED(true, __VA_ARGS__)
#define PER(n)            (1U << (n))
#define ONE               0
#define OWN(n, otherwise) (own ? own[n] : (otherwise))

#define ENDLESS       false
#define UNRECORDED    true
#define RECORDED(...) true
#define STEP(kind, name, traits, words, make, end, ...)                        \
    _Static_assert(END_##end || !((traits) & (SLOWS | IS_TRAP)),               \
                   "the fault " name " needs an end");
#include "tester/cluster/harness/steps.def"
#undef STEP
#undef RECORDED
#undef UNRECORDED
#define UNRECORDED false

static const struct fault_type {
    unsigned class; /* 0: its steps are not recorded */
    unsigned target;
    bool is_setting;
} types[STEP_KINDS + 1] = {
#define RECORDED(setting, of, per, ...)                                        \
    FAULTS_##of, .target = (per), .is_setting = (setting)
#define STEP(kind, name, traits, words, make, end, ...) {.class = END_##end},
#include "tester/cluster/harness/steps.def"
#undef RECORDED
#undef STEP
};

#define STEP(kind, name, traits, words, make, end, ...)                        \
    case STEP_##kind:                                                          \
        return END_##end;

/* How long after its end a fault may still hold up a save or a message. */
static sim_ns aftermath_of(const struct fault_step *step)
{
    const int64_t *a = step->latest.args;
    switch (step->kind) {
#define RECORDED(setting, of, per, in_force, aftermath, ...) (sim_ns)(aftermath)
#include "tester/cluster/harness/steps.def"
#undef RECORDED
    default:
        LAB_BUG("a fault of no kind");
    }
}

/* Latencies are set for sets of links, which may overlap. So all of the test's
 * own are set again, in their order. */
static void end_latency(struct cluster *c, unsigned senders, unsigned receivers)
{
    const struct lab_faults *faults = &c->lab->faults;
    test_set_latency(c, senders, receivers, 0);
    if (faults->injector != sim_thread_id()) {
        return;
    }

    for (size_t i = 0; i < faults->of_cluster.count; i++) {
        struct fault_step step = faults->of_cluster.at[i];
        if (step.kind == STEP_LINK_LATENCY && step.has_own) {
            test_set_latency(c, (unsigned)step.own[0], (unsigned)step.own[1],
                             (int)step.own[2]);
        }
    }
}

#undef STEP

/* own: the arguments to go back to; NULL: those of a healthy cluster. */
static void end_if_in_force(struct cluster *c, const struct fault_step *step,
                            const int64_t *own)
{
    const int64_t *a = step->latest.args;
    int server = step->latest.server;
    switch (step->kind) {
#define RECORDED(setting, of, per, in_force, aftermath, ...)                   \
    (in_force) ? (__VA_ARGS__) : (void)0
#define STEP(kind, name, traits, words, make, end, ...)                        \
    case STEP_##kind:                                                          \
        (void)(END_##end);                                                     \
        break;
#include "tester/cluster/harness/steps.def"
    default:
        LAB_BUG("a fault of no kind");
    }
}

/* ---- Recording -----------------------------------------------------------*/

static bool has_target(const struct fault_step *step, const int64_t *args)
{
    for (unsigned left = types[step->kind].target; left; left &= left - 1) {
        int n = __builtin_ctz(left);
        if (step->latest.args[n] != args[n]) {
            return false;
        }
    }
    return true;
}

static struct fault_step *find_or_add(struct fault_steps *steps,
                                      enum step_kind kind, const int64_t *args)
{
    for (size_t i = 0; i < steps->count; i++) {
        if (steps->at[i].kind == kind && has_target(&steps->at[i], args)) {
            return &steps->at[i];
        }
    }

    struct fault_step *step = APPEND_TO(steps->at, steps->count);
    step->kind = kind;
    return step;
}

/* The test's own steps are kept in their order, for end_latency(). */
static void note_own(struct fault_steps *steps, struct fault_step *step)
{
    struct fault_step own = *step, *last = &steps->at[steps->count - 1];
    own.has_own = true;
    memcpy(own.own, own.latest.args, sizeof(own.own));

    memmove(step, step + 1, (size_t)(last - step) * sizeof(*step));
    *last = own;
}

void faults_note_step(struct lab *lab, const struct step_type *type, int server,
                      const struct step_arg *args)
{
    struct lab_faults *faults = &lab->faults;
    if (types[type->kind].class == 0 || sim_is_real()) {
        return;
    }

    struct fault_steps *steps = &faults->of_cluster;
    if (type->traits & AT_SERVER) {
        LAB_ASSERT(server >= 0 && server < lab->count);
        steps = &lab->servers[server].faults;
    }
    struct step_facts facts = step_facts_of(server, args);
    struct fault_step *step = find_or_add(steps, type->kind, facts.args);
    bool is_own =
        types[type->kind].is_setting && faults->injector != sim_thread_id();

    /* An injector does not wait for what the test itself has delayed. */
    sim_ns drained_at = sim_now() + aftermath_of(step);
    if (drained_at > faults->drained_at && !(is_own && faults->injector)) {
        faults->drained_at = drained_at;
    }

    step->latest = facts;
    if (is_own) {
        note_own(steps, step);
    }
}

void faults_note_initial(struct lab *lab)
{
    if (!labrpc_is_reliable(lab->net)) {
        faults_note_step(lab, step_type_of("set_reliable"), -1,
                         ARGS(NUMBER("yes", false)));
    }
    if (lab->stalling) {
        faults_note_step(lab, step_type_of("set_long_stalls"), -1,
                         ARGS(NUMBER("yes", true)));
    }
}

void faults_begin_injection(struct cluster *c)
{
    c->lab->faults.injector = sim_thread_id();
    c->lab->faults.drained_at = 0;
}

void faults_finish_injection(struct cluster *c)
{
    c->lab->faults.injector = 0;
}

/* ---- Ending --------------------------------------------------------------*/

static void end_step(struct cluster *c, const struct fault_step *step)
{
    if (!step->has_own || c->lab->faults.injector != sim_thread_id()) {
        end_if_in_force(c, step, NULL);
    } else if (memcmp(step->latest.args, step->own, sizeof(step->own)) != 0) {
        end_if_in_force(c, step, step->own);
    }
}

/* They end in the order of the table. Each end is a step that changes the list,
 * so this reads a copy. */
static void end_steps(struct cluster *c, const struct fault_steps *steps,
                      unsigned classes)
{
    size_t count = steps->count;
    if (count == 0) {
        return;
    }
    struct fault_step *copy = lab_xmalloc(count * sizeof(*copy));
    memcpy(copy, steps->at, count * sizeof(*copy));

    for (enum step_kind kind = 0; kind < STEP_KINDS; kind++) {
        for (size_t i = 0; (types[kind].class & classes) && i < count; i++) {
            if (copy[i].kind == kind) {
                end_step(c, &copy[i]);
            }
        }
    }
    free(copy);
}

static bool is_kept(struct kept_faults kept, int server)
{
    return kept.servers >> server & 1;
}

static void end_crashes(struct cluster *c, struct kept_faults kept)
{
    bool connects_later = !(kept.classes & FAULTS_CUTS);
    for (int i = 0; i < c->lab->count; i++) {
        if (!is_kept(kept, i) && !is_running(c, i)) {
            (connects_later ? cluster_start : cluster_restart)(c, i);
        }
    }
}

static void end_cuts(struct cluster *c, struct kept_faults kept)
{
    bool keeps_any = false;
    for (int i = 0; i < c->lab->count; i++) {
        keeps_any |= is_kept(kept, i) && is_running(c, i);
    }
    if (!keeps_any) {
        cluster_connect_all(c);
        return;
    }

    for (int i = 0; i < c->lab->count; i++) {
        if (!is_kept(kept, i) && is_running(c, i)) {
            cluster_connect(c, i);
        }
    }
}

static void connect_clerks(struct cluster *c)
{
    for (struct client *at = c->lab->clients->youngest; at; at = at->older) {
        if (at->misses_servers && !at->is_replaced) {
            client_connect(c, at, NULL);
        }
    }
}

/* The order is part of the trace hashes of tests and of stored tapes. */
void faults_end(struct cluster *c, struct kept_faults kept)
{
    struct lab *lab = c->lab;
    unsigned classes = ~kept.classes;
    LAB_ASSERT(!sim_is_real());

    end_steps(c, &lab->faults.of_cluster, classes);
    for (int i = 0; i < lab->count; i++) {
        if (!is_kept(kept, i)) {
            end_steps(c, &lab->servers[i].faults, classes & FAULTS_PLANNED);
        }
    }
    for (int i = 0; i < lab->count; i++) {
        if (is_kept(kept, i)) {
            continue;
        }
        end_steps(c, &lab->servers[i].faults,
                  classes & FAULTS_OTHER_THAN(FAULTS_PLANNED));
        if ((classes & FAULTS_PAUSES) &&
            sim_node_paused(lab->servers[i].node)) {
            resume_server(c, i);
        }
    }

    /* Only now can nothing hold up a server that starts. */
    if (classes & FAULTS_CRASHES) {
        end_crashes(c, kept);
    }
    if (classes & FAULTS_CUTS) {
        end_cuts(c, kept);
    }
    if ((classes & FAULTS_CLERKS) && lab->clients) {
        connect_clerks(c);
    }
}

void faults_drain(struct cluster *c)
{
    if (c->lab->faults.drained_at > sim_now()) {
        sleep_ns(c->lab->faults.drained_at - sim_now());
    }
    if (disturbance_ends() >= sim_now()) {
        sleep_ns(disturbance_ends() - sim_now() + SIM_MS);
    }
}
