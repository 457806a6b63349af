/* diagnosis.c - facts about a failure, found by repeating its run.
 * Layer: tester/debug/diagnose. See diagnosis.h. */
#include "tester/debug/diagnose/diagnosis.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/text.h"
#include "tester/debug/diagnose/bad_memory.h"
#include "tester/debug/diagnose/callers.h"
#include "tester/debug/diagnose/diagnose.h"
#include "tester/debug/variables/variables.h"
#include "tester/run/process/repeat.h"
#include "tester/run/setup/interrupt.h"
#include "tester/util/text.h"

/* Scheduling steps: a few seconds of CPU time. */
enum { STEPS_MAX = 10000000 };

/* How the first run ended. */
struct ending {
    enum verdict_kind kind;
    const char *rule;
    uint64_t hash, steps;
    sim_ns now;
    const struct code_sites *sites;
};

struct second_run {
    struct diagnosis *diagnosis;
    const struct ending *ending; /* NULL: any will do */
    struct inquiry inquiry;
    struct diagnosed found;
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
    /* A bad access will replace it, since that may have caused any step. */
    text_put(&TEXT_IN(diagnosis->findings.also_found), "%s", found->other_step);
    /* Only this process writes these. */
    diagnosis->findings.place[0] = diagnosis->findings.access_rule[0] = '\0';
    diagnosis->findings.comes_first = diagnosis->findings.is_erratic = false;
    diagnosis->moment = found->moment;
    diagnosis->stuck_since = found->stuck_since;
    diagnosis->refuser = found->refuser;
    diagnosis->parties = found->parties;
    memcpy(diagnosis->handler, found->handler, sizeof(diagnosis->handler));
    second->found = *found;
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
    struct repeated again = repeat_run(
        job, (struct repeat){
                 .runner = {.child = run_again,
                            .unexplained = !second->inquiry.with_sites,
                            .stop = interrupt_watch()},
                 .context = second,
                 .hash = second->ending ? second->ending->hash : 0,
             });

    if (!again.verdict) {
        *second->diagnosis =
            (struct diagnosis){.refuser = 0}; /* it stands alone */
    } else if (!second->ending || again.result == REPEAT_SAME) {
        take_findings(second, again.verdict);
    } else {
        /* This claims no cause, but sends the user to the race detector. */
        second->diagnosis->findings.is_erratic =
            again.result == REPEAT_DIFFERENT;
        text_put(&TEXT_IN(second->diagnosis->findings.unread),
                 "earlier mistakes, because the run %s\n",
                 again.result == REPEAT_DIFFERENT
                     ? "changed when it was repeated"
                     : "could not be repeated");
    }
    free(again.verdict);
}

/* A race, a memory error or a deadlock is explained by its places. */
static bool may_have_earlier_step(enum verdict_kind kind)
{
    return kind == VERDICT_FAIL || kind == VERDICT_TIMEOUT ||
           kind == VERDICT_CRASH || kind == VERDICT_EXIT ||
           kind == VERDICT_MISUSE || kind == VERDICT_MEMORY ||
           verdict_passed(kind);
}

/* Read the run once more by the names that the first reading has guessed. */
static void try_guess(const struct second_run *first, struct runner_job job)
{
    struct second_run again = {
        .diagnosis = lab_xcalloc(1, sizeof(struct diagnosis)),
        .ending = first->ending,
        .inquiry = first->inquiry,
    };
    again.inquiry.guess = first->found.guess;
    repeat(&again, job);
    if (again.diagnosis->findings.assumed[0] != '\0') {
        *first->diagnosis = *again.diagnosis;
    }
    free(again.diagnosis);
}

static void find_step(struct diagnosis *diagnosis, struct runner_job job,
                      const struct ending *ending, bool with_place)
{
    const struct rule *broken = verdict_passed(ending->kind)
                                    ? NULL
                                    : rule_of(ending->kind, ending->rule);
    enum symptom symptom = broken ? broken->symptom : WRONG_RESULT;
    struct second_run second = {
        .diagnosis = diagnosis,
        .ending = ending,
        .inquiry = {.broken = broken,
                    .symptom = symptom,
                    .with_sites = with_place || symptom == LEAKING,
                    .end = ending->now},
    };
    char *seen = diagnosis->findings.seen;
    job.run.callers =
        symptom == LEAKING ? callers_needed(&job.run, true) & SIM_OF_BLOCKS : 0;
    repeat(&second, job);
    if (second.found.guess[0] != '\0' && !verdict_passed(ending->kind) &&
        ending->steps <= STEPS_MAX) {
        try_guess(&second, job);
    }
    struct text text = {seen + strlen(seen),
                        seen + sizeof(diagnosis->findings.seen)};
    if (symptom == LEAKING && seen[0] != '\0' && diagnosis->place.near[0]) {
        text_put(&text, "that place is %s\n", diagnosis->place.near);
    }
}

/* The line comes first, because the last one may be a remedy for the others. */
static void add_unread(struct findings *findings, const char *line)
{
    char others[sizeof(findings->unread)];
    memcpy(others, findings->unread, sizeof(others));
    text_put(&TEXT_IN(findings->unread), "%s\n%s", line, others);
}

static bool may_have_bad_memory(const struct ending *ending)
{
    if (verdict_passed(ending->kind)) {
        return false;
    }
    /* A stray write is noticed only later; other uses name their place. */
    const struct code_sites *sites = ending->sites;
    bool is_named = strcmp(ending->rule, "use after free") == 0 && sites &&
                    sites->count > 0 && sites->at[0].role == SIM_ACTS;
    return !is_named && (ending->kind == VERDICT_HEAP ||
                         may_have_earlier_step(ending->kind));
}

static void find_bad_memory(struct diagnosis *diagnosis, struct runner_job job,
                            const struct ending *ending,
                            struct diagnosis_options options)
{
    struct findings *findings = &diagnosis->findings;

    /* Whatever has made a run stick came before its first seconds of being
     * stuck. */
    sim_ns enough = diagnosis->stuck_since + STUCK_S * SIM_SECOND;
    if (diagnosis->stuck_since > 0 && enough < ending->now / 2) {
        job.run.settings.time_limit_s = (int)(enough / SIM_SECOND) + 1;
    }

    struct bad_memory found =
        bad_memory_find(&TEXT_IN(findings->also_found), job);
    findings->is_erratic |= found.is_erratic;
    diagnosis->fenced = found;
    /* An access with its line says more than that the run is erratic. */
    if (!found.has_access && options.solution &&
        recordable_instrument(options.solution, options.is_patient, &job)) {
        found = bad_memory_watch(&TEXT_IN(findings->also_found), job,
                                 ending->hash, ending->rule);
    }
    diagnosis->bad_access = found.site;
    text_put(&TEXT_IN(findings->access_rule), "%s", found.rule);
    findings->access_at = found.at;
    findings->comes_first =
        found.has_access && found.at < ending->now &&
        (ending->kind == VERDICT_HEAP || ending->kind == VERDICT_CRASH);
}

static void diagnose(struct diagnosis *diagnosis, struct runner_job job,
                     const struct ending *ending,
                     struct diagnosis_options options)
{
    struct findings *findings = &diagnosis->findings;
    bool is_short = ending->steps <= STEPS_MAX;
    bool only_steps = options.scope == DIAGNOSE_STEPS;
    if (rule_is(rule_of(ending->kind, ending->rule), JUDGED) || job.run.real ||
        (only_steps && !is_short)) {
        return;
    }
    /* Unlike other livelocks, a storm is ended soon, and has a cause to find.
     */
    bool has_step =
        may_have_earlier_step(ending->kind) ||
        rule_of(ending->kind, ending->rule)->symptom == TOO_MANY_MESSAGES;
    /* A grade has a budget, and the runs with fences are many. */
    if (has_step && (is_short || !options.is_graded)) {
        find_step(diagnosis, job, ending, options.with_place);
    } else if (has_step) {
        add_unread(findings, "earlier mistakes, because a grade does not "
                             "repeat such a long run");
    }
    /* The race detector has seen each access itself. */
    if (only_steps || job.run.settings.race || !may_have_bad_memory(ending)) {
        return;
    }
    if (!is_short) {
        add_unread(findings, "memory accesses, because the run is too long");
    } else if (options.scope == DIAGNOSE_KNOWN_CAUSE) {
        add_unread(findings,
                   "memory accesses, because earlier tests failed in the same "
                   "way; replay this run to check them");
    } else {
        find_bad_memory(diagnosis, job, ending, options);
    }
}

static struct ending ending_of(struct diagnosis_options options)
{
    const struct verdict *verdict = options.verdict;
    const struct outcome *outcome = options.outcome;
    if (verdict) {
        return (struct ending){verdict->kind,     verdict->rule,
                               verdict->run.hash, verdict->run.steps,
                               verdict->run.now,  &verdict->sites};
    }
    const struct failure *failure = outcome->failure;
    return (struct ending){
        outcome->kind, failure ? failure->rule : "",
        outcome->hash, outcome->steps,
        outcome->now,  failure ? &failure->facts->sites : NULL};
}

struct diagnosis diagnosis_of(struct runner_job job,
                              struct diagnosis_options options)
{
    struct diagnosis diagnosis = {.refuser = 0};
    struct failure *failure = options.outcome ? options.outcome->failure : NULL;
    LAB_ASSERT(!options.verdict || !options.outcome);
    job.run.settings.branch =
        failure ? failure->branch : job.run.settings.branch;
    if (options.scope == DIAGNOSE_NOTHING) {
        add_unread(
            &diagnosis.findings,
            "earlier mistakes and memory accesses, because of --no-diagnosis");
    } else if (options.verdict || options.outcome) {
        const struct ending ending = ending_of(options);
        diagnose(&diagnosis, job, &ending, options);
    } else {
        struct second_run second = {.diagnosis = &diagnosis,
                                    .inquiry = {.symptom = WRONG_RESULT}};
        repeat(&second, job);
    }
    if (failure) {
        free(failure->findings);
        failure->findings = lab_xmalloc(sizeof(*failure->findings));
        *failure->findings = diagnosis.findings;
    }
    return diagnosis;
}
