/* own_steps.c - reduces the steps of a timed scenario, as its author wrote
 * them. Layer: tester/debug/shrink. See own_steps.h.
 *
 * Removing an irrelevant fault changes the schedule after it, and so may hide
 * the bug at one seed. Each candidate is therefore tried at several. */
#include "tester/debug/shrink/own_steps.h"

#include "tester/cluster/scenario/timed/drawn.h"
#include "tester/debug/shrink/shrink.h"

enum { SPAN_MS_LEAST = 100, PAUSE_MS_MOST = 1000, LEAD_OUT_MS = 100 };

struct reducing {
    struct own_steps *own;
    struct prober *prober;
    struct shrink_plan tried;
};

static struct shrink_plan *copy(struct reducing *r)
{
    r->tried = r->own->plan;
    return &r->tried;
}

/* Keep the copy if it fails at one seed, and at `least` of the first seeds. */
static bool take(struct reducing *r, int least)
{
    struct subject subject = plan_subject(&r->tried);
    uint64_t *seed = &r->tried.head.seed;
    if (prober_spent(r->prober) || !plan_is_valid(&r->tried)) {
        return false;
    }

    uint32_t hits = probe_from(r->prober, subject, 1, SHRINK_SEEDS);
    if (__builtin_popcount(hits) < least) {
        return false;
    }
    if (!probe_from(r->prober, subject, *seed, 1)) {
        if (hits == 0) {
            return false;
        }
        *seed = 1 + (uint64_t)__builtin_ctz(hits);
    }

    r->own->plan = r->tried;
    r->own->failed = __builtin_popcount(hits);
    return true;
}

/* A change that leaves all steps is not worth a rarer failure. */
static bool lessen(struct reducing *r)
{
    bool is_taken = take(r, r->own->failed);
    r->own->is_lessened |= is_taken;
    return is_taken;
}

/* ---- Steps ---------------------------------------------------------------*/

/* While other steps are left to try, a step that makes the failure frequent
 * stays. Of two faults that each suffice, the better one then remains. */
static bool remove_steps(struct reducing *r, bool at_any_rate)
{
    const struct shrink_plan *plan = &r->own->plan;
    size_t before = plan->count;
    for (size_t i = plan->count; i-- > 0 && plan->count > 1;) {
        plan_remove(copy(r), i, i + 1);
        take(r, at_any_rate ? 0 : (r->own->failed + 1) / 2);
    }
    return plan->count < before;
}

/* ---- Spans and the load --------------------------------------------------*/

static bool shorten_span(struct reducing *r, size_t i)
{
    int for_ms = r->own->plan.steps[i].for_ms;
    copy(r)->steps[i].for_ms = for_ms / 2 / SPAN_MS_LEAST * SPAN_MS_LEAST;
    return for_ms >= 2 * SPAN_MS_LEAST && lessen(r);
}

/* The demand ends every fault that has no span of its own, and the load. */
static bool demand_earlier(struct reducing *r, size_t i)
{
    struct scenario_step *step = &copy(r)->steps[i];
    int64_t unit_ns = LEAD_OUT_MS * (int64_t)SIM_MS;
    int64_t gap_ns = i > 0 ? step->at_ns - step[-1].at_ns : step->at_ns;
    step->at_ns -= gap_ns / 2 / unit_ns * unit_ns;
    return gap_ns >= 2 * unit_ns && lessen(r);
}

static void lighten_load(struct reducing *r, size_t i)
{
    const struct scenario_step *step = &r->own->plan.steps[i];
    if (step->load.most_ms > 0) {
        copy(r)->steps[i].ms = drawn_pause_ms(step, r->own->plan.head.seed);
        r->tried.steps[i].load.most_ms = 0;
        lessen(r);
    }
    if (step->reads) {
        copy(r)->steps[i].reads = false;
        lessen(r);
    }
    if (step->new_clerks) {
        copy(r)->steps[i].new_clerks = false;
        lessen(r);
    }
    if (r->own->plan.head.service && step->load.clerks != 1) {
        copy(r)->steps[i].load.clerks = 1;
        lessen(r);
    }

    do {
        copy(r)->steps[i].ms *= 2;
    } while (step->load.most_ms == 0 && step->ms <= PAUSE_MS_MOST / 2 &&
             lessen(r));
}

/* As the first step, it can then be removed like any other. */
static void fix_delay(struct reducing *r)
{
    struct shrink_plan *plan = copy(r);
    struct scenario_step delay = drawn_delay(&plan->head, plan->head.seed);
    delay.at_ns = 1; /* 0 would mean untimed */
    plan->head.draw_delay_ms = 0;

    if (delay.delay.most_ms > 0) {
        plan->count = 0;
        plan_add(plan, delay);
        for (size_t i = 0; i < r->own->plan.count; i++) {
            plan_add(plan, r->own->plan.steps[i]);
        }
    }
    take(r, r->own->failed);
}

/* What the seed has chosen is fixed, if the failure then is as frequent. */
static void fix_choices(struct reducing *r)
{
    const struct scenario *head = &r->own->plan.head;
    if (head->unreachable == UNREACHABLE_DRAWN) {
        copy(r)->head.unreachable = drawn_calls_hang(head, head->seed)
                                        ? UNREACHABLE_HANGS
                                        : UNREACHABLE_FAILS;
        take(r, r->own->failed);
    }
    if (head->draw_delay_ms) {
        fix_delay(r);
    }
    if (head->draw_snapshots) {
        copy(r)->head.draw_snapshots = false;
        r->tried.head.no_snapshots = true;
        take(r, r->own->failed);
    }
}

static void lessen_steps(struct reducing *r)
{
    for (size_t i = 0; i < r->own->plan.count; i++) {
        enum scenario_kind kind = r->own->plan.steps[i].kind;
        if (kind == DO_LOAD) {
            lighten_load(r, i);
        }
        while ((kind == DO_DEMAND ? demand_earlier : shorten_span)(r, i)) {
        }
    }
}

/* ---- The whole -----------------------------------------------------------*/

/* Without some faults, a correct Raft might miss a demand of the author. */
static bool take_without_demands(struct reducing *r)
{
    const struct scenario *scenario = r->prober->test->scenario;
    r->tried = (struct shrink_plan){.head = *scenario};
    r->tried.head.seed = r->prober->run.seed;
    r->tried.head.policy = (int)r->prober->run.settings.policy;

    for (size_t i = 0; i < scenario->count; i++) {
        if (scenario->steps[i].kind != DO_EXPECT) {
            plan_add(&r->tried, scenario->steps[i]);
        }
    }
    return scenario->count <= PLAN_STEPS_MAX && take(r, 0);
}

void own_steps_reduce(struct own_steps *own, struct prober *prober)
{
    static struct reducing r; /* too large for a stack */
    r.own = own;
    r.prober = prober;
    *own = (struct own_steps){.before = 0};
    if (!take_without_demands(&r)) {
        return;
    }

    size_t without_demands = own->plan.count;
    fix_choices(&r);
    size_t added = own->plan.count - without_demands;
    own->before = prober->test->scenario->count + added;

    remove_steps(&r, false);
    lessen_steps(&r);
    while (remove_steps(&r, true)) {
    }
    own->is_minimal = !prober_spent(prober);
}
