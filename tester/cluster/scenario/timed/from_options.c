/* from_options.c - builds a timed scenario from the fault options of "run".
 * Layer: tester/cluster/scenario/timed. See from_options.h. */
#include "tester/cluster/scenario/timed/from_options.h"

#include <string.h>

#include "base/assert.h"
#include "tester/cluster/scenario/format/aliases.h"
#include "tester/cluster/scenario/timed/building.h"
#include "tester/util/text.h"

enum {
    DEFAULT_SERVERS = 5,
    RUN_MS_USUAL = 10000,
    RECOVERY_MS = 2000, /* of load after the last time that an option names */
    /* The range from which the seed draws the pause of the load. */
    PAUSE_MS_LEAST = 20,
    PAUSE_MS_MOST = 320,
    /* A long run gets a lighter load, so that a server has no more to catch up
     * with than in the tests of the labs. */
    COMMANDS_USUAL = 500,
    /* A round trip stays within what R25 lets a correct Raft expect. */
    DRAWN_DELAY_MS = 50,
    /* A user who sets a deadline has a local network in mind. */
    DRAWN_DELAY_MS_WITH_DEADLINE = 10,
};

/* The times that this passes over are refused when their options are read. */
static int usual_duration_ms(const struct fault_options *options)
{
    int end_ms = RUN_MS_USUAL;
    for (int i = 0; i < options->timed_count; i++) {
        const char *at = strchr(options->timed[i].text, '@');
        struct time_range when;
        if (at && !parse_times(at + 1, &when) &&
            when.last_ms <= BUILDING_MS_MAX &&
            when.last_ms + RECOVERY_MS > end_ms) {
            end_ms = (int)when.last_ms + RECOVERY_MS;
        }
    }
    return end_ms;
}

static bool read_duration(struct building *b,
                          const struct fault_options *options)
{
    int end_ms = usual_duration_ms(options);
    if (options->duration) {
        building_begin_option(b, "--duration", options->duration);
        if (!building_read_time(b, options->duration, BUILDING_MS_MAX,
                                &end_ms)) {
            return false;
        }
    }

    int pause_ms = end_ms / COMMANDS_USUAL;
    b->end_ms = end_ms;
    b->load.pause_ms = pause_ms > PAUSE_MS_LEAST ? pause_ms : PAUSE_MS_LEAST;
    b->load.most_ms = PAUSE_MS_MOST;
    return true;
}

static bool read_snapshots(struct building *b, const char *text)
{
    struct scenario *scenario = b->scenario;
    if (!text) {
        scenario->draw_snapshots = true;
        return true;
    }

    int *interval = scenario->service ? &scenario->max_raft_state
                                      : &scenario->snapshot_every;
    building_begin_option(b, "--snapshots", text);
    bool ok = building_is_parsed(
        b, parse_interval(text, scenario->service, interval));
    scenario->no_snapshots = *interval == 0;
    return ok;
}

/* The contract promises a service that such calls fail within 0.1 s. */
static bool read_unreachable(struct building *b, const char *text)
{
    struct scenario *scenario = b->scenario;
    if (!text) {
        if (!scenario->service && scenario_has_any(scenario, SEVERS)) {
            scenario->unreachable = UNREACHABLE_DRAWN;
        }
        return true;
    }

    building_begin_option(b, "--unreachable", text);
    scenario->unreachable = strcmp(text, "fail") == 0   ? UNREACHABLE_FAILS
                            : strcmp(text, "hang") == 0 ? UNREACHABLE_HANGS
                                                        : UNREACHABLE_UNNAMED;
    return scenario->unreachable || building_refuse(b, "write fail or hang");
}

static void suit_delay_to_deadlines(struct scenario *scenario)
{
    for (size_t i = 0; i < scenario->count; i++) {
        const struct scenario_step *step = &scenario->steps[i];
        if (step->kind == DO_EXPECT && step->what != EXPECT_NO_NEW_LEADER &&
            scenario->draw_delay_ms > 0) {
            scenario->draw_delay_ms = DRAWN_DELAY_MS_WITH_DEADLINE;
        }
    }
}

static bool changes_members(const struct fault_options *options)
{
    for (int i = 0; i < options->timed_count; i++) {
        enum timed_option kind = options->timed[i].kind;
        if (kind == OPTION_ADD || kind == OPTION_REMOVE) {
            return true;
        }
    }
    return false;
}

/* A server that is added by its number starts outside, unless an earlier step
 * removes that number. A word can only bring a removed server back. */
static bool choose_first_voters(struct building *b)
{
    struct scenario *scenario = b->scenario;
    uint32_t removed = 0;

    for (size_t i = 0; i < scenario->count; i++) {
        const struct scenario_step *step = &scenario->steps[i];
        if (step->kind == DO_REMOVE) {
            removed |= step->with;
        }
        if (step->kind != DO_ADD) {
            continue;
        }

        scenario->voters &= ~numbered_in(step->with & ~removed);
        if (scenario->voters == 0 || (aliases_in(step->with) && !removed)) {
            snprintf(b->error, SCENARIO_ERROR_BYTES,
                     "--add: name new servers by number, and leave some as the "
                     "first voters, as in --servers 4 --add 3@2s");
            return false;
        }
    }
    return true;
}

static void add_load(struct building *b, int clerks)
{
    struct scenario_step step = {DO_LOAD, .ms = b->load.pause_ms,
                                 .reads = b->scenario->voters != 0,
                                 .new_clerks = b->scenario->service && !clerks};
    step.load.clerks = clerks;
    step.load.most_ms = b->load.most_ms > step.ms ? b->load.most_ms : 0;

    b->when = b->load.when;
    if (step.ms > 0) {
        building_add_fault(b, step);
    }
}

bool scenario_from_options(const struct fault_options *options,
                           enum fault_lab lab, struct scenario *scenario,
                           char error[SCENARIO_ERROR_BYTES])
{
    static const enum scenario_service services[FAULT_LABS] = {
        [FOR_KVRAFT] = SERVICE_KVRAFT, [FOR_KVRAFT1] = SERVICE_KVRAFT1};
    int servers = options->servers ? options->servers : DEFAULT_SERVERS;
    LAB_ASSERT(servers > 0 && servers <= SCENARIO_SERVERS_MAX);
    LAB_ASSERT(options->timed_count <= FAULT_OPTIONS_MAX);

    if (lab == FOR_RAFT && changes_members(options)) {
        lab = FOR_FULLRAFT;
    }
    if (lab == FOR_FULLRAFT && servers > SCENARIO_MEMBERS_MAX) {
        snprintf(error, SCENARIO_ERROR_BYTES,
                 "--servers '%d': the lab fullraft has at most %d; name fewer",
                 servers, SCENARIO_MEMBERS_MAX);
        return false;
    }

    if (options->clerks > 0 && !services[lab]) {
        snprintf(error, SCENARIO_ERROR_BYTES,
                 "--clerks '%d': only a service has clerks; add --lab kvraft, "
                 "or leave it out",
                 options->clerks);
        return false;
    }

    struct building b = {.scenario = scenario,
                         .error = error,
                         .leader_ms = INT64_MAX,
                         .old_leader_ms = INT64_MAX};
    *scenario = (struct scenario){
        .form = SCENARIO_TIMED,
        .title = text_of("a run with --servers %d", servers),
        .servers = servers,
        .voters = lab == FOR_FULLRAFT ? (1U << servers) - 1 : 0,
        .service = services[lab],
        .watch_saves = !services[lab], /* in case that it is graded */
        .draw_delay_ms = DRAWN_DELAY_MS,
    };
    if (options->clerks > 0) {
        text_add(&scenario->title, " --clerks %d", options->clerks);
    }
    if (!read_duration(&b, options) ||
        !read_snapshots(&b, options->snapshots) ||
        !building_read_all_timed(&b, options) || !choose_first_voters(&b) ||
        !read_unreachable(&b, options->unreachable)) {
        scenario_release(scenario);
        return false;
    }

    suit_delay_to_deadlines(scenario);
    add_load(&b, options->clerks);
    building_add_step(
        &b, b.end_ms,
        (struct scenario_step){DO_DEMAND, .demand.what = DEMAND_PROGRESS});
    LAB_ASSERT(scenario->count <= SCENARIO_STEPS_MAX);
    LAB_ASSERT(scenario->steps[scenario->count - 1].kind == DO_DEMAND);
    return true;
}
