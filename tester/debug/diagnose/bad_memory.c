/* bad_memory.c - repeats a run with fences.
 * Layer: tester/debug/diagnose. See bad_memory.h. */
#include "tester/debug/diagnose/bad_memory.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/text.h"
#include "sim/heap/fence.h"
#include "tester/run/process/explain.h"
#include "tester/run/setup/interrupt.h"
#include "tester/util/clean_text.h"

struct fenced_run {
    enum sim_fence side;
    uint8_t fill;
    sim_ns until;
    struct bad_memory *found;
    /* How it ended: */
    bool is_repeatable;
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

static void describe(struct bad_memory *access, const struct verdict *verdict)
{
    struct text text = {access->clause,
                        access->clause + sizeof(access->clause)};
    const struct code_site *here = &verdict->sites.at[0];
    const struct code_site *origin = site_of_block(&verdict->sites);
    access->is_access = true;
    access->at = verdict->run.now;
    access->server = verdict->run.server;
    text_put(&text, "at %.3f s %s", (double)access->at / 1e9, verdict->what);
    if (verdict->sites.count > 0 && here->role == SIM_ACTS && here->near[0]) {
        access->place = *here;
        text_put(&text, ", in %s", here->near);
    }
    if (origin) {
        text_put(&text, "; the block was %s in %s", origin->deed, origin->near);
    }
    clean_line(access->clause, sizeof(access->clause));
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

static bool has_ended(const struct runner_job *job,
                      const struct verdict *verdict, void *context)
{
    struct fenced_run *fenced = context;
    bool at_fence = strcmp(verdict->rule, SIM_FENCE_RULE) == 0;
    (void)job;
    if (verdict->kind == VERDICT_HEAP && at_fence &&
        verdict->run.now <= fenced->until) {
        describe(fenced->found, with_lines(verdict));
    }
    fenced->hash = verdict->run.hash;
    fenced->is_repeatable = !at_fence && verdict->kind != VERDICT_NOT_JUDGED &&
                            verdict->kind != VERDICT_INTERNAL &&
                            (verdict->kind != VERDICT_MEMORY ||
                             strcmp(verdict->rule, SIM_FENCES_USED_UP) == 0);
    if (verdict->kind == VERDICT_CRASH) {
        fenced->crash = with_lines(verdict)->sites.end;
    }
    return true;
}

/* The runs differ only in their addresses and in what fresh memory holds. */
static void compare(struct bad_memory *found, const struct fenced_run runs[2])
{
    struct text text = {found->clause, found->clause + sizeof(found->clause)};
    if (!runs[0].is_repeatable || !runs[1].is_repeatable ||
        runs[0].hash == runs[1].hash) {
        return;
    }
    text_put(&text,
             "the code uses memory that it has not initialized, such as a "
             "block from malloc() or a local variable: with other bytes there, "
             "the run %s%s",
             runs[1].crash.near[0] != '\0' ? "crashes in "
                                           : "takes another course",
             runs[1].crash.near);
}

bool bad_memory_find(struct bad_memory *found, struct runner_job job,
                     sim_ns until)
{
    struct fenced_run runs[] = {
        {.side = SIM_FENCED_AFTER, .fill = 0, .until = until, .found = found},
        {.side = SIM_FENCED_BEFORE,
         .fill = 0xa5,
         .until = until,
         .found = found},
    };
    const struct runner_options options = {
        .parallel = 1,
        .child = run_fenced,
        .copies = lab_test_copies(job.test),
        .unexplained = true,
        .stop = interrupt_watch(),
    };
    *found = (struct bad_memory){.is_access = false};
    /* The race detector has seen each access itself. */
    if (job.run.real || job.run.race || until == 0 || !sim_can_fence()) {
        return false;
    }
    if (until != SIM_FOREVER) {
        job.run.time_limit_s = (int)(until / SIM_SECOND) + 1;
    }
    job.run.tape_fd = job.run.trace_fd = 0;
    job.run.explore = job.run.situations = false;
    for (size_t i = 0; i < 2 && !found->is_access; i++) {
        job.run.fill = runs[i].fill;
        if (runner_run(&options, &job, 1, has_ended, &runs[i]) != LAB_OK) {
            return false;
        }
    }
    if (!found->is_access) {
        compare(found, runs);
    }
    return found->clause[0] != '\0';
}
