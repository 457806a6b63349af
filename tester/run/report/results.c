/* results.c - the results of a suite in memory.
 * Layer: tester/run/report. See results.h. */
#include "tester/run/report/results.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "tester/util/clean_text.h"
#include "tester/util/own_memory.h"

static size_t outcomes_bytes(const struct results *results)
{
    return (size_t)results->seed_count * sizeof(struct outcome);
}

void results_init(struct results *results, const struct lab_test *const *tests,
                  size_t test_count, uint64_t first_seed, uint64_t seed_count)
{
    LAB_ASSERT(seed_count > 0);
    *results = (struct results){
        .first_seed = first_seed,
        .seed_count = seed_count,
        .tests = lab_xcalloc(test_count + 1, sizeof(struct tally)),
        .test_count = test_count,
    };
    for (size_t i = 0; i < test_count; i++) {
        struct tally *result = &results->tests[i];
        result->test = tests[i];
        result->seeds = result->planned = seed_count;
        result->outcomes = own_memory_new(outcomes_bytes(results));
    }
}

/* Texts of verdicts are clean (verdict_check.h), but what was put together from
 * them may end within a character. */
static char *clean_copy(const char *text)
{
    char *copy = lab_xstrdup(text);
    clean_text(copy, strlen(copy) + 1);
    return copy;
}

static void forget_details(struct failure *failure)
{
    free(failure->servers);
    free(failure->threads);
    free(failure->advice);
    free(failure->places);
    free(failure->stuck);
    free(failure->output);
    free(failure->facts);
    failure->facts = NULL;
    failure->servers = NULL;
    failure->threads = NULL;
    failure->advice = NULL;
    failure->places = NULL;
    failure->stuck = NULL;
    failure->output = NULL;
}

static void failure_free(struct failure *failure)
{
    if (failure) {
        forget_details(failure);
        free(failure->cause);
        free(failure->rule);
        free(failure->what);
        free(failure->findings);
        free(failure->file);
        free(failure->thread);
        free(failure->where);
        free(failure->steps);
        free(failure->branch);
        free(failure->story);
        free(failure->picture);
        free(failure);
    }
}

void results_release(struct results *results)
{
    for (size_t i = 0; i < results->test_count; i++) {
        struct tally *result = &results->tests[i];
        for (uint64_t k = 0; k < results->seed_count; k++) {
            failure_free(result->outcomes[k].failure);
            free(result->outcomes[k].notes);
        }
        own_memory_free(result->outcomes, outcomes_bytes(results));
        free(result->gaps);
    }
    free(results->tests);
    *results = (struct results){.tests = NULL};
}

const struct rule *revealed_rule(const struct outcome *outcome)
{
    const struct notes *notes = outcome->notes;
    for (uint32_t i = 0; notes && i < notes->count; i++) {
        const struct rule *rule = rule_built_in(notes->at[i].key);
        if (strcmp(notes->at[i].rule, "reported state") == 0 &&
            rule_is(rule, SAFETY)) {
            return verdict_passed(outcome->kind) ? rule : NULL;
        }
    }
    return NULL;
}

bool outcome_is_unsafe(const struct outcome *outcome)
{
    return revealed_rule(outcome) != NULL;
}

bool outcome_blames_test(const struct outcome *outcome)
{
    return (outcome->kind == VERDICT_INTERNAL ||
            outcome->kind == VERDICT_NOT_APPLICABLE) &&
           strcmp(outcome->failure->rule, TEST_FAULT_RULE) == 0;
}

const struct outcome *results_find(const struct results *results,
                                   bool (*is)(const struct outcome *),
                                   const struct lab_test **test)
{
    for (size_t i = 0; i < results->test_count; i++) {
        const struct tally *result = &results->tests[i];
        for (uint64_t k = 0; k < result->planned; k++) {
            if (is(&result->outcomes[k])) {
                *test = result->test;
                return &result->outcomes[k];
            }
        }
    }
    return NULL;
}

/* What is wrong in the code has a place there, but what a check of the tester
 * finds has none. The place is that of the mistake, and not that of the thread
 * which noticed it: a waiting one, or one that freed a damaged block. */
static char *cause_of(const struct verdict *verdict, const struct rule *rule)
{
    const struct code_sites *sites = &verdict->sites;
    enum sim_site_role role = sites->count > 0 ? sites->at[0].role : SIM_ACTS;
    const char *link = " in ", *place = sites->end.first;
    char text[512], line[160];
    if (verdict_blames_test(verdict)) {
        snprintf(line, sizeof(line), "%s:%d", verdict->file, verdict->line);
        place = line;
    } else if (role == SIM_LEFT_LOCKED) {
        place = sites->at[0].first;
    } else if (role == SIM_STARTED) {
        link = ", with threads piling up from ";
        place = sites->at[0].first;
    } else if (role == SIM_ALLOCATED &&
               strcmp(rule->name, "heap overflow") == 0) {
        link = " of a block from ";
        place = sites->at[0].first;
    } else if (verdict->kind == VERDICT_FAIL ||
               verdict->kind == VERDICT_TIMEOUT ||
               verdict->kind == VERDICT_NOT_JUDGED) {
        place = ""; /* at a time limit, any thread may be running */
    }
    snprintf(text, sizeof(text), "%s%s%s (%s)", rule_as_broken(rule->name).text,
             place[0] ? link : "", place, rule->code);
    return clean_copy(text);
}

static struct failure *failure_of(const struct verdict *verdict)
{
    struct failure *failure = lab_xcalloc(1, sizeof(*failure));
    bool from_run = verdict->what[0] == '\0';
    char steps[512];
    failure->broken = rule_of(verdict->kind, verdict->rule);
    failure->cause = cause_of(verdict, failure->broken);
    failure->rule = clean_copy(verdict->rule);
    failure->what = clean_copy(from_run ? verdict->run.what : verdict->what);
    failure->file = clean_copy(verdict->file);
    failure->line = verdict->line;
    failure->scenario_step = verdict->scenario_step;
    failure->is_as_graded = verdict->gaps.unchecked >> UNCHECKED_AS_GRADED & 1;
    bool blames = verdict->blamed > 0 && verdict->blamed <= VERDICT_SERVERS;
    failure->blamed = blames ? verdict->blamed - 1 : verdict->run.server;
    /* The clerks' node has a number, too, behind those of the servers. */
    int servers = verdict->stats.servers; /* 0: unknown */
    bool is_clerk = servers > 0 && verdict->run.server >= servers;
    failure->server = is_clerk ? -1 : verdict->run.server;
    failure->thread = clean_copy(verdict->run.thread);
    failure->where = clean_copy(verdict->where);
    struct gids gids = {{0}};
    for (uint32_t i = 0; i < verdict->state_count; i++) {
        gids.of[i] = verdict->states[i].gid;
    }
    steps_text(&verdict->steps, verdict->stats.servers, &gids, steps,
               sizeof(steps));
    failure->steps = lab_xstrdup(steps);
    failure->branch = lab_xstrdup(verdict->branch);
    return failure;
}

static void copy_details(struct failure *failure, const struct verdict *verdict)
{
    failure->servers = clean_copy(verdict->servers);
    failure->threads = clean_copy(verdict->threads);
    failure->advice = clean_copy(verdict->advice);
    failure->places = clean_copy(verdict->places);
    failure->stuck = clean_copy(verdict->stuck);
    failure->output = clean_copy(verdict->output);
    failure->output_cut = verdict->output_cut;
    struct facts *facts = failure->facts = lab_xmalloc(sizeof(*facts));
    facts->state_count = verdict->state_count;
    memcpy(facts->states, verdict->states, sizeof(facts->states));
    facts->sites = verdict->sites;
    facts->advised = verdict->advised;
}

static struct notes *copy_notes(const struct notes *notes)
{
    size_t bytes =
        offsetof(struct notes, at) + notes->count * sizeof(struct note);
    return notes->count > 0 ? memcpy(lab_xmalloc(bytes), notes, bytes) : NULL;
}

/* Keep the long texts for the lowest failing seed of a test only: a wrong Raft
 * may fail thousands of runs. An "unknown" run gives way to any other. */
static void keep_details(struct tally *result, struct outcome *outcome,
                         const struct verdict *verdict)
{
    struct outcome *old = result->detailed;
    bool is_unknown = outcome->kind == VERDICT_UNKNOWN;
    if (old && (is_unknown == (old->kind == VERDICT_UNKNOWN) ? old < outcome
                                                             : is_unknown)) {
        return;
    }
    if (old) {
        forget_details(old->failure);
    }
    copy_details(outcome->failure, verdict);
    result->detailed = outcome;
}

/* Count a run that has ended, or take it back with by == -1. */
static void count_run(struct results *results, struct tally *result,
                      const struct outcome *outcome, int by)
{
    uint64_t one = (uint64_t)by;
    results->unsafe += outcome_is_unsafe(outcome) ? one : 0;
    if (outcome->kind == VERDICT_NOT_APPLICABLE) {
        result->not_applicable += one;
        results->not_applicable += one;
    } else if (verdict_passed(outcome->kind)) {
        result->warned += outcome->notes ? one : 0;
        result->passed += one;
        results->passed += one;
    } else if (verdict_is_undecided(outcome->kind)) {
        result->not_judged += one;
        results->not_judged += one;
    } else if (outcome->kind != VERDICT_NOT_RUN) {
        result->failed += one;
        results->failed += one;
    }
}

static void add_gaps(struct tally *result, const struct gaps *gaps)
{
    if (result->gaps) {
        gaps_merge(result->gaps, gaps);
    } else {
        result->gaps = memcpy(lab_xmalloc(sizeof(*gaps)), gaps, sizeof(*gaps));
    }
}

void results_add(struct results *results, struct tally *result,
                 struct outcome *outcome, const struct verdict *verdict)
{
    LAB_ASSERT(outcome->kind == VERDICT_NOT_RUN);
    LAB_ASSERT(verdict->kind != VERDICT_NOT_RUN);
    LAB_ASSERT(outcome >= result->outcomes);
    LAB_ASSERT(outcome < result->outcomes + results->seed_count);
    outcome->seed =
        results->first_seed + (uint64_t)(outcome - result->outcomes);
    outcome->kind = verdict->kind;
    outcome->costly |= verdict_is_costly(verdict->kind);
    outcome->printed = strlen(verdict->output) > verdict->tester_output;
    outcome->hash = verdict->run.hash;
    outcome->steps = verdict->run.steps;
    outcome->now = verdict->run.now;
    outcome->wall_s = verdict->wall_s;
    outcome->stats = verdict->stats;
    outcome->advice_count = verdict->run.advice_count;
    outcome->notes = copy_notes(&verdict->noted);
    count_run(results, result, outcome, 1);
    if (verdict->kind == VERDICT_PASS && verdict->figures.count > 0 &&
        (result->figures.count == 0 || outcome->seed < result->figures_seed)) {
        result->figures = verdict->figures;
        result->figures_seed = outcome->seed;
    }
    if (verdict->kind == VERDICT_PASS &&
        verdict->stats.short_outages.planned_s > 0 &&
        (result->short_outages.planned_s == 0 ||
         outcome->seed < result->short_outages_seed)) {
        result->short_outages = verdict->stats.short_outages;
        result->short_outages_seed = outcome->seed;
    }
    if (verdict->kind == VERDICT_PASS && result->test->checks_all) {
        add_gaps(result, &verdict->gaps);
    }
    if (verdict->kind == VERDICT_NOT_APPLICABLE) {
        outcome->failure = failure_of(verdict);
    } else if (!verdict_passed(verdict->kind)) {
        outcome->failure = failure_of(verdict);
        keep_details(result, outcome, verdict);
    }
}

void results_reword(struct outcome *outcome, const struct verdict *verdict)
{
    const struct rule *revealed = revealed_rule(outcome);
    struct notes *before = outcome->notes;
    outcome->notes = copy_notes(&verdict->noted);
    /* Counts and points rest on these two facts. */
    bool is_same =
        !before == !outcome->notes && revealed_rule(outcome) == revealed;
    free(is_same ? before : outcome->notes);
    outcome->notes = is_same ? outcome->notes : before;
    if (outcome->failure) {
        failure_free(outcome->failure);
        outcome->failure = failure_of(verdict);
        copy_details(outcome->failure, verdict);
    }
}

static void drop(struct tally *result, struct outcome *outcome)
{
    for (uint64_t bits = outcome->stats.situations; bits; bits &= bits - 1) {
        result->thinned.reached[__builtin_ctzll(bits)]++;
    }
    result->thinned.branches += outcome->stats.branches;
    failure_free(outcome->failure);
    free(outcome->notes);
}

void results_thin(const struct results *results, struct tally *result)
{
    struct outcome *kept = result->outcomes;
    uint64_t reached = 0;
    bool warned = false, unsafe = false, printed = false;
    LAB_ASSERT(result_is_complete(result));
    if (result->planned < result->seeds) {
        return; /* results_give_up() relies on the positions of its runs */
    }
    for (uint64_t k = 0; k < result->planned; k++) {
        struct outcome *outcome = &result->outcomes[k];
        bool warns = outcome->kind == VERDICT_PASS && outcome->notes;
        if (verdict_passed(outcome->kind) && (warned || !warns) &&
            (unsafe || !outcome_is_unsafe(outcome)) &&
            (printed || !outcome->printed) &&
            (outcome->stats.situations & ~reached) == 0) {
            drop(result, outcome);
            continue;
        }
        reached |= outcome->stats.situations;
        warned |= warns;
        unsafe |= outcome_is_unsafe(outcome);
        printed |= outcome->printed;
        if (result->detailed == outcome) {
            result->detailed = kept;
        }
        *kept++ = *outcome;
    }
    own_memory_clear(result->outcomes, outcomes_bytes(results),
                     (size_t)(kept - result->outcomes) * sizeof(*kept));
}

uint64_t result_ended(const struct tally *result)
{
    return result->passed + result->failed + result->not_applicable +
           result->not_judged;
}

bool result_is_complete(const struct tally *result)
{
    return result_ended(result) == result->planned;
}

uint64_t results_ended(const struct results *results)
{
    return results->passed + results->failed + results->not_applicable +
           results->not_judged;
}

uint64_t results_asked(const struct results *results)
{
    uint64_t asked = 0;
    for (size_t i = 0; i < results->test_count; i++) {
        asked += results->tests[i].seeds;
    }
    return asked;
}

/* ---- Giving up -----------------------------------------------------------*/

/* Forget how a run ended: the reverse of results_add(). */
static void forget(struct results *results, struct tally *result,
                   struct outcome *outcome)
{
    count_run(results, result, outcome, -1);
    if (result->detailed == outcome) { /* no lower seed has failed */
        result->detailed = NULL;
    }
    failure_free(outcome->failure);
    free(outcome->notes);
    *outcome = (struct outcome){.seed = 0};
}

static void plan(struct results *results, struct tally *result, uint64_t seeds)
{
    for (uint64_t k = seeds; k < result->planned; k++) {
        struct outcome *outcome = &result->outcomes[k];
        if (outcome->kind != VERDICT_NOT_RUN || outcome->costly) {
            forget(results, result, outcome); /* writing takes memory */
        }
    }
    results->not_run += result->planned;
    results->not_run -= seeds;
    result->planned = seeds;
}

void results_give_up(struct results *results, struct tally *first, size_t count,
                     uint64_t enough)
{
    uint64_t costly = 0;
    for (struct tally *result = first; result < first + count; result++) {
        uint64_t k = 0;
        while (k < result->planned && costly < enough) {
            costly += result->outcomes[k++].costly;
        }
        if (costly == enough) {
            plan(results, result, k);
        }
    }
}

bool result_needs_repeat(const struct tally *result)
{
    return !result->repeated && result->replaced == 0 && result->planned > 0 &&
           result->outcomes[result->planned - 1].kind == VERDICT_NOT_JUDGED;
}

uint64_t results_repeat(struct results *results, struct tally *result)
{
    LAB_ASSERT(result_needs_repeat(result));
    uint64_t k = result->planned - 1;
    plan(results, result, k);
    plan(results, result, result->seeds);
    result->repeated = true;
    return k;
}

/* The last one goes first, since the first one has the details. */
struct outcome *result_to_replace(const struct tally *result)
{
    bool may = result->not_judged > 0 && result->replaced < result->seeds;
    for (uint64_t k = may ? result->planned : 0; k-- > 0;) {
        if (result->outcomes[k].kind == VERDICT_UNKNOWN) {
            return &result->outcomes[k];
        }
    }
    return NULL;
}

void results_replace(struct results *results, struct tally *result,
                     struct outcome *outcome)
{
    LAB_ASSERT(outcome->kind == VERDICT_UNKNOWN);
    forget(results, result, outcome);
    result->replaced++;
}

struct code_ran results_code(const struct results *results)
{
    struct code_ran code = results->given;
    for (size_t i = 0; i < results->test_count; i++) {
        if (result_ended(&results->tests[i]) > 0) {
            code_ran_add_test(&code, results->tests[i].test);
        }
    }
    return code;
}
