/* contrast.c - the conditions that set a stuck run apart from passing runs.
 * Layer: tester/debug/why. See contrast.h. */
#include "tester/debug/why/contrast.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/debug/follow/layers.h"
#include "tester/debug/why/branches.h"
#include "tester/debug/why/listing.h"
#include "tester/debug/why/neighbours.h"
#include "tester/run/report/rules.h"
#include "tester/run/setup/interrupt.h"
#include "tester/util/number_map.h"
#include "tester/util/text.h"

enum { SEEDS_MOST = 200, SEEDS_IF_ALL_FAIL = 20, SEEDS_OF_NEIGHBOUR = 3 };

/* A single run differs from any other in many branches by chance. */
enum { PASSING_LEAST = 2 };

/* Budgets, in the work of branches.h. */
enum {
    SEEDS_WORK = 700000,
    ALL_WORK = 2700000,
    SEED_WORK = 400000,
    NEIGHBOUR_WORK = 200000, /* of one run */
    START_WORK = 4000,       /* for each server of a run */
};

struct takers {
    struct run_counts runs; /* that have taken the branch */
    uint32_t last_run;      /* so that no run counts twice */
};

struct contrasting {
    const struct why_request *request;
    struct branch_source source;
    struct source_lines sources;
    struct branches stuck, other;
    struct number_map takers; /* by branch_key(), for those of `stuck` */
    struct run_counts runs;
    uint64_t work;
};

bool lacks_progress(enum verdict_kind kind, const char *name)
{
    const struct rule *rule = rule_of(kind, name);
    bool is_cost =
        rule->symptom == TOO_MANY_MESSAGES || rule->symptom == TOO_LARGE;
    bool is_unwanted_event = rule_is(rule, OWN_DEMAND) && !rule_is(rule, STUCK);

    return (kind == VERDICT_FAIL || kind == VERDICT_TIMEOUT) &&
           !rule_is(rule, SAFETY) && !is_cost && !is_unwanted_event &&
           (rule_is(rule, STUCK) || rule_is(rule, TIMING));
}

/* ---- Other runs ----------------------------------------------------------*/

static void count_run(struct contrasting *c, const struct branches *branches,
                      bool has_passed)
{
    c->runs.passing += has_passed;
    c->runs.failing += !has_passed;
    uint32_t number = c->runs.passing + c->runs.failing;

    for (uint32_t i = 0; i < branches->count; i++) {
        struct takers *takers =
            number_map_find(&c->takers, branch_key(branches->at[i]));
        if (takers && takers->last_run != number) {
            takers->last_run = number;
            takers->runs.passing += has_passed;
            takers->runs.failing += !has_passed;
        }
    }
}

/* Unfinished work fails later tests for other reasons, so only their passes
 * count. A run with less work would set apart all the code that does the rest.
 * False: the run has not counted. */
static bool play(struct contrasting *c, struct neighbour other, uint64_t seed,
                 uint64_t work)
{
    const struct why_request *request = c->request;
    struct runner_job job = {
        other.test, run_of(request->options, request->impl, other.test, seed),
        0};
    job.run.settings.branch = NULL;
    if (other.test != request->test) {
        job.run.settings.time_limit_s = 0;
    }

    OWNED struct verdict *verdict =
        branches_play(&c->other, c->source, job, work);
    c->work += c->other.work + START_WORK * (uint64_t)other.test->servers;

    /* The same test may get stuck before it has called every function. */
    bool has_passed = verdict && verdict->kind == VERDICT_PASS;
    bool is_stuck = verdict && other.is_earlier &&
                    lacks_progress(verdict->kind, verdict->rule);
    bool counts = workload_covers(&c->other.workload, &c->stuck.workload)
                      ? has_passed || is_stuck
                      : is_stuck && other.test == request->test;
    if (counts) {
        count_run(c, &c->other, has_passed);
    }
    return counts;
}

static void play_seeds(struct contrasting *c)
{
    struct neighbour same = {c->request->test, .is_earlier = true};
    for (uint64_t i = 1;
         i <= (c->runs.passing > 0 ? SEEDS_MOST : SEEDS_IF_ALL_FAIL) &&
         c->work < SEEDS_WORK && !*interrupt_watch();
         i++) {
        play(c, same, c->request->options->seed + i, SEED_WORK);
    }
}

/* A test whose run has not counted gets no further seed. */
static void play_neighbours(struct contrasting *c, struct neighbours *all)
{
    for (uint64_t seed = 1; seed <= SEEDS_OF_NEIGHBOUR; seed++) {
        for (size_t i = 0;
             i < all->count && c->work < ALL_WORK && !*interrupt_watch(); i++) {
            if (all->at[i].test && !play(c, all->at[i], seed, NEIGHBOUR_WORK)) {
                all->at[i].test = NULL;
            }
        }
    }
}

/* ---- Conditions ----------------------------------------------------------*/

static bool is_in(const struct statement *statement, const struct code_row *row)
{
    return row && row->file == statement->file &&
           statement->first <= row->line && row->line <= statement->last;
}

/* The counts are those of one jump. If a statement has several, as with &&,
 * others may lead to the same line. */
static void put_way(struct text *to, const struct code_map *code,
                    const struct statement *statement, struct branch branch)
{
    size_t tests = 0;
    for (uint32_t i = 0; i < code->row_count; i++) {
        tests += code->rows[i].ends_block && block_tests(code, i) &&
                 is_in(statement, block_last_row(code, i));
    }

    /* A block without a line of its own has that of the code before it. */
    const struct code_row *next = &code->rows[branch.to];
    next += next->inherits && block_last_row(code, branch.to) > next;
    if (next->inherits || next->line == 0 || next->file != statement->file ||
        is_in(statement, next)) {
        text_put(to, "one of its branches");
    } else {
        text_put(to, "%s to line %u",
                 tests > 1 ? "one of its tests led" : "branch", next->line);
    }
}

/* False: the branch does not begin at a condition that can be quoted. */
static bool describe(const struct contrasting *c, struct branch branch,
                     struct condition *to)
{
    const struct code_map *code = c->source.code;
    const struct code_row *row = block_last_row(code, branch.from);
    const struct takers *takers =
        number_map_find(&c->takers, branch_key(branch));
    LAB_ASSERT(takers && takers->runs.failing > 0);
    if (!row) {
        return false;
    }

    struct statement statement =
        statement_at(&c->sources, row->file, row->line);
    *to =
        (struct condition){quote_at(&c->sources, row, statement), takers->runs};
    to->quote.is_below = c->sources.is_below[row->file];
    return statement.kind >= STATEMENT_LOOP &&
           (block_tests(code, branch.from) ||
            text_begins_with(statement.text, "switch"));
}

/* Compares f / sqrt(f + p) without rounding. */
static bool ranks_above(struct run_counts one, struct run_counts other)
{
    return (uint64_t)one.failing * one.failing *
               (other.failing + other.passing) >
           (uint64_t)other.failing * other.failing *
               (one.failing + one.passing);
}

/* Is its share of the passing runs at most 3/4 of that of the failing ones? */
static bool sets_apart(struct run_counts took, struct run_counts all)
{
    return 4 * took.passing * all.failing <= 3 * took.failing * all.passing;
}

static bool has_function(const struct conditions *chosen,
                         const struct quote *quote)
{
    for (size_t i = 0; i < chosen->count; i++) {
        if (quotes_share_function(&chosen->at[i].quote, quote)) {
            return true;
        }
    }
    return false;
}

/* Add the best condition of another function, if there is one. Among equals, it
 * is the one that the stuck run came to last. One of a lower lab must outrank
 * all of the lab's own. */
static void add_best(const struct contrasting *c, bool may_be_below,
                     struct conditions *chosen)
{
    struct condition best = {.took = {0, 1}}, tried;
    struct branch way = {0, 0};

    for (uint32_t i = c->stuck.count; i-- > 0;) {
        if (!describe(c, c->stuck.at[i], &tried) ||
            !sets_apart(tried.took, c->runs) ||
            has_function(chosen, &tried.quote)) {
            continue;
        }
        bool is_top =
            chosen->count == 0 || ranks_above(tried.took, chosen->at[0].took);
        if (ranks_above(tried.took, best.took) &&
            (!tried.quote.is_below || (may_be_below && is_top))) {
            best = tried;
            way = c->stuck.at[i];
        }
    }

    if (best.took.failing > 0) {
        put_way(&TEXT_IN(best.quote.values), c->source.code,
                &best.quote.statement, way);
        chosen->at[chosen->count++] = best;
    }
}

/* ---- The contrast --------------------------------------------------------*/

static void count_all(struct contrasting *c)
{
    const struct why_request *request = c->request;
    for (uint32_t i = 0; i < c->stuck.count; i++) {
        number_map_get(&c->takers, branch_key(c->stuck.at[i]),
                       sizeof(struct takers));
    }
    count_run(c, &c->stuck, false);

    struct neighbours neighbours = neighbours_of(
        request->test, request->impl->roles, request->options->grade.course);
    if (neighbours.has_seeds) {
        play_seeds(c);
    }

    /* Code that fails at every seed usually lacks a step, and a missing step
     * has no branch. Other tests would only set this one's workload apart. */
    if (c->runs.passing > 0 || c->runs.failing <= SEEDS_IF_ALL_FAIL) {
        play_neighbours(c, &neighbours);
    }
    free(neighbours.at);
}

void contrast_runs(struct evidence *evidence, struct runner_job job)
{
    struct conditions *chosen = &evidence->explanation.conditions;
    if (!evidence->variables || !evidence->variables->code) {
        return;
    }

    OWNED struct contrasting *c = lab_xcalloc(1, sizeof(*c));
    c->request = &evidence->request;
    c->source = (struct branch_source){&evidence->story.solution,
                                       evidence->variables->code};
    source_lines_open(&c->sources, evidence->variables);
    layers_find(&c->sources, job.test);

    if (branches_repeat(&c->stuck, c->source, job, evidence->story.hash)) {
        count_all(c);
    }
    chosen->runs = c->runs;
    for (int i = 1; i <= CONDITIONS_MAX && c->runs.passing >= PASSING_LEAST &&
                    !*interrupt_watch();
         i++) {
        add_best(c, i == CONDITIONS_MAX, chosen);
    }

    source_lines_close(&c->sources);
    number_map_free(&c->takers);
}
