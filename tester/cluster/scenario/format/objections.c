/* objections.c - what the keys of a step must mean together.
 * Layer: tester/cluster/scenario/format. See objections.h. */
#include "tester/cluster/scenario/format/objections.h"

#include <string.h>

#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/scenario/format/aliases.h"

static bool is_timed(const struct scenario *scenario)
{
    return scenario->form == SCENARIO_TIMED;
}

/* ---- Groups and members --------------------------------------------------*/

/* The groups that have joined before this step, a bit for each. */
static unsigned members(const struct scenario *scenario,
                        const struct scenario_step *step)
{
    unsigned groups = 0;
    for (const struct scenario_step *at = scenario->steps; at < step; at++) {
        if (at->kind == DO_JOIN || at->kind == DO_LEAVE) {
            groups ^= 1U << at->group;
        }
    }
    return groups;
}

const char *groups_missing(enum scenario_kind kind)
{
    if (kind == DO_READ) {
        return "this step needs \"groups\": add them, or use \"read_index\" to "
               "read at a Raft";
    }
    return "this step needs groups: add \"groups\": 2 beside \"servers\"";
}

/* Why a step of the scenario cannot follow those before it: static text. NULL:
 * it can. */
static const char *groups_objection(const struct scenario *scenario,
                                    const struct scenario_step *step)
{
    enum scenario_kind kind = step->kind;
    if (scenario->groups == 0) {
        return NULL;
    }
    if (scenario->clerks > 0) {
        return "leave out \"clerks\": with \"groups\" each call has its own";
    }
    unsigned joined = members(scenario, step), group = 1U << step->group;
    if (is_timed(scenario) || !(kind_is(kind, WITH_GROUPS) ||
                                kind == DO_CRASH || kind == DO_RESTART)) {
        return "with \"groups\" the steps are join, leave, move, write, read, "
               "isolate, heal, crash and restart, without \"at_ns\"";
    }
    if (kind == DO_JOIN) {
        return joined & group ? "this group has joined already" : NULL;
    }
    if (joined == 0) {
        return "begin with a join: until then no group has a shard";
    }
    if ((kind == DO_LEAVE || kind == DO_MOVE) && !(joined & group)) {
        return "this group is not in the configuration: let it join first";
    }
    if (kind == DO_LEAVE && joined == group) {
        return "the last group cannot leave: let another join first";
    }
    return NULL;
}

/* Why a step does not fit the head of its scenario, or contradicts itself:
 * static text that says what to do. NULL: it fits. */
static const char *members_objection(const struct scenario *scenario,
                                     const struct scenario_step *step)
{
    if (scenario->voters == 0 &&
        (step->voters != 0 || kind_is(step->kind, WITH_VOTERS))) {
        return "this step needs the first voters: add \"voters\": [0, 1, 2] or "
               "the like beside \"servers\"";
    }
    if (scenario->voters != 0 &&
        (scenario->groups > 0 || scenario->clerks > 0 || scenario->service ||
         kind_is(step->kind, OF_CLERK))) {
        return "leave out \"voters\": below a service the members never change";
    }
    if (step->learners != 0 && step->voters == 0) {
        return "add \"voters\": a change names all members, not only the new "
               "ones";
    }
    if ((step->voters & step->learners) != 0) {
        return "no server can be both a voter and a learner: remove it from "
               "one list";
    }
    if (step->server == THE_LEADER && step->reach != 0) {
        return "add \"server\", or leave out \"reach\"";
    }
    if (step->kind == DO_LINK && step->from == step->to) {
        return "a link joins two servers: \"from\" and \"to\" must differ";
    }
    return NULL;
}

/* ---- Lasting faults and the load -----------------------------------------*/

/* Does a service run, as far as the steps up to this one tell? */
static bool has_clerks(const struct scenario *scenario,
                       const struct scenario_step *step)
{
    const struct scenario so_far = {.steps = scenario->steps,
                                    .count =
                                        (size_t)(step - scenario->steps) + 1};
    return scenario->clerks > 0 || scenario->service ||
           scenario_has_any(&so_far, OF_CLERK);
}

static const char *fault_objection(const struct scenario *scenario,
                                   const struct scenario_step *step)
{
    enum scenario_kind kind = step->kind;
    const struct scenario before = {.steps = scenario->steps,
                                    .count = (size_t)(step - scenario->steps)};

    if (scenario_has(&before, DO_DEMAND)) {
        return "no step can follow a \"demand\"";
    }
    if (kind == DO_DEMAND && step->demand.what != DEMAND_PROGRESS &&
        (step->demand.what != DEMAND_CALLS || !has_clerks(scenario, step))) {
        return "without \"like\", \"what\" must be \"progress\", or with "
               "clerks \"an answer to each call\"";
    }
    if (kind == DO_LOAD && scenario_has(&before, DO_LOAD)) {
        return "the load has begun already: delete this step";
    }
    if ((kind == DO_LOAD || kind == DO_DEMAND) &&
        scenario->service == SERVICE_RSM) {
        return "this step needs a Raft or clerks: choose another \"service\"";
    }

    if ((step->leader || step->for_ms > 0) && !is_timed(scenario)) {
        return "\"leader\" and \"for_ms\" need \"at_ns\": add it, or leave "
               "them out";
    }
    if (kind == DO_DELAY && step->delay.least_ms > step->delay.most_ms) {
        return "\"most_ms\" must be at least \"least_ms\"";
    }
    if (kind == DO_DISTURB &&
        (step->disturb.faults & ~(unsigned)(LOSE_REQUEST | LOSE_REPLY))) {
        return "without \"like\", the \"faults\" are \"lost\" and "
               "\"unanswered\"";
    }

    /* The network has only one function that decides the fate of messages. */
    bool disturbs = kind == DO_DISTURB || kind == DO_CALM;
    if ((disturbs && scenario_has(&before, DO_DROP)) ||
        (kind == DO_DROP && (scenario_has(&before, DO_DISTURB) ||
                             scenario_has(&before, DO_CALM)))) {
        return "a scenario has \"drop\", or \"disturb\" and \"calm\", not both";
    }
    return NULL;
}

static bool has_earlier_leader(const struct scenario *scenario,
                               const struct scenario_step *step)
{
    for (const struct scenario_step *at = scenario->steps; at < step; at++) {
        if (at->at_ns < step->at_ns && kind_is(at->kind, ALIASED) &&
            has_alias(step_names(at), ALIAS_LEADER)) {
            return true;
        }
    }
    return false;
}

static const char *expect_objection(const struct scenario *scenario,
                                    const struct scenario_step *step)
{
    for (const struct scenario_step *at = scenario->steps;
         step->kind == DO_DEMAND && at < step; at++) {
        if (at->kind == DO_EXPECT &&
            at->at_ns / 1000000 + expect_span_ms(at) > step->at_ns / 1000000) {
            return "an \"expect\" still holds at this time: raise \"at_ns\"";
        }
    }
    if (step->kind != DO_EXPECT) {
        return NULL;
    }

    if (step->what == EXPECT_ANSWERS) {
        if (!is_timed(scenario) || step->with != 0 ||
            !has_clerks(scenario, step) || scenario->service == SERVICE_RSM) {
            return "this demand needs \"at_ns\" and a \"service\" with clerks, "
                   "and has no \"servers\"";
        }
    } else if (step->what == EXPECT_NO_LAG) {
        if (!is_timed(scenario) || step->for_ms > 0) {
            return "this demand needs \"at_ns\", and has no \"for_ms\"";
        }
    } else if ((step->with != 0 || step->for_ms > 0) &&
               (!is_timed(scenario) || step->what != EXPECT_COMMIT)) {
        return "leave out \"servers\" and \"for_ms\": they go with \"a "
               "commit\" "
               "and \"at_ns\"";
    }
    return expect_span_ms(step) < step->ms
               ? "\"for_ms\" must be at least \"ms\""
               : NULL;
}

static const char *timed_objection(const struct scenario *scenario,
                                   const struct scenario_step *step)
{
    enum scenario_kind kind = step->kind;
    if (scenario->draw_snapshots &&
        (!is_timed(scenario) || scenario->no_snapshots ||
         scenario->snapshot_every > 0 || scenario->max_raft_state > 0)) {
        return "leave out \"draw_snapshots\": it needs \"at_ns\", and no other "
               "key about snapshots";
    }
    if (scenario->draw_delay_ms && !is_timed(scenario)) {
        return "leave out \"draw_delay_ms\": it needs \"at_ns\"";
    }
    if (!is_timed(scenario)) {
        return scenario->unreachable
                   ? "leave out \"unreachable\": it needs \"at_ns\""
                   : NULL;
    }

    if ((kind == DO_LINK || kind == DO_LINKS) &&
        (step->state == LINK_HELD || step->only ||
         (step->state == LINK_OPEN && step->for_ms > 0))) {
        return "with \"at_ns\" a link is \"cut\", perhaps with \"for_ms\", or "
               "\"open\", and has no \"only\"";
    }
    if (kind == DO_LOAD && step->load.most_ms > 0 &&
        step->load.most_ms < step->ms) {
        return "\"most_ms\" must be at least \"ms\"";
    }
    if ((step->new_clerks || (kind == DO_LOAD && step->load.clerks > 0)) &&
        !scenario->service) {
        return "a load's clerks need a \"service\": add one beside \"servers\"";
    }
    if (step->reads && scenario->voters == 0) {
        return "\"reads\" needs \"voters\": add them beside \"servers\"";
    }
    if (kind_is(kind, ALIASED) &&
        has_alias(step_names(step), ALIAS_OLD_LEADER) &&
        !has_earlier_leader(scenario, step)) {
        return "\"old-leader\" needs a step at an earlier time that names the "
               "leader";
    }
    return NULL;
}

/* ---- Services, bursts and spans ------------------------------------------*/

static bool service_has(enum scenario_service service, enum scenario_kind kind)
{
    switch (service) {
    case SERVICE_RSM:
        return kind == DO_INCREMENT;
    case SERVICE_KVRAFT1:
        return kind == DO_PUT || kind == DO_GET || kind == DO_BEGIN_PUT ||
               kind == DO_BEGIN_GET;
    default:
        return kind != DO_INCREMENT;
    }
}

static const char *service_objection(const struct scenario *scenario,
                                     const struct scenario_step *step)
{
    bool rafts = false;
    for (const struct scenario_step *at = scenario->steps; at <= step; at++) {
        bool only_watches = at->kind == DO_EXPECT && is_timed(scenario);
        rafts |= (kind_is(at->kind, BARE_RAFT) && !only_watches) ||
                 (at->kind == DO_CATCH_UP && (at->command[0] || at->ms > 0));
    }
    if (has_clerks(scenario, step) && rafts) {
        return "a scenario has steps of clerks (append, get), or steps "
               "without a service (submit, snapshot, agree), not both";
    }
    if (scenario->service && scenario->groups > 0) {
        return "leave out \"service\": with \"groups\" it is the sharded one";
    }
    if (kind_is(step->kind, OF_CLERK) &&
        !service_has(scenario->service, step->kind)) {
        return "this step needs another \"service\": kvraft has append, put "
               "and get, kvraft1 has put and get, and rsm has increment";
    }
    return NULL;
}

const char *step_objection(const struct scenario *scenario,
                           const struct scenario_step *step)
{
    const char *objection = groups_objection(scenario, step);
    objection = objection ? objection : members_objection(scenario, step);
    objection = objection ? objection : fault_objection(scenario, step);
    objection = objection ? objection : timed_objection(scenario, step);
    objection = objection ? objection : expect_objection(scenario, step);
    if (objection) {
        return objection;
    }
    int64_t count = step->count > 0 ? step->count : 1;
    if (count > SCENARIO_BURST_MAX ||
        count * step->bytes > SCENARIO_BURST_BYTES_MAX) {
        return "a burst has at most 2000 commands, and 2 MiB in all: lower "
               "\"count\" or \"bytes\"";
    }
    if (step->voters != 0 && (step->count > 0 || step->bytes > 0)) {
        return "leave out \"count\" and \"bytes\": a change is one command";
    }
    if (step->until && step->ms == 0) {
        return "add \"ms\": the step ends then if the event has not come";
    }
    if (!kind_is(step->kind, OWN_NTH) && step->nth > 0 && !step->until) {
        return "add \"until\": it names the event that \"nth\" counts";
    }
    if (step->silent && step->ms > 0) {
        return "leave out \"ms\": a silent leader does not run in this step";
    }
    if (is_timed(scenario) && step->kind == DO_CHANGE && step->ms > 0) {
        return "leave out \"ms\": with \"at_ns\" a change takes no time";
    }
    if (is_timed(scenario) && step->kind == DO_SUBMIT &&
        (step->ms > 0 || step->count > 0 || step->bytes)) {
        return "leave out \"ms\", \"count\" and \"bytes\": with \"at_ns\" a "
               "step submits one command, and takes no time";
    }
    if (step->kind == DO_SLOW && step->ms > SCENARIO_SLOW_MS_MAX) {
        return "a part needs at most 2000 ms: lower \"ms\"";
    }
    if (step->kind == DO_LINKS && (!step->senders || !step->receivers)) {
        return "\"from\" and \"to\" must each name at least one server";
    }
    if (scenario->watch_silences && scenario->form != SCENARIO_STEERED) {
        return "leave out \"watch_silences\": it cannot go with \"at_ns\" or "
               "\"groups\"";
    }
    return service_objection(scenario, step);
}

/* ---- Scenarios that are like a test -------------------------------------*/

static const char *rule_objection(const struct scenario_step *step)
{
    if (!step->every == !step->next) {
        return "name the RPC with either \"every\" or \"next\"";
    }
    if (!step->every != !step->for_ms) {
        return "\"every\" needs \"for_ms\", and \"next\" takes none";
    }
    if (step->every && step->nth) {
        return "leave out \"nth\": it goes with \"next\"";
    }
    return step->ms > LIKE_DELAY_MS_MAX
               ? "a message is at most 300000 ms late: lower \"ms\""
               : NULL;
}

const char *like_objection(const struct scenario *scenario,
                           const struct scenario_step *step)
{
    enum scenario_kind kind = step->kind, first = scenario->steps[0].kind;
    bool is_later = step > scenario->steps;
    if ((kind == LIKE_TEST || kind == LIKE_EPISODE ||
         kind == LIKE_START_ORDER) &&
        (is_later || step->after_ms > 0)) {
        return "this step must be the first, and takes no \"after_ms\"";
    }
    if (is_later && kind_is(step[-1].kind, IS_DEMAND)) {
        return "no step can follow a \"demand\"";
    }
    if (is_later && first == LIKE_TEST && !kind_is(kind, IS_RULE)) {
        return "after \"test\" there can only be message steps: lose, "
               "hold, orphan and repeat";
    }
    if (first == LIKE_EPISODE
            ? kind_is(kind, NO_EPISODE) || kind_is(kind, IS_DEMAND)
            : kind == LIKE_WORK || kind == LIKE_SETTLE) {
        return "a scenario that begins with \"episode\" has \"work\" and "
               "\"settle\"; any other has calls and \"demand\"";
    }
    if (kind == LIKE_LATENCY && !(step->senders && step->receivers)) {
        return "\"senders\" and \"receivers\" each need a server";
    }
    return kind_is(kind, IS_RULE) ? rule_objection(step) : NULL;
}

const char *key_objection(const char *name, bool is_like)
{
    static const char *const keys[2][13] = {
        {"lab", "test_seed", "rotation", "then_ms", "first_groups"},
        {"groups", "clerks", "voters", "network", "watch_silences",
         "no_snapshots", "draw_snapshots", "draw_delay_ms", "snapshot_every",
         "service", "max_raft_state", "unreachable"}};
    for (const char *const *key = keys[is_like]; *key; key++) {
        if (strcmp(name, *key) == 0) {
            return is_like ? "leave it out: the test in \"like\" decides that"
                           : "it needs \"like\", with the name of a test";
        }
    }
    return NULL;
}
