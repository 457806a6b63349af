/* bad_memory.c - repeats a run with fences, or under the race detector.
 * Layer: tester/debug/diagnose. See bad_memory.h. */
#include "tester/debug/diagnose/bad_memory.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/owned.h"
#include "base/text.h"
#include "sim/detector.h"
#include "sim/heap/fence.h"
#include "tester/run/process/explain.h"
#include "tester/run/process/repeat.h"
#include "tester/run/setup/interrupt.h"

enum { JUNK = 0xa5 }; /* for fresh memory, whose new pages hold zeros */

struct fenced_run {
    enum sim_fence side;
    uint8_t fill;
    struct text *text;
    /* How it ended: */
    struct bad_memory found;
    uint64_t hash;
    struct code_site crash; /* empty if it did not crash */
};

static void run_fenced(const struct runner_job *job, struct verdict *verdict,
                       void *context)
{
    const struct fenced_run *fenced = context;
    close(RUNNER_VERDICT_FD);
    sim_fence_heaps(fenced->side);
    lab_test_run(job->test, &job->run, verdict);
}

/* Most fenced runs need no source lines, and finding them costs more than the
 * run. The result is valid until the next call. */
static const struct verdict *with_lines(const struct verdict *verdict)
{
    static struct verdict explained;
    struct explainer *explainer = explainer_new();
    explained = *verdict;
    explain(explainer, &explained);
    explainer_free(explainer);
    return &explained;
}

/* A fence stands in for two rules. */
static const char *rule_of_access(const struct verdict *ended)
{
    if (strcmp(ended->rule, SIM_FENCE_RULE) != 0) {
        return ended->rule;
    }

    for (uint32_t i = 0; i < ended->run.site_count; i++) {
        if (ended->run.sites[i].role == SIM_FREED) {
            return "use after free";
        }
    }
    return "out of bounds";
}

/* Describe the bad access that has ended a run. */
static struct bad_memory describe(struct text *text,
                                  const struct verdict *ended)
{
    const struct verdict *verdict = with_lines(ended);
    const struct code_site *origin = site_of_block(&verdict->sites);
    struct bad_memory found = {.has_access = true,
                               .at = verdict->run.now,
                               .hash = verdict->run.hash,
                               .steps = verdict->run.steps};
    snprintf(found.rule, sizeof(found.rule), "%s", rule_of_access(ended));
    if (verdict->sites.count > 0) {
        found.site = verdict->sites.at[0];
    }
    text_put(text, "at %.3f s %.*s", (double)found.at / 1e9,
             (int)strcspn(verdict->what, "\n"), verdict->what);
    if (found.site.role == SIM_ACTS && found.site.near[0]) {
        text_put(text, ", in %s", found.site.near);
    }
    if (origin) {
        text_put(text, "; the block was %s in %s", origin->deed, origin->near);
    }
    return found;
}

/* Compare a run with fences to the one with this hash. A run that touches a
 * fence ends early, so it cannot be compared. */
static enum repeat_result run(struct fenced_run *fenced, struct runner_job job,
                              uint64_t hash)
{
    job.run.fill = fenced->fill;
    struct repeated again =
        repeat_run(job, (struct repeat){
                            .runner = {.child = run_fenced,
                                       .unexplained = true,
                                       .stop = interrupt_watch()},
                            .context = fenced,
                            .hash = hash,
                        });
    const struct verdict *verdict = again.verdict;
    if (!verdict) {
        return REPEAT_NOT_RUN;
    }

    fenced->hash = verdict->run.hash;
    if (verdict->kind == VERDICT_HEAP &&
        strcmp(verdict->rule, SIM_FENCE_RULE) == 0) {
        fenced->found = describe(fenced->text, verdict);
        fenced->found.side = fenced->side;
        fenced->found.fill = fenced->fill;
        again.result = REPEAT_NOT_RUN;
    } else if (verdict->kind == VERDICT_CRASH) {
        fenced->crash = with_lines(verdict)->sites.end;
    }

    free(again.verdict);
    return again.result;
}

/* The run `base` has changed with other addresses and other bytes in fresh
 * memory. Find out which of the two it depends on. */
static struct bad_memory find_dependence(const struct fenced_run *base,
                                         struct runner_job job)
{
    struct fenced_run control = {.side = base->side, .text = base->text};
    struct fenced_run filled = control;
    filled.fill = JUNK;

    if (run(&control, job, base->hash) != REPEAT_SAME) {
        return control.found;
    }

    switch (run(&filled, job, base->hash)) {
    case REPEAT_NOT_RUN:
        return filled.found;
    case REPEAT_SAME:
        text_put(
            base->text,
            "the run changes when memory is at different addresses, so the "
            "code uses an address as a number, or follows a stray pointer");
        break;
    case REPEAT_DIFFERENT:
        text_put(base->text,
                 "the code uses memory that it has not initialized, such as a "
                 "block from malloc() or a local variable: with other bytes "
                 "there, the run %s%s",
                 filled.crash.near[0] != '\0' ? "crashes in "
                                              : "behaves differently",
                 filled.crash.near);
        break;
    }
    return (struct bad_memory){.is_erratic = true};
}

struct bad_memory bad_memory_find(struct text *text, struct runner_job job)
{
    struct fenced_run after = {.side = SIM_FENCED_AFTER, .text = text};
    struct fenced_run before = {
        .side = SIM_FENCED_BEFORE, .fill = JUNK, .text = text};
    if (!sim_can_fence()) {
        return (struct bad_memory){.at = 0};
    }

    /* The fences may be used up before the failure, so later runs are compared
     * with this one, not with the run that has failed. */
    bool has_base = run(&after, job, 0) != REPEAT_NOT_RUN;
    if (after.found.has_access) {
        return after.found;
    }

    bool differs = run(&before, job, after.hash) == REPEAT_DIFFERENT;
    return has_base && differs ? find_dependence(&after, job) : before.found;
}

static void run_watched(const struct runner_job *job, struct verdict *verdict,
                        void *)
{
    close(RUNNER_VERDICT_FD);
    race_check_only_memory();
    lab_test_run(job->test, &job->run, verdict);
}

struct bad_memory bad_memory_watch(struct text *text, struct runner_job job,
                                   uint64_t first_hash, const char *first_rule)
{
    const struct repeat how = {
        .runner = {.child = run_watched,
                   .unexplained = true,
                   .stop = interrupt_watch()},
        .hash = first_hash,
    };
    struct bad_memory found = {.at = 0};
    job.run.settings.race = true;
    struct repeated again = repeat_run(job, how);
    OWNED struct verdict *verdict = again.verdict;

    /* With the same hash and rule, it is the error that the first run has
     * reported. */
    if (verdict && verdict->kind == VERDICT_HEAP &&
        (again.result != REPEAT_SAME ||
         strcmp(verdict->rule, first_rule) != 0) &&
        verdict->run.site_count > 0 && verdict->run.sites[0].role == SIM_ACTS) {
        found = describe(text, verdict);
    }
    return found;
}
