/* variation.c - draws a variation of a timed scenario.
 * Layer: tester/cluster/scenario/timed. See variation.h.
 *
 * An edit need not know the rules of a file. It is tried on a copy, and is kept
 * only if the reader accepts that. */
#include "tester/cluster/scenario/timed/variation.h"

#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "base/random.h"
#include "sim/sim.h"
#include "tester/cluster/scenario/format/aliases.h"
#include "tester/cluster/scenario/format/table.h"
#include "tester/cluster/scenario/timed/from_options.h"
#include "tester/util/text.h"

enum {
    EDITS_MOST = 4,
    ADDED_FAULTS_MOST = 2,
    TRIES = 40,
    FIRST_LEADER_MS = 1500, /* before that, a role may stand for nobody */
    LEAD_OUT_MS = 2000,     /* after the last event, if there is no demand */
    CLAUSE_BYTES = 256,
};

/* A scenario in work. Its texts are the story's. The `line` of a step is its
 * number in the story, or 0 if it was added. */
struct draft {
    struct scenario scenario;
    const struct scenario *story;
    uint64_t key, draws;
    int edited[EDITS_MOST]; /* the `line` of each edit's step, or 0 */
    int edits, added_faults;
    bool has_varied_snapshots;
    char clause[2 * CLAUSE_BYTES + 64]; /* about the latest edit */
};

/* ---- Draws ---------------------------------------------------------------*/

static int draw(struct draft *d, int bound)
{
    LAB_ASSERT(bound > 0);
    return (int)random_below(random_at(d->key, d->draws++), (uint64_t)bound);
}

#define DRAW_ONE_OF(d, ...)                                                    \
    (const int[]){__VA_ARGS__}[draw((d), countof((const int[]){__VA_ARGS__}))]

static int draw_role(struct draft *d)
{
    return DRAW_ONE_OF(d, ALIAS_LEADER, ALIAS_LEADER, ALIAS_FOLLOWER,
                       ALIAS_FOLLOWER, ALIAS_FOLLOWER + 1);
}

/* One of the servers or roles that a step names; -1: it names none. */
static int draw_name(struct draft *d, const struct scenario_step *step)
{
    uint32_t names = step && kind_is(step->kind, ALIASED)
                         ? step_names(step) & ~(1U << ALIAS_OTHERS)
                         : 0;
    if (names == 0) {
        return -1;
    }

    for (int skipped = draw(d, __builtin_popcount(names)); skipped-- > 0;) {
        names &= names - 1;
    }
    return __builtin_ctz(names);
}

/* ---- Times ---------------------------------------------------------------*/

static int ms_of(const struct scenario_step *step)
{
    return (int)(step->at_ns / (int64_t)SIM_MS);
}

static int64_t ns_of(int ms)
{
    return ms * (int64_t)SIM_MS;
}

/* When all faults end. */
static int end_ms(const struct scenario *scenario)
{
    int last_ms = 0;
    for (size_t i = 0; i < scenario->count; i++) {
        const struct scenario_step *step = &scenario->steps[i];
        if (step->kind == DO_DEMAND) {
            return ms_of(step);
        }
        int ms = ms_of(step) + step->for_ms;
        last_ms = ms > last_ms ? ms : last_ms;
    }
    return last_ms + LEAD_OUT_MS;
}

static bool is_event(const struct scenario_step *step)
{
    return step->kind != DO_LOAD && step->kind != DO_DEMAND &&
           ms_of(step) + step->for_ms > 0;
}

/* NULL: no step is of that sort. */
static struct scenario_step *
draw_step(struct draft *d, bool (*suits)(const struct scenario_step *step))
{
    struct scenario_step *chosen = NULL;
    int seen = 0;
    for (size_t i = 0; i < d->scenario.count; i++) {
        if (suits(&d->scenario.steps[i]) && draw(d, ++seen) == 0) {
            chosen = &d->scenario.steps[i];
        }
    }
    return chosen;
}

/* Near the start or the end of an event, or during it; at any time if that is
 * NULL. It may be too early or too late for a step. */
static int draw_moment_near(struct draft *d, const struct scenario_step *event)
{
    if (!event) {
        return draw(d, end_ms(&d->scenario) + 1);
    }

    int within_ms = draw(d, event->for_ms + 1);
    int offset_ms = DRAW_ONE_OF(d, 0, event->for_ms, within_ms);
    int spread_ms = DRAW_ONE_OF(d, 20, 200, 1000);
    return ms_of(event) + offset_ms + draw(d, 3 * spread_ms) - spread_ms;
}

static int draw_moment(struct draft *d)
{
    return draw_moment_near(d, draw_step(d, is_event));
}

static bool is_free_moment(const struct draft *d, int ms)
{
    return ms >= FIRST_LEADER_MS && ms < end_ms(&d->scenario);
}

/* ---- Words ---------------------------------------------------------------*/

struct clause {
    char text[CLAUSE_BYTES];
};

static struct clause clause_of(const struct scenario_step *step)
{
    struct clause clause;
    step_clause(step, clause.text, sizeof(clause.text));
    return clause;
}

/* Always true, so that an edit can end with it. */
[[gnu::format(printf, 2, 3)]] static bool say(struct draft *d,
                                              const char *format, ...)
{
    FORMAT_INTO(d->clause, format);
    return true;
}

/* ---- Edits ---------------------------------------------------------------
 * Each returns false if its draws do not fit, and the draft is then dropped. */

/* A step of the story is edited only once, so each clause stays true. */
static struct scenario_step *
claim_step(struct draft *d, bool (*suits)(const struct scenario_step *step))
{
    struct scenario_step *step = draw_step(d, suits);
    for (int i = 0; step && i < d->edits; i++) {
        if (d->edited[i] == step->line) {
            return NULL;
        }
    }
    if (!step || step->line == 0) {
        return NULL;
    }

    d->edited[d->edits] = step->line;
    return step;
}

static bool stretch_all(struct draft *d)
{
    int percent = DRAW_ONE_OF(d, 75, 150, 200);
    for (size_t i = 0; i < d->scenario.count; i++) {
        struct scenario_step *step = &d->scenario.steps[i];
        step->at_ns = (step->at_ns * percent + 99) / 100;
        step->for_ms = (step->for_ms * percent + 99) / 100;
    }
    return d->edits == 0 &&
           say(d, "all times are %d%% of the story's", percent);
}

static bool shift_event(struct draft *d)
{
    int ms = draw_moment(d);
    struct scenario_step *step = claim_step(d, is_event);
    if (!step || !is_free_moment(d, ms) || ms == ms_of(step)) {
        return false;
    }

    say(d, "at %g s instead of %g s, %s", ms / 1e3, ms_of(step) / 1e3,
        clause_of(step).text);
    step->at_ns = ns_of(ms);
    return true;
}

static bool has_span(const struct scenario_step *step)
{
    return is_event(step) && step->for_ms > 0;
}

static bool stretch_event(struct draft *d)
{
    int percent = DRAW_ONE_OF(d, 10, 25, 50, 150, 200, 300);
    struct scenario_step *step = claim_step(d, has_span);
    if (!step) {
        return false;
    }

    int old_ms = step->for_ms, last_ms = end_ms(&d->scenario);
    step->for_ms = old_ms * percent / 100;
    return step->for_ms > 0 && step->for_ms != old_ms &&
           ms_of(step) + step->for_ms <= last_ms &&
           say(d, "at %g s, %s instead of %g s", ms_of(step) / 1e3,
               clause_of(step).text, old_ms / 1e3);
}

static bool has_victim(const struct scenario_step *step)
{
    bool is_fault = kind_is(step->kind, SEVERS) || step->kind == DO_STALL ||
                    step->kind == DO_SLOW;
    return is_fault && kind_is(step->kind, ALIASED) &&
           ms_of(step) >= FIRST_LEADER_MS;
}

/* The two change places wherever the step names one of them. */
static void swap_names(struct scenario_step *step, int one, int other)
{
    uint32_t both = 1U << one | 1U << other;
    for (const struct key *key = step_table[step->kind].keys; key->name;
         key++) {
        void *at = (char *)step + key->offset;
        if (key->type == KEY_SERVER || key->type == KEY_LEADER) {
            int *server = at;
            int name = *server == THE_LEADER ? ALIAS_LEADER : *server;
            *server = name == one ? other : name == other ? one : *server;
        } else if (key_names_servers(key)) {
            uint32_t *set = at;
            *set ^= __builtin_popcount(*set & both) == 1 ? both : 0;
        }
    }
}

static bool aim_elsewhere(struct draft *d)
{
    struct scenario_step *step = claim_step(d, has_victim);
    int name = draw_name(d, step);
    if (name < 0) {
        return false;
    }

    struct clause old = clause_of(step);
    swap_names(step, name, draw_role(d));

    struct clause new = clause_of(step);
    return strcmp(old.text, new.text) != 0 &&
           say(d, "at %g s, %s (in the story, %s)", ms_of(step) / 1e3, new.text,
               old.text);
}

static bool is_load(const struct scenario_step *step)
{
    return step->kind == DO_LOAD;
}

/* Later commands can repair what a fault has done. */
static bool end_load(struct draft *d)
{
    int ms = draw_moment(d);
    struct scenario_step *load = claim_step(d, is_load);
    if (!load || !is_free_moment(d, ms) || ms <= ms_of(load) ||
        (load->for_ms > 0 && ms >= ms_of(load) + load->for_ms)) {
        return false;
    }

    load->for_ms = ms - ms_of(load);
    return say(d, "the load ends at %g s", ms / 1e3);
}

/* A step about one server mostly gets one that its event has struck. */
static bool add_step(struct draft *d, struct scenario_step step)
{
    const struct scenario_step *event = draw_step(d, is_event);
    int ms = draw_moment_near(d, event);
    if (!is_free_moment(d, ms)) {
        return false;
    }

    if (step_key(step.kind, "server")) {
        int name = draw_name(d, event);
        step.server = name >= 0 && draw(d, 3) > 0 ? name : draw_role(d);
    }

    step.at_ns = ns_of(ms);
    d->scenario.steps[d->scenario.count++] = step;
    return say(d, "at %g s, %s", ms / 1e3, clause_of(&step).text);
}

/* A server's own snapshot matters most if no later one repairs its effect. */
static bool vary_snapshots(struct draft *d)
{
    struct scenario *head = &d->scenario, old = *head;
    bool is_service = scenario_has_clerks(head);
    int every = is_service ? DRAW_ONE_OF(d, 0, 1, 250, 1000, 4000)
                           : DRAW_ONE_OF(d, 0, 0, 0, 0, 1, 3, 10, 40);
    if (d->has_varied_snapshots) {
        return false;
    }

    d->has_varied_snapshots = true;
    head->draw_snapshots = false;
    head->no_snapshots = every == 0;
    head->max_raft_state = is_service ? every : 0;
    head->snapshot_every = is_service ? 0 : every;

    if (every == 0 && !is_service && draw(d, 4) > 0) {
        head->no_snapshots = false;
        head->snapshot_every = SCENARIO_SNAPSHOTS_NEVER;
        if (!add_step(d, (struct scenario_step){.kind = DO_SNAPSHOT})) {
            return false;
        }
        OWNED char *clause = lab_xstrdup(d->clause);
        return say(d, "%s, and there are no regular snapshots", clause);
    }

    bool is_same = !old.draw_snapshots &&
                   old.no_snapshots == head->no_snapshots &&
                   old.max_raft_state == head->max_raft_state &&
                   old.snapshot_every == head->snapshot_every;
    return !is_same &&
           (every == 0   ? say(d, "there are no regular snapshots")
            : is_service ? say(d, "max_raft_state is %d", every)
                         : say(d, "the interval of snapshots is %d", every));
}

/* The leader is away for about as long as an election takes. */
static bool add_change_of_leader(struct draft *d)
{
    struct scenario_step step = {DO_PARTITION, .with = 1U << ALIAS_LEADER};
    step.for_ms = DRAW_ONE_OF(d, 700, 1200, 2500);
    return d->added_faults++ < ADDED_FAULTS_MOST && d->scenario.servers > 1 &&
           add_step(d, step);
}

static bool add_restart(struct draft *d)
{
    struct scenario_step step = {.kind = DO_OUTAGE};
    step.for_ms = DRAW_ONE_OF(d, 10, 300, 1500);
    return d->added_faults++ < ADDED_FAULTS_MOST && add_step(d, step);
}

/* An edit that stands here twice is twice as likely. */
static bool (*const all_edits[])(struct draft *d) = {
    stretch_all, shift_event, stretch_event,        aim_elsewhere,
    end_load,    end_load,    vary_snapshots,       vary_snapshots,
    add_restart, add_restart, add_change_of_leader, add_change_of_leader,
};

/* ---- What every variation keeps -------------------------------------------*/

/* Steps with one time keep their order. */
static void sort_steps(struct scenario *scenario)
{
    for (size_t i = 1; i < scenario->count; i++) {
        struct scenario_step step = scenario->steps[i];
        struct scenario_step *at = &scenario->steps[i];
        for (; at > scenario->steps && at[-1].at_ns > step.at_ns; at--) {
            at[0] = at[-1];
        }
        *at = step;
    }
}

/* A hash of the changes of members in their order, each with the step from
 * which its "old-leader" would come. */
static uint64_t digest_of_changes(const struct scenario *scenario)
{
    uint64_t digest = 0, leader_line = 0;
    for (size_t i = 0; i < scenario->count; i++) {
        const struct scenario_step *step = &scenario->steps[i];
        uint32_t names = kind_is(step->kind, ALIASED) ? step_names(step) : 0;
        if (step_changes_members(step)) {
            digest = random_key(digest, (uint64_t)step->line);
            digest = random_key(
                digest, has_alias(names, ALIAS_OLD_LEADER) ? leader_line : 0);
        }
        if (has_alias(names, ALIAS_LEADER)) {
            leader_line = (uint64_t)step->line;
        }
    }
    return digest;
}

static int64_t paused_ms(const struct scenario *scenario)
{
    int64_t sum = 0;
    for (size_t i = 0; i < scenario->count; i++) {
        const struct scenario_step *step = &scenario->steps[i];
        if (step->kind == DO_STALL) {
            sum += step->for_ms ? step->for_ms : end_ms(scenario) - ms_of(step);
        }
    }
    return sum;
}

/* An edit may not take a run beyond what the options of "run" allow. */
static bool keeps_limits(const struct scenario *old, const struct scenario *new)
{
    return (end_ms(new) <= end_ms(old) ||
            end_ms(new) <= 1000 * FAULT_RUN_S_MAX) &&
           (paused_ms(new) <= paused_ms(old) ||
            paused_ms(new) <= 1000 * FAULT_PAUSED_S_MAX);
}

/* The caller releases *read after a success. */
static bool read_back(const struct scenario *scenario, struct scenario *read)
{
    char error[SCENARIO_ERROR_BYTES];
    OWNED char *text = scenario_text(scenario);
    return scenario_parse("variation", bytes_of_text(text), read, error);
}

/* ---- The whole -----------------------------------------------------------*/

static struct scenario_step *room_for_steps(const struct scenario *story)
{
    return lab_xcalloc(story->count + EDITS_MOST, sizeof(*story->steps));
}

/* What the story's file says of an earlier failure does not hold here. */
static void begin_draft(struct draft *d, uint64_t seed)
{
    struct scenario *head = &d->scenario;
    *head = *d->story;
    head->seed = seed;
    head->seeds = 0;
    head->minimal = NULL;
    head->breaks = (typeof(head->breaks)){};
    head->origin = (typeof(head->origin)){};

    head->steps = room_for_steps(d->story);
    head->count = 0;
    for (size_t i = 0; i < d->story->count; i++) {
        if (d->story->steps[i].kind != DO_EXPECT) {
            head->steps[head->count] = d->story->steps[i];
            head->steps[head->count++].line = (int)i + 1;
        }
    }
}

static bool try_edit(struct draft *d)
{
    struct scenario *old = &d->scenario, read;
    struct draft tried = *d;
    tried.scenario.steps = room_for_steps(d->story);
    memcpy(tried.scenario.steps, old->steps, old->count * sizeof(*old->steps));

    bool fits = all_edits[draw(&tried, countof(all_edits))](&tried);
    sort_steps(&tried.scenario);
    d->draws = tried.draws;
    if (!fits || !keeps_limits(old, &tried.scenario) ||
        digest_of_changes(old) != digest_of_changes(&tried.scenario) ||
        !read_back(&tried.scenario, &read)) {
        free(tried.scenario.steps);
        return false;
    }

    scenario_release(&read);
    free(old->steps);
    *d = tried;
    d->edits++;
    return true;
}

bool variation_draw(const struct scenario *story, uint64_t seed,
                    struct variation *variation)
{
    LAB_ASSERT(story->form == SCENARIO_TIMED);
    struct draft d = {.story = story,
                      .key = random_key_text(seed, "variation")};
    begin_draft(&d, seed);

    char *difference = NULL;
    int wanted = DRAW_ONE_OF(&d, 1, 1, 2, 2, 2, 3, 3, EDITS_MOST);
    for (int i = 0; i < TRIES && d.edits < wanted; i++) {
        if (try_edit(&d)) {
            text_add(&difference, "%s%s", difference ? "; " : "", d.clause);
        }
    }

    OWNED char *title = text_of("a variation, in which %s",
                                difference ? difference : "nothing differs");
    d.scenario.title = title;
    *variation = (struct variation){.difference = difference, .edits = d.edits};
    bool is_drawn = d.edits > 0 && read_back(&d.scenario, &variation->scenario);
    variation->scenario.checks_all = story->checks_all;

    free(d.scenario.steps);
    if (!is_drawn) {
        free(difference);
    }
    return is_drawn;
}

void variation_release(struct variation *variation)
{
    scenario_release(&variation->scenario);
    free(variation->difference);
}
