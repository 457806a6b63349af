/* timed_options.c - reads the fault options of "run" that have times.
 * Layer: tester/cluster/scenario/timed. See building.h. */
#include "tester/cluster/scenario/timed/building.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/scenario/format/aliases.h"
#include "tester/util/text.h"

enum {
    /* A user may ask for a heavier load than the usual one, up to this. */
    COMMANDS_MOST = 2000,
    /* So many commands are offered while one commit is expected. */
    COMMANDS_PER_COMMIT = 4,
};

static void add_for_each(struct building *b, uint32_t servers,
                         struct scenario_step step)
{
    for (; servers != 0; servers &= servers - 1) {
        step.server = __builtin_ctz(servers);
        building_add_fault(b, step);
    }
}

/* ---- Parts of a value ----------------------------------------------------*/

static int all_of(const struct scenario *scenario)
{
    return (1 << scenario->servers) - 1;
}

/* Where a span ends, if need be together with all faults. */
static int64_t end_of(const struct building *b, struct time_range when)
{
    return when.has_end ? when.last_ms : b->end_ms;
}

/* End the text at a mark, and return what follows it; NULL: it has none. */
static char *split_at(char *text, char mark)
{
    char *at = strchr(text, mark);
    if (at) {
        *at++ = '\0';
    }
    return at;
}

/* text: NULL stands for the whole run. */
static bool read_when(struct building *b, const char *text)
{
    b->when = (struct time_range){.has_end = false};
    if (text && !building_is_parsed(b, parse_times(text, &b->when))) {
        return false;
    }

    if (b->when.has_end && b->when.last_ms == b->when.first_ms) {
        return building_refuse(b, "it ends when it starts; give a later end");
    }
    if (b->when.last_ms > BUILDING_MS_MAX) {
        return building_refuse(b,
                               "a run lasts at most %ds; give an earlier time",
                               FAULT_RUN_S_MAX);
    }
    return b->when.last_ms <= b->end_ms ||
           building_refuse(b, "the run is over by then; raise --duration");
}

static bool note_aliases(struct building *b, uint32_t named)
{
    int64_t ms = b->when.first_ms;
    if (ms == 0 && (named & ~NUMBERED_SERVERS & ~(1U << ALIAS_OTHERS))) {
        return building_refuse(
            b, "nobody leads or follows at the start; give a later "
               "time, such as @2s");
    }

    if ((named >> ALIAS_LEADER & 1) && ms < b->leader_ms) {
        b->leader_ms = ms;
    }
    if ((named >> ALIAS_OLD_LEADER & 1) && ms < b->old_leader_ms) {
        b->old_leader_ms = ms;
        b->old_leader = b->source;
    }
    return true;
}

static bool read_who(struct building *b, const char *text, uint32_t *named)
{
    return building_is_parsed(
               b, parse_servers(text, b->scenario->servers, named)) &&
           note_aliases(b, *named);
}

/* ---- Options with times --------------------------------------------------
 * Each reader gets the value without its times, and may change that text. */

static bool read_drop(struct building *b, char *text, struct scenario_step step)
{
    if (!building_is_parsed(b, parse_share(text, &step.disturb.per_1000))) {
        return false;
    }

    step.disturb.servers = all_of(b->scenario);
    step.disturb.faults = LOSE_REQUEST | LOSE_REPLY;
    if (step.disturb.per_1000 > 0) {
        building_add_fault(b, step);
    } else if (b->when.has_end) {
        return building_refuse(
            b, "nothing would be lost; name the spans with losses");
    } else {
        building_add_fault(b, (struct scenario_step){.kind = DO_CALM});
    }
    return true;
}

static bool read_delay(struct building *b, char *text,
                       struct scenario_step step)
{
    struct time_range delay = {.has_end = false};
    b->scenario->draw_delay_ms = 0;
    if (strcmp(text, "none") != 0 &&
        !building_is_parsed(b, parse_times(text, &delay))) {
        return false;
    }
    if (delay.last_ms > SCENARIO_DELAY_MS_MAX) {
        return building_refuse(b,
                               "a delay is at most %ds; choose a shorter one",
                               SCENARIO_DELAY_MS_MAX / 1000);
    }

    step.delay.least_ms = (int)delay.first_ms;
    step.delay.most_ms = (int)delay.last_ms;
    if (delay.last_ms > 0 || b->when.last_ms > 0) {
        building_add_fault(b, step);
    }
    return true;
}

static bool read_partition(struct building *b, char *text,
                           struct scenario_step step)
{
    if (!read_who(b, text, &step.with)) {
        return false;
    }

    int servers = b->scenario->servers;
    uint32_t by_number = (uint32_t)all_of(b->scenario);
    uint32_t by_role = alias_followers(servers) | 1U << ALIAS_LEADER;
    if (!(by_number & ~step.with) || !(by_role & ~step.with) || servers == 1) {
        return building_refuse(
            b, "no server is left for the other side; name fewer, or "
               "raise --servers");
    }

    building_add_fault(b, step);
    return true;
}

static bool read_cut(struct building *b, char *text, struct scenario_step step)
{
    struct named_links links;
    if (!building_is_parsed(b,
                            parse_links(text, b->scenario->servers, &links)) ||
        !note_aliases(b, links.from | links.to)) {
        return false;
    }

    step.senders = links.from;
    step.receivers = links.to;
    step.both = links.both;
    step.state = LINK_CUT;
    building_add_fault(b, step);
    return true;
}

static bool read_each(struct building *b, char *text, struct scenario_step step)
{
    uint32_t servers;
    if (!read_who(b, text, &servers)) {
        return false;
    }

    add_for_each(b, servers, step);
    return true;
}

/* A pause always gets its end, which calls_may_wait() looks for. */
static bool read_pause(struct building *b, char *text,
                       struct scenario_step step)
{
    size_t before = b->scenario->count;
    b->when.last_ms = end_of(b, b->when);
    if (!read_each(b, text, step)) {
        return false;
    }

    int64_t servers = (int64_t)(b->scenario->count - before);
    b->paused_ms += servers * (b->when.last_ms - b->when.first_ms);
    return b->paused_ms <= 1000 * FAULT_PAUSED_S_MAX ||
           building_refuse(
               b,
               "the pauses of all servers add up to at most %ds; shorten "
               "them, or use --partition",
               FAULT_PAUSED_S_MAX);
}

static bool read_slow(struct building *b, char *text, struct scenario_step step)
{
    const char *time = split_at(text, ':');
    if (!time) {
        return building_refuse(b, "say who is slow and by how much, as in "
                                  "follower:300ms@2s-5s");
    }
    return building_read_time(b, time, SCENARIO_SLOW_MS_MAX, &step.ms) &&
           read_each(b, text, step);
}

static bool read_change(struct building *b, char *text,
                        struct scenario_step step)
{
    if (b->scenario->service) {
        return building_refuse(b, "below a service the members never change; "
                                  "use --lab fullraft");
    }
    if (b->when.has_end || b->when.first_ms == 0) {
        return building_refuse(b, "a change has one time, after the first "
                                  "election, such as @2s");
    }
    if (!read_who(b, text, &step.with)) {
        return false;
    }

    building_add_fault(b, step);
    return true;
}

static bool read_load(struct building *b, char *text, struct scenario_step step)
{
    if (b->load.is_given) {
        return building_refuse(b,
                               "a run has only one load; leave out the others");
    }
    bool is_none = strcmp(text, "none") == 0;
    if (is_none && b->when.last_ms > 0) {
        return building_refuse(
            b, "name the span with a load instead, as in 50ms@0s-2s");
    }
    if (!is_none && !building_read_time(b, text, BUILDING_MS_MAX, &step.ms)) {
        return false;
    }

    int64_t span_ms = end_of(b, b->when) - b->when.first_ms;
    if (!is_none && span_ms > (int64_t)step.ms * COMMANDS_MOST) {
        return building_refuse(
            b,
            "a load has at most %d commands; give a longer pause, or a "
            "shorter span as in 1ms@2s-4s",
            COMMANDS_MOST);
    }

    b->load.is_given = true;
    b->load.pause_ms = b->load.most_ms = step.ms;
    b->load.when = b->when;
    return true;
}

/* Nothing commits without commands, so the load must suit the demand. */
static bool fit_load(struct building *b, int within_ms)
{
    int pause_ms = within_ms / COMMANDS_PER_COMMIT;
    if (b->load.pause_ms == 0 || b->when.first_ms < b->load.when.first_ms ||
        end_of(b, b->when) > end_of(b, b->load.when)) {
        return building_refuse(
            b, "commits need a load during the whole span; change "
               "--load, or expect caught-up");
    }
    if (pause_ms < b->load.pause_ms) {
        return building_refuse(
            b,
            "the load is too light for that; allow at least %dms, or "
            "give --load a shorter pause",
            b->load.pause_ms * COMMANDS_PER_COMMIT);
    }

    b->load.most_ms = pause_ms < b->load.most_ms ? pause_ms : b->load.most_ms;
    return true;
}

static bool read_answers(struct building *b, const char *time,
                         struct scenario_step step)
{
    int span_ms = (int)(end_of(b, b->when) - b->when.first_ms);
    if (!b->scenario->service || b->load.pause_ms == 0) {
        return building_refuse(
            b, "answers need clerks; use --lab kvraft or kvraft1, "
               "with a load");
    }
    if (!time) {
        return building_refuse(
            b, "say how long a call may wait, as in answers:2s@3s-9s");
    }
    if (!building_read_time(b, time, BUILDING_MS_MAX, &step.ms)) {
        return false;
    }
    if (step.ms > span_ms) {
        return building_refuse(
            b,
            "%.20s is longer than the span; give a longer span, or a "
            "shorter time",
            time);
    }

    step.what = EXPECT_ANSWERS;
    step.for_ms = span_ms;
    building_add_step(b, b->when.first_ms, step);
    return true;
}

static bool read_caught_up(struct building *b, const char *who,
                           struct scenario_step step)
{
    step.what = EXPECT_NO_LAG;
    step.ms = (int)(end_of(b, b->when) - b->when.first_ms);
    if (step.ms == 0) {
        return building_refuse(b, "the run is over by then; raise --duration");
    }
    if (b->when.first_ms == 0) {
        return building_refuse(b, "nobody leads at the start; give a later "
                                  "time, such as @8s-9s");
    }
    if (who && !read_who(b, who, &step.with)) {
        return false;
    }

    building_add_step(b, b->when.first_ms, step);
    return true;
}

/* The value is no-new-leader, answers:TIME, [WHO:]commits[:TIME] or
 * [WHO:]caught-up. */
static bool read_expect(struct building *b, char *text,
                        struct scenario_step step)
{
    int span_ms = (int)(end_of(b, b->when) - b->when.first_ms);
    char *who = NULL, *rest = split_at(text, ':');
    if (strcmp(text, "answers") == 0) {
        return read_answers(b, rest, step);
    }
    if (rest && strcmp(text, "commits") != 0) {
        who = text;
        text = rest;
        rest = split_at(text, ':');
    }

    if (strcmp(text, "caught-up") == 0 && !rest) {
        return read_caught_up(b, who, step);
    }

    bool is_commit = strcmp(text, "commits") == 0;
    if (!is_commit && (who || strcmp(text, "no-new-leader") != 0)) {
        return building_refuse(
            b, "write no-new-leader, commits, commits:1s, "
               "follower:commits, follower:caught-up or answers:2s, and then a "
               "span such as @3s-8s");
    }
    if (span_ms == 0) {
        return building_refuse(b, "the run is over by then; raise --duration");
    }
    if (!is_commit && b->when.first_ms == 0) {
        return building_refuse(
            b, "the first leader must be elected; give a later time, "
               "such as @2s");
    }

    step.what = is_commit ? EXPECT_COMMIT : EXPECT_NO_NEW_LEADER;
    step.ms = span_ms;
    step.for_ms = rest ? span_ms : 0;
    if ((who && !read_who(b, who, &step.with)) ||
        (rest && !building_read_time(b, rest, BUILDING_MS_MAX, &step.ms)) ||
        (is_commit && !fit_load(b, step.ms))) {
        return false;
    }

    if (step.ms > span_ms) {
        return building_refuse(
            b,
            "%.20s is longer than the span; give a longer span, or a "
            "shorter time",
            rest);
    }

    building_add_step(b, b->when.first_ms, step);
    return true;
}

static const struct {
    const char *name;
    bool (*read)(struct building *b, char *text, struct scenario_step step);
    enum scenario_kind kind;
    enum slow_part part;
} timed_options[TIMED_OPTIONS] = {
    [OPTION_DROP] = {"--drop", read_drop, .kind = DO_DISTURB},
    [OPTION_DELAY] = {"--delay", read_delay, .kind = DO_DELAY},
    [OPTION_PARTITION] = {"--partition", read_partition, .kind = DO_PARTITION},
    [OPTION_CUT] = {"--cut", read_cut, .kind = DO_LINKS},
    [OPTION_CRASH] = {"--crash", read_each, .kind = DO_OUTAGE},
    [OPTION_PAUSE] = {"--pause", read_pause, .kind = DO_STALL},
    [OPTION_SLOW] = {"--slow", read_slow, DO_SLOW, SLOW_NETWORK},
    [OPTION_SLOW_DISK] = {"--slow-disk", read_slow, DO_SLOW, SLOW_DISK},
    [OPTION_SLOW_APPLY] = {"--slow-apply", read_slow, DO_SLOW, SLOW_SERVICE},
    [OPTION_ADD] = {"--add", read_change, .kind = DO_ADD},
    [OPTION_REMOVE] = {"--remove", read_change, .kind = DO_REMOVE},
    [OPTION_EXPECT] = {"--expect", read_expect, .kind = DO_EXPECT},
    [OPTION_LOAD] = {"--load", read_load, .kind = DO_LOAD},
};

enum timed_option timed_option_of(const char *name)
{
    for (enum timed_option kind = 0; kind < TIMED_OPTIONS; kind++) {
        if (strcmp(name, timed_options[kind].name) == 0) {
            return kind;
        }
    }
    LAB_BUG("%s has no times", name);
}

static bool read_timed(struct building *b, struct fault_option option)
{
    struct scenario_step step = {timed_options[option.kind].kind,
                                 .part = timed_options[option.kind].part};
    building_begin_option(b, timed_options[option.kind].name, option.text);

    OWNED char *text = lab_xstrdup(option.text);
    return read_when(b, split_at(text, '@')) &&
           timed_options[option.kind].read(b, text, step);
}

/* Demands come last, because they depend on the load. */
bool building_read_all_timed(struct building *b,
                             const struct fault_options *options)
{
    for (int demands = 0; demands < 2; demands++) {
        for (int i = 0; i < options->timed_count; i++) {
            if ((options->timed[i].kind == OPTION_EXPECT) == demands &&
                !read_timed(b, options->timed[i])) {
                return false;
            }
        }
    }

    b->source = b->old_leader;
    return !b->source.option || b->old_leader_ms > b->leader_ms ||
           building_refuse(
               b, "no earlier fault names the leader; add one, or write "
                  "leader");
}
