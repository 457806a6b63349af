/* like.c - plays the steps of like_steps.def.
 * Layer: tester/cluster/scenario/like. See like.h.
 *
 * It acts and waits only by steps that tapes record, so that they repeat it. */
#include "tester/cluster/scenario/like/like.h"

#include <string.h>

#include "base/assert.h"
#include "base/random.h"
#include "tester/cluster/harness/all_checks.h"
#include "tester/cluster/harness/clients/ctrler_calls.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/clients/ownership.h"
#include "tester/cluster/harness/clients/workload.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/durable.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/labapi_failures.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/harness/own.h"
#include "tester/cluster/harness/rsm_counter.h"
#include "tester/cluster/harness/silences.h"
#include "tester/cluster/rounds/rounds.h"
#include "tester/cluster/scenario/like/like_effects.h"
#include "tester/cluster/scenario/like/like_outage.h"
#include "tester/cluster/scenario/like/like_shards.h"
#include "tester/cluster/scenario/steered/laggards.h"
#include "tester/cluster/scenario/steered/premise.h"
#include "tester/cluster/scenario/steered/steer.h"

enum {
    AWAIT_S = 10, /* for an answer that a correct server may withhold */
    AWAIT_SURELY_S = 60,
    START_APART_MS = 110,
};

/* The thread of a call. */
struct errand {
    const struct scenario_step *step;
    const struct errand *before; /* of the same clerk */
    bool is_open;
};

/* One run per process. */
static struct {
    const struct scenario *scenario;
    struct call_state made;
    struct errand *errands; /* by step */
    const struct errand *last[LIKE_CLERKS_MAX];
    const struct scenario_step *crash_at[LIKE_SERVERS_MAX];
    bool is_halted, has_episode;
} play;

/* The oracles know only the tester's own commands, which are what shrink
 * writes. Any other value is taken as the name of one. The caller frees it. */
static struct bytes command_of(const struct scenario_step *step)
{
    struct command command;
    if (step->kind == LIKE_SUBMIT) {
        return counter_is_command(step->value) ? bytes_copy(step->value)
                                               : counter_increment();
    }
    if (command_unpack(step->value, &command)) {
        return bytes_copy(step->value);
    }

    uint64_t value = 0;
    for (size_t i = 0; i < step->value.size; i++) {
        value = random_mix(value + 1 + step->value.data[i]);
    }
    /* A quarter of a value is never that of a change. */
    return command_pack((struct command){value / 4, COMMAND_BYTES});
}

static void make(struct cluster *c, const struct scenario_step *step)
{
    bool has_command = step->kind == LIKE_OFFER || step->kind == LIKE_SUBMIT;
    struct call call = {step_type_of(like_call(step->kind)), step->server,
                        .key = step->key_bytes, .value = step->value};
    step_get_arguments(step, call.args);
    if (step->kind == LIKE_DRIFT) {
        call.args[0] += call.args[1] = 1000;
    } else if (step->kind == LIKE_CONFIGURATION) {
        call.args[1] = (int64_t)step->owners;
    } else if (step->kind == LIKE_CALL) {
        call.key = bytes_of_text(like_rpc(c->lab->test, step->method)->name);
        call.value = like_args(c->lab->test, step);
    } else if (has_command) {
        call.value = command_of(step);
    }
    call_make(c, &play.made, &call);
    if (step->kind == LIKE_CALL || has_command) {
        bytes_free(&call.value);
    }
}

/* ---- Calls ---------------------------------------------------------------*/

/* A clerk is made when a step first names it, for the first call that it has.
 * With first_groups, like_shards_begin() has made them all. */
static struct client *clerk_of(struct cluster *c, int number)
{
    const struct lab_test *test = c->lab->test;
    enum role role = 0;
    if (play.made.clients[number] || like_has_body(play.scenario)) {
        return play.made.clients[number];
    }
    for (size_t i = 0; !role && i < play.scenario->count; i++) {
        const struct scenario_step *step = &play.scenario->steps[i];
        role = step->clerk == number ? like_role(test, step->kind) : 0;
    }
    return play.made.clients[number] = client_new_numbered(
               c, number, role ? role : test->service, 0, NULL);
}

/* False: the call is still open after so long. */
static bool await(const struct errand *errand, sim_ns most)
{
    for (sim_ns began = sim_now(); errand && errand->is_open;) {
        if (sim_now() - began >= most) {
            return false;
        }
        sleep_ns(100 * SIM_US + (sim_now() - began) / 16);
    }
    return true;
}

/* The rules of a sharded service need each configuration. */
static void reconfigure_shards(struct cluster *c,
                               const struct scenario_step *step)
{
    play.made.is_served = false;
    announce_change(c);
    make(c, step);
    struct shard_map map =
        ctrler_call(c, play.made.clients[step->clerk], MAP_CALL(QUERY, -1));
    announce_config(c, map.number, map.owners);
    play.made.configurations++;
    play.made.is_served = true;
    for (int i = 0; i < SHARD_COUNT; i++) {
        play.made.is_served &= map.owners[i] != 0;
    }
}

static void run_errand(struct cluster *c, void *argument)
{
    struct errand *errand = argument;
    enum scenario_kind kind = errand->step->kind;
    await(errand->before, SIM_FOREVER);
    if (!play.is_halted && kind_is(kind, TO_CTRLER) && c->lab->test->groups) {
        reconfigure_shards(c, errand->step);
    } else if (!play.is_halted &&
               (kind_is(kind, LOADS) || kind_is(kind, RESHARDS))) {
        like_shards_call(c, errand->step);
    } else if (!play.is_halted) {
        make(c, errand->step);
    }
    errand->is_open = false;
}

static void begin_call(struct cluster *c, const struct scenario_step *step)
{
    struct errand *errand = &play.errands[step - play.scenario->steps];
    *errand = (struct errand){step, .is_open = true};
    if (kind_is(step->kind, BY_CLERK)) {
        clerk_of(c, step->clerk);
        errand->before = play.last[step->clerk];
        play.last[step->clerk] = errand;
    }
    detach(spawn(c, run_errand, errand));
    if (step->await && !kind_is(step->kind, RELIED_ON)) {
        await(errand, AWAIT_S * SIM_SECOND);
    } else if (step->await && !await(errand, AWAIT_SURELY_S * SIM_SECOND)) {
        like_not_played(c, step, "the call has not returned");
    }
}

static void demand(struct cluster *c, const struct scenario_step *step)
{
    enum demand what =
        step->kind == LIKE_DEMAND_SHARD ? DEMAND_SHARD : step->demand.what;
    play.is_halted = true;
    like_shards_halt();
    like_outages_forget();
    if (step->kind == LIKE_DEMAND_KEYS || step->kind == LIKE_DEMAND_MOVE) {
        like_shards_demand(c, step);
        return;
    }

    premise_make(c, &play.made);
    laggards_await(c);
    renew_time_limit(DEMAND_S);
    if (!premise_demand(c, &play.made, what, step->shard)) {
        like_not_played(c, step,
                        "a correct solution need not make progress here");
    }
    for (size_t i = 0; what == DEMAND_PROGRESS && i < play.scenario->count;
         i++) {
        await(&play.errands[i], SIM_FOREVER);
    }
}

/* ---- Faults --------------------------------------------------------------*/

static int host_of(struct cluster *c, const struct scenario_step *step)
{
    if (step->caller >= 0) {
        return step->caller - HOST_SERVER(0);
    }
    int number = HOST_CLERK(step->caller);
    return c->lab->count + (like_has_body(play.scenario)
                                ? number
                                : client_number(clerk_of(c, number)));
}

static struct fault_set faults_of_rule(const struct scenario_step *step,
                                       bool is_any_method)
{
    switch (step->kind) {
    case LIKE_LOSE:
        return (struct fault_set){.disturbed =
                                      step->reply ? LOSE_REPLY : LOSE_REQUEST};
    case LIKE_ORPHAN:
        return (struct fault_set){.disturbed = ORPHAN_REQUEST};
    case LIKE_REPEAT:
        return (struct fault_set){REPEAT_REQUEST, LATE_COPY};
    default:
        if (!step->reply) {
            return (struct fault_set){DELAY_REQUEST, LATE_REQUEST};
        }
        return (struct fault_set){
            DELAY_REPLY | (is_any_method ? 0 : DELAY_TESTER), LATE_REPLY};
    }
}

static void arm(struct cluster *c, const struct scenario_step *step, sim_ns at)
{
    const char *method = step->every ? step->every : step->next;
    bool is_any = strcmp(method, ANY_METHOD) == 0;
    add_rule(c, (struct message_rule){
                    .from = host_of(c, step),
                    .to = step->callee - HOST_SERVER(0),
                    .faults = faults_of_rule(step, is_any),
                    .name = is_any ? 0 : rule_name(method),
                    .earliest = at,
                    .span = (sim_ns)step->for_ms * SIM_MS,
                    .delay = (sim_ns)step->ms * SIM_MS,
                    .spared = step->nth > 0 ? step->nth - 1 : 0,
                    .survives_restart =
                        step->survives_restart || step->kind == LIKE_REPEAT,
                });
}

static void start_in_order(struct cluster *c, struct bytes order)
{
    for (size_t i = 1; i < order.size; i++) {
        pause_server(c, order.data[i]);
    }
    for (size_t i = 1; i < order.size; i++) {
        sleep_ms(START_APART_MS);
        resume_server(c, order.data[i]);
    }
}

/* Before the request for a crash or a pause is replaced or taken back. */
static void check_crash(struct cluster *c, int server)
{
    const struct scenario_step *step = play.crash_at[server];
    if (step && sim_node_passed(lab_server(c->lab, server)->node,
                                (enum sim_stop_point)step->stop.point) <
                    (uint64_t)step->stop.nth) {
        like_no_effect(c, step, "the server has not come to that point");
    }
    play.crash_at[server] = NULL;
}

static void check_crashes(struct cluster *c)
{
    for (int i = 0; i < c->lab->count; i++) {
        check_crash(c, i);
    }
}

static bool exceeds_limit(struct cluster *c, const struct scenario_step *step)
{
    bool crashes = step->kind == LIKE_CRASH || step->kind == LIKE_RESTART ||
                   step->kind == LIKE_START || step->kind == LIKE_ERASE_DISK;
    return crashes && !failures_allow_crash(c, step->server);
}

/* ---- Steps ---------------------------------------------------------------*/

static void play_step(struct cluster *c, const struct scenario_step *step)
{
    if ((step->kind == LIKE_RESTART || step->kind == LIKE_START) &&
        is_pause_planned(c, step->server)) {
        check_crash(c, step->server);
    }
    switch (step->kind) {
    case LIKE_WORK:
        episode_work(step->ms);
        break;
    case LIKE_SETTLE:
        check_crashes(c);
        episode_settle();
        break;
    case LIKE_DEMAND:
    case LIKE_DEMAND_SHARD:
    case LIKE_DEMAND_KEYS:
    case LIKE_DEMAND_MOVE:
        check_crashes(c);
        demand(c, step);
        break;
    case LIKE_RESTART:
        cluster_restart(c, step->server);
        break;
    case LIKE_OUTAGE:
        like_outage(c, step);
        break;
    case LIKE_KEEP_HELD:
        disturb_messages(c, (struct disturbance){.faults = UNTIL_END});
        break;
    case LIKE_START_ORDER:
        start_in_order(c, step->value);
        break;
    case LIKE_CRASH_AT:
    case LIKE_SPARE:
    case LIKE_PAUSE_AT:
    case LIKE_NO_PAUSE:
        check_crash(c, step->server);
        play.crash_at[step->server] = step->stop.nth > 0 ? step : NULL;
        make(c, step);
        break;
    case LIKE_REACH:
        if (!clerk_of(c, step->clerk)) {
            like_not_played(c, step, "the episode's load has no such clerk");
        }
        make(c, step);
        break;
    case LIKE_WAIT:
        if (!await(play.last[step->clerk], AWAIT_SURELY_S * SIM_SECOND)) {
            like_not_played(c, step, "a call has not returned");
        }
        break;
    default:
        if (kind_is(step->kind, IS_RULE)) {
            arm(c, step, sim_now());
        } else {
            (kind_is(step->kind, IS_CALL) ? begin_call : make)(c, step);
        }
    }
}

static void play_from(struct cluster *c, size_t first)
{
    const struct scenario *scenario = play.scenario;
    enum scenario_kind last = scenario->steps[scenario->count - 1].kind;
    for (size_t i = first; i < scenario->count; i++) {
        if (scenario->steps[i].after_ms > 0) {
            sleep_ms((uint64_t)scenario->steps[i].after_ms);
        }
        scenario_enter(c, i);
        if (exceeds_limit(c, &scenario->steps[i])) {
            like_no_effect(c, &scenario->steps[i],
                           "this crash would exceed the limit on failures");
        } else {
            play_step(c, &scenario->steps[i]);
        }
    }
    if (last != LIKE_SETTLE && !kind_is(last, IS_DEMAND)) {
        sleep_ms(
            (uint64_t)(scenario->then_ms ? scenario->then_ms : LIKE_THEN_MS));
    }
    check_crashes(c);
}

static void play_rounds(struct cluster *c, const struct kv_workload *load)
{
    struct client *client;
    for (int i = 0; load && (client = workload_client(load, i)) != NULL; i++) {
        if (client_number(client) < LIKE_CLERKS_MAX) {
            play.made.clients[client_number(client)] = client;
        }
    }
    play.has_episode = true;
    play_from(c, 1);
}

/* Faults that the test draws itself are the only ones that it surely allows. */
static void play_test(struct cluster *c)
{
    const struct scenario *scenario = play.scenario;
    sim_ns at = sim_now();
    scenario_enter(c, 0);
    if (scenario->steps[0].by_kind) {
        test_use_rounds_by_kind(c);
    }
    if (scenario->count > 1) {
        only_pinned_faults(c);
    }
    for (size_t i = 1; i < scenario->count; i++) {
        at += (sim_ns)scenario->steps[i].after_ms * SIM_MS;
        arm(c, &scenario->steps[i], at);
    }
    scenario->test->body(c);
}

/* A broken rule counts even if a step has had no effect. */
static void finish(struct cluster *c)
{
    const struct scenario *scenario = play.scenario;
    c->lab->verdict->scenario_step = 0;
    history_check_rest(c);
    own_check_history();
    silences_check(c);
    if (scenario->steps[0].kind == LIKE_EPISODE && !play.has_episode) {
        like_not_played(c, scenario->steps,
                        "the test has not called play_episode()");
    }
    like_check_effects(c);
}

static void play_like(struct cluster *c)
{
    const struct scenario *scenario = play.scenario = c->lab->test->scenario;
    if (sim_is_real()) {
        end_not_applicable(c, "begin", "a scenario needs virtual time");
    }
    play.errands = lab_xcalloc(scenario->count, sizeof(*play.errands));
    play.made.client_count = LIKE_CLERKS_MAX;
    play.made.clients = lab_xcalloc(LIKE_CLERKS_MAX, sizeof(struct client *));
    if (scenario->watch_saves && !c->lab->test->service) {
        watch_saves(c);
    }
    watch_all(c);
    if (scenario->drops || scenario_has(scenario, LIKE_FLOW)) {
        control_clients(c, CONTROLLED_CLIENTS_MAX);
    }
    if (scenario->first_groups) {
        like_shards_begin(c, scenario, &play.made);
    }
    if (scenario->steps[0].kind == LIKE_TEST) {
        play_test(c);
    } else if (scenario->steps[0].kind == LIKE_EPISODE) {
        scenario_enter(c, 0);
        episode_replace(play_rounds);
        scenario->test->body(c);
    } else {
        play_from(c, 0);
    }
    finish(c);
}

struct lab_test like_test(const char *name, const char *file,
                          const struct scenario *scenario)
{
    LAB_ASSERT(scenario->test);
    struct lab_test test = *scenario->test;
    int64_t ms = scenario->then_ms + LIKE_THEN_MS;
    for (size_t i = 0; i < scenario->count; i++) {
        const struct scenario_step *step = &scenario->steps[i];
        bool waits = step->await || step->kind == LIKE_WAIT;
        ms += step->after_ms + (waits ? 1100 * AWAIT_SURELY_S : 0);
    }
    if (scenario->steps[0].kind != LIKE_TEST) {
        int own =
            (int)(lab_time_limit(&test, &(struct lab_run){0}) / SIM_SECOND);
        int least = PREMISE_S + DEMAND_S + LIKE_DELAY_MS_MAX / 1000;
        test.time_limit_s =
            (int)(ms / 1000) + (like_has_body(scenario) ? own : least);
    }
    if (!like_has_body(scenario)) {
        test.unreliable = test.orderly_end = test.episode = false;
        test.own_stalls = true;
    }
    test.name = name;
    test.title = scenario->title ? scenario->title : test.title;
    test.file = file;
    test.line = test.points = 0;
    test.random = test.hides = false;
    test.scenario = scenario;
    test.checks_all = scenario->checks_all;
    test.like = scenario->test;
    test.rotates = false;
    test.rotation = scenario->rotation;
    test.own_seed = scenario->test_seed;
    test.body = play_like;
    return test;
}
