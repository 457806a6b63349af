/* from_options.c - builds a timed scenario from the fault options of "run".
 * Layer: tester/cluster/scenario. See from_options.h. */
#include "tester/cluster/scenario/from_options.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/scenario/fault_values.h"
#include "tester/cluster/scenario/premise.h"
#include "tester/util/append.h"
#include "tester/util/text.h"

enum {
    DEFAULT_SERVERS = 5,
    RUN_MS_MAX = 1000 * FAULT_RUN_S_MAX,
    RUN_MS_USUAL = 10000,
    RECOVERY_MS = 2000, /* of load after the last time that an option names */
    PAUSE_MS_LEAST = 50,
    /* A long run gets a lighter load, so that a server has no more to catch up
     * with than in the tests of the labs. */
    COMMANDS_MOST = 500,
    SERVICE_STATE_BYTES = 1000, /* as in the tests of part 3B */
};

struct building {
    struct scenario *scenario;
    char *error;
    const char *option, *value; /* that is being read */
    int64_t latest_ms;          /* that an option names */
    int64_t duration_ms;        /* 0: not given */
};

/* Return false. */
static __attribute__((format(printf, 2, 3))) bool
refuse(const struct building *b, const char *format, ...)
{
    char what[SCENARIO_ERROR_BYTES / 2];
    FORMAT_INTO(what, format);
    snprintf(b->error, SCENARIO_ERROR_BYTES, "%s '%.80s': %s", b->option,
             b->value, what);
    return false;
}

static void begin_option(struct building *b, const char *option,
                         const char *value)
{
    b->option = option;
    b->value = value;
    text_add(&b->scenario->title, " %s %.80s", option, value);
}

/* Steps are in the order of their times, and else in that of their options. */
static void add_step(struct building *b, int64_t ms, struct scenario_step step)
{
    struct scenario *scenario = b->scenario;
    step.at_ns = ms > 0 ? ms * (int64_t)SIM_MS : 1; /* 0 would mean untimed */

    struct scenario_step *at = APPEND_TO(scenario->steps, scenario->count);
    for (; at > scenario->steps && at[-1].at_ns > step.at_ns; at--) {
        at[0] = at[-1];
    }
    *at = step;
}

static int all_of(const struct scenario *scenario)
{
    return (1 << scenario->servers) - 1;
}

/* ---- Options -------------------------------------------------------------*/

static bool read_duration(struct building *b, const char *text)
{
    struct time_range time;
    begin_option(b, "--duration", text);

    const char *wrong = parse_times(text, &time);
    if (wrong) {
        return refuse(b, "%s", wrong);
    }
    if (time.has_end || time.last_ms == 0 || time.last_ms > RUN_MS_MAX) {
        return refuse(b, "must be one time from 1ms to %ds", FAULT_RUN_S_MAX);
    }

    b->duration_ms = time.last_ms;
    return true;
}

static bool read_drop(struct building *b, const char *text)
{
    int per_1000 = 0;
    begin_option(b, "--drop", text);

    const char *wrong = parse_share(text, &per_1000);
    if (wrong) {
        return refuse(b, "%s", wrong);
    }

    if (per_1000 > 0) {
        add_step(b, 0,
                 (struct scenario_step){DO_DISTURB,
                                        .numbers = {all_of(b->scenario),
                                                    LOSE_REQUEST | LOSE_REPLY,
                                                    per_1000}});
    }
    return true;
}

static bool read_delay(struct building *b, const char *text)
{
    struct time_range delay;
    begin_option(b, "--delay", text);

    const char *wrong = parse_times(text, &delay);
    if (wrong) {
        return refuse(b, "%s", wrong);
    }
    if (delay.last_ms > SCENARIO_DELAY_MS_MAX) {
        return refuse(b, "a delay is at most %ds; choose a shorter one",
                      SCENARIO_DELAY_MS_MAX / 1000);
    }

    if (delay.last_ms > 0) {
        add_step(
            b, 0,
            (struct scenario_step){DO_DELAY, .numbers = {(int)delay.first_ms,
                                                         (int)delay.last_ms}});
    }
    return true;
}

static bool check_servers(const struct building *b, struct timed_servers fault,
                          bool is_crash)
{
    int servers = b->scenario->servers;
    uint32_t all = (uint32_t)all_of(b->scenario);

    if (fault.servers & ~all) {
        return refuse(b,
                      "the last server is number %d; name another, or raise "
                      "--servers",
                      servers - 1);
    }
    if (!is_crash && (fault.servers == all || servers == 1)) {
        return refuse(b, "no server is left for the other side; name fewer, or "
                         "raise --servers");
    }
    if (fault.leader && fault.when.first_ms == 0) {
        return refuse(b, "nobody leads at the start; give a later time, as in "
                         "leader@2s");
    }
    return true;
}

static bool check_times(const struct building *b, struct time_range when)
{
    if (when.has_end && when.last_ms == when.first_ms) {
        return refuse(b, "the fault ends when it starts; give a later end");
    }
    if (when.last_ms > RUN_MS_MAX) {
        return refuse(b, "a run lasts at most %ds; give an earlier time",
                      FAULT_RUN_S_MAX);
    }
    if (b->duration_ms > 0 && when.last_ms > b->duration_ms) {
        return refuse(b, "the run is over by then; raise --duration");
    }
    return true;
}

static bool read_timed(struct building *b, struct fault_option option)
{
    struct timed_servers fault;
    begin_option(b, option.is_crash ? "--crash" : "--partition", option.text);

    const char *wrong = parse_timed_servers(option.text, &fault);
    if (wrong) {
        return refuse(b, "%s", wrong);
    }
    if (!check_servers(b, fault, option.is_crash) ||
        !check_times(b, fault.when)) {
        return false;
    }

    int64_t at_ms = fault.when.first_ms;
    int for_ms = (int)(fault.when.last_ms - at_ms);
    if (fault.when.last_ms > b->latest_ms) {
        b->latest_ms = fault.when.last_ms;
    }

    if (!option.is_crash) {
        add_step(b, at_ms,
                 (struct scenario_step){DO_PARTITION, .with = fault.servers,
                                        .leader = fault.leader,
                                        .for_ms = for_ms});
        return true;
    }

    /* The leader goes first, while it cannot have crashed under its number. */
    for (int i = THE_LEADER; i < b->scenario->servers; i++) {
        if (i == THE_LEADER ? fault.leader : (fault.servers >> i & 1) != 0) {
            add_step(b, at_ms,
                     (struct scenario_step){DO_OUTAGE, .server = i,
                                            .for_ms = for_ms});
        }
    }
    return true;
}

/* ---- The scenario --------------------------------------------------------*/

static void add_load_and_demand(struct building *b)
{
    int64_t end_ms = b->duration_ms;
    if (end_ms == 0) {
        end_ms = b->latest_ms + RECOVERY_MS;
        end_ms = end_ms > RUN_MS_USUAL ? end_ms : RUN_MS_USUAL;
    }

    int pause_ms = (int)(end_ms / COMMANDS_MOST);
    pause_ms = pause_ms > PAUSE_MS_LEAST ? pause_ms : PAUSE_MS_LEAST;

    add_step(b, 0, (struct scenario_step){DO_LOAD, .ms = pause_ms});
    add_step(b, end_ms,
             (struct scenario_step){DO_DEMAND, .numbers = {DEMAND_PROGRESS}});
}

bool scenario_from_options(const struct fault_options *options,
                           enum scenario_service service,
                           struct scenario *scenario,
                           char error[SCENARIO_ERROR_BYTES])
{
    LAB_ASSERT(options->servers >= 0 &&
               options->servers <= SCENARIO_SERVERS_MAX);
    LAB_ASSERT(options->timed_count <= FAULT_OPTIONS_MAX);

    int servers = options->servers ? options->servers : DEFAULT_SERVERS;
    struct building b = {.scenario = scenario, .error = error};
    *scenario = (struct scenario){
        .title = text_of("a steady load with --servers %d", servers),
        .servers = servers,
        .service = service,
        .watch_saves = !service,
        .max_raft_state = service ? SERVICE_STATE_BYTES : 0,
    };

    bool ok = (!options->duration || read_duration(&b, options->duration)) &&
              (!options->drop || read_drop(&b, options->drop)) &&
              (!options->delay || read_delay(&b, options->delay));
    for (int i = 0; ok && i < options->timed_count; i++) {
        ok = read_timed(&b, options->timed[i]);
    }
    if (!ok) {
        scenario_release(scenario);
        return false;
    }

    add_load_and_demand(&b);
    LAB_ASSERT(scenario->count <= SCENARIO_STEPS_MAX);
    LAB_ASSERT(scenario->steps[scenario->count - 1].kind == DO_DEMAND);
    return true;
}
