/* diagnosis.c - facts about a failure, found by repeating its run.
 * Layer: tester/debug/diagnose. See diagnosis.h. */
#include "tester/debug/diagnose/diagnosis.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/text.h"
#include "tester/debug/diagnose/bad_memory.h"
#include "tester/debug/diagnose/callers.h"
#include "tester/debug/diagnose/diagnose.h"
#include "tester/run/setup/interrupt.h"

/* Scheduling steps: a few seconds of CPU time. */
enum { STEPS_MAX = 10000000 };

/* How the first run ended. */
struct ending {
    enum verdict_kind kind;
    const char *rule;
    uint64_t hash, steps;
    sim_ns now;
    int server;
    const struct code_sites *sites;
};

struct second_run {
    struct diagnosis *diagnosis;
    const struct ending *ending; /* NULL: any will do */
    struct inquiry inquiry;
    char last_seen[sizeof(((struct diagnosed *)0)->last_seen)];
};

static void run_again(const struct runner_job *job, struct verdict *verdict,
                      void *context)
{
    const struct second_run *second = context;
    close(RUNNER_VERDICT_FD);
    diagnose_run(job->test, &job->run, second->inquiry, verdict);
}

static void take_findings(struct second_run *second,
                          const struct verdict *verdict)
{
    const struct diagnosed *found = &verdict->diagnosed;
    struct diagnosis *diagnosis = second->diagnosis;
    diagnosis->findings = found->findings;
    /* Only this process writes these. */
    diagnosis->findings.place[0] = diagnosis->findings.also_found[0] = '\0';
    diagnosis->findings.comes_first = diagnosis->findings.is_erratic = false;
    diagnosis->at = found->at;
    diagnosis->moment = found->moment;
    memcpy(diagnosis->handler, found->handler, sizeof(diagnosis->handler));
    memcpy(second->last_seen, found->last_seen, sizeof(second->last_seen));
    memcpy(diagnosis->occasion, found->occasion, sizeof(diagnosis->occasion));
    memcpy(diagnosis->hints, found->hints, sizeof(diagnosis->hints));
    memcpy(diagnosis->script, found->script, sizeof(diagnosis->script));
    if (found->is_complete && second->inquiry.with_sites &&
        verdict->sites.count > 0) {
        diagnosis->place = verdict->sites.at[0];
        memcpy(diagnosis->findings.place, diagnosis->place.near,
               sizeof(diagnosis->findings.place));
    }
}

static void repeat(struct second_run *second, struct runner_job job)
{
    const struct runner_options options = {
        .child = run_again,
        .copies = lab_test_copies(job.test),
        .unexplained = !second->inquiry.with_sites,
        .stop = interrupt_watch(),
    };
    job.run.tape_fd = job.run.trace_fd = 0;
    job.run.explore = job.run.situations = false;
    struct verdict *verdict = runner_run_one(options, &job, second);
    if (!verdict) {
        *second->diagnosis = (struct diagnosis){.at = 0}; /* it stands alone */
    } else if (!second->ending || (verdict->kind == second->ending->kind &&
                                   verdict->run.hash == second->ending->hash)) {
        take_findings(second, verdict);
    } else {
        struct findings *findings = &second->diagnosis->findings;
        findings->is_erratic = verdict->kind != VERDICT_NOT_JUDGED &&
                               verdict->kind != VERDICT_MEMORY &&
                               verdict->kind != VERDICT_INTERNAL;
        snprintf(findings->unread, sizeof(findings->unread),
                 "the steps of this run, because %s\n",
                 findings->is_erratic
                     ? "it changed when it was repeated; does the code read "
                       "memory that it does not own, or has not initialized?"
                     : "it could not be repeated");
    }
    free(verdict);
}

/* A race, a memory error or a deadlock is explained by its places. */
static bool may_have_earlier_step(enum verdict_kind kind)
{
    return kind == VERDICT_FAIL || kind == VERDICT_TIMEOUT ||
           kind == VERDICT_CRASH || kind == VERDICT_EXIT ||
           kind == VERDICT_MISUSE || kind == VERDICT_MEMORY ||
           verdict_passed(kind);
}

static void find_step(struct diagnosis *diagnosis, struct runner_job job,
                      const struct ending *ending, bool with_place)
{
    enum symptom symptom = rule_of(ending->kind, ending->rule)->symptom;
    struct second_run second = {
        .diagnosis = diagnosis,
        .ending = ending,
        .inquiry = {.symptom =
                        verdict_passed(ending->kind) ? WRONG_RESULT : symptom,
                    .with_sites = with_place || symptom == LEAKING,
                    .crashed =
                        ending->kind == VERDICT_CRASH ? ending->server : -1,
                    .end = ending->now},
    };
    char *seen = diagnosis->findings.seen;
    job.run.callers =
        symptom == LEAKING ? callers_needed(&job.run, true) & SIM_OF_BLOCKS : 0;
    repeat(&second, job);
    struct text text = {seen + strlen(seen),
                        seen + sizeof(diagnosis->findings.seen)};
    if (second.last_seen[0] != '\0') {
        text_put(&text, "%s\n", second.last_seen);
    }
    if (symptom == LEAKING && seen[0] != '\0' && diagnosis->place.near[0]) {
        text_put(&text, "that place is %s\n", diagnosis->place.near);
    }
}

static void diagnose(struct diagnosis *diagnosis, struct runner_job job,
                     const struct ending *ending, bool with_place)
{
    struct findings *findings = &diagnosis->findings;
    const struct code_sites *sites = ending->sites;
    const struct rule *rule = rule_of(ending->kind, ending->rule);
    bool is_short = ending->steps <= STEPS_MAX;
    *diagnosis = (struct diagnosis){.at = 0};
    if (rule_is(rule, JUDGED) || job.run.real) {
        return;
    }
    /* A grade has a budget, and the runs with fences are many. */
    if (may_have_earlier_step(ending->kind) && (is_short || !job.run.graded)) {
        find_step(diagnosis, job, ending, with_place);
    } else if (may_have_earlier_step(ending->kind)) {
        strcpy(findings->unread, "the steps of this run, because a grade does "
                                 "not repeat such a long one\n");
    }
    /* A stray write is noticed only later; other uses name their place. */
    bool is_named = strcmp(ending->rule, "use after free") == 0 &&
                    sites->count > 0 && sites->at[0].role == SIM_ACTS;
    if (is_short && !is_named && !verdict_passed(ending->kind) &&
        (ending->kind == VERDICT_HEAP || may_have_earlier_step(ending->kind))) {
        struct bad_memory found = bad_memory_find(
            &(struct text){findings->also_found,
                           findings->also_found + sizeof(findings->also_found)},
            job);
        findings->is_erratic |= found.is_erratic;
        findings->comes_first =
            found.has_access && found.at < ending->now &&
            (ending->kind == VERDICT_HEAP || ending->kind == VERDICT_CRASH);
    }
}

void diagnosis_make(struct diagnosis *diagnosis, struct runner_job job,
                    const struct verdict *verdict, bool with_place)
{
    const struct ending ending = {verdict->kind,     verdict->rule,
                                  verdict->run.hash, verdict->run.steps,
                                  verdict->run.now,  verdict->run.server,
                                  &verdict->sites};
    diagnose(diagnosis, job, &ending, with_place);
}

void diagnosis_add(struct outcome *outcome, struct runner_job job,
                   bool with_place)
{
    static struct diagnosis diagnosis;
    callers_add(outcome, job);
    struct failure *failure = outcome->failure;
    const struct ending ending = {
        outcome->kind, failure->rule,   outcome->hash,         outcome->steps,
        outcome->now,  failure->server, &failure->facts->sites};
    job.run.branch = failure->branch;
    diagnose(&diagnosis, job, &ending, with_place);
    free(failure->findings);
    failure->findings = lab_xmalloc(sizeof(*failure->findings));
    *failure->findings = diagnosis.findings;
}

void diagnosis_of_pass(struct diagnosis *diagnosis, struct runner_job job,
                       const struct outcome *outcome)
{
    static const struct code_sites none;
    const struct ending ending = {outcome->kind,  "",           outcome->hash,
                                  outcome->steps, outcome->now, -1,
                                  &none};
    diagnose(diagnosis, job, &ending, true);
}

void diagnosis_of_step(struct diagnosis *diagnosis, struct runner_job job,
                       const struct verdict *verdict)
{
    const struct ending ending = {verdict->kind,     verdict->rule,
                                  verdict->run.hash, verdict->run.steps,
                                  verdict->run.now,  verdict->run.server,
                                  &verdict->sites};
    *diagnosis = (struct diagnosis){.at = 0};
    if (may_have_earlier_step(ending.kind) && ending.steps <= STEPS_MAX) {
        find_step(diagnosis, job, &ending, true);
    }
}

void diagnosis_glance(struct diagnosis *diagnosis, struct runner_job job)
{
    struct second_run second = {
        .diagnosis = diagnosis,
        .inquiry = {.symptom = WRONG_RESULT, .crashed = -1}};
    *diagnosis = (struct diagnosis){.at = 0};
    repeat(&second, job);
}
