/* diagnosis.c - the cause of a failure, found by repeating its run.
 * Layer: tester/debug/diagnose. See diagnosis.h. */
#include "tester/debug/diagnose/diagnosis.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/text.h"
#include "sim/plugin.h"
#include "tester/debug/diagnose/bad_memory.h"
#include "tester/debug/diagnose/diagnose.h"
#include "tester/run/process/caged_symbolizer.h"
#include "tester/run/process/explain.h"
#include "tester/run/setup/interrupt.h"

/* Scheduling steps: a few seconds of CPU time. */
enum { STEPS_MAX = 10000000 };

struct second_run {
    struct diagnosis *diagnosis;
    enum verdict_kind kind;
    uint64_t hash;
    struct inquiry inquiry;
    char last_seen[640]; /* by the server that crashed */
};

static void run_again(const struct runner_job *job, struct verdict *verdict,
                      void *context)
{
    const struct second_run *second = context;
    close(RUNNER_VERDICT_FD);
    diagnose_run(job->test, &job->run, second->inquiry, verdict);
}

static bool has_ended(const struct runner_job *job,
                      const struct verdict *verdict, void *context)
{
    struct second_run *second = context;
    const struct diagnosed *found = &verdict->diagnosed;
    struct diagnosis *diagnosis = second->diagnosis;
    (void)job;
    if (verdict->kind != second->kind || verdict->run.hash != second->hash) {
        return true;
    }
    memcpy(second->last_seen, found->last_seen, sizeof(second->last_seen));
    memcpy(diagnosis->cause, found->cause, sizeof(diagnosis->cause));
    diagnosis->is_lapse = found->is_lapse;
    if (found->is_complete) {
        memcpy(diagnosis->script, found->script, sizeof(diagnosis->script));
        diagnosis->at = found->at;
    }
    if (found->is_complete && second->inquiry.with_sites &&
        verdict->sites.count > 0) {
        diagnosis->place = verdict->sites.at[0];
    }
    return true;
}

static struct variables variables_of(const struct sim_plugin *raft)
{
    size_t bytes;
    const void *file = sim_plugin_file(raft, &bytes);
    struct caged_symbolizer *symbolizer = caged_symbolizer_new(file, bytes);
    struct variables variables = caged_symbolizer_variables(symbolizer);
    caged_symbolizer_free(symbolizer);
    return variables;
}

static void repeat(struct second_run *second, struct runner_job job)
{
    struct diagnosis *diagnosis = second->diagnosis;
    const struct runner_options options = {
        .parallel = 1,
        .child = run_again,
        .copies = lab_test_copies(job.test),
        .unexplained = !second->inquiry.with_sites,
        .stop = interrupt_watch(),
    };
    *diagnosis = (struct diagnosis){.at = 0};
    job.run.tape_fd = job.run.trace_fd = 0;
    job.run.explore = job.run.situations = false;
    if (job.run.real) {
        return;
    }
    second->inquiry.variables = variables_of(job.run.impl);
    if (runner_run(&options, &job, 1, has_ended, second) != LAB_OK) {
        *diagnosis = (struct diagnosis){.at = 0}; /* the failure stands alone */
    }
}

/* A race, a memory error or a deadlock is its own cause. */
static bool may_have_earlier_cause(enum verdict_kind kind)
{
    return kind == VERDICT_FAIL || kind == VERDICT_TIMEOUT ||
           kind == VERDICT_CRASH || kind == VERDICT_EXIT ||
           kind == VERDICT_MISUSE || kind == VERDICT_MEMORY;
}

/* Such an access is named first, unless it followed a step against Figure 2:
 * then it is more likely an effect. It replaces what never happens, and what
 * another server saw before its crash. */
static void add_bad_memory(struct diagnosis *diagnosis, struct runner_job job,
                           int crashed, bool wants_access)
{
    static struct bad_memory found;
    bool has_lapse = diagnosis->is_lapse;
    char effect[sizeof(diagnosis->cause)];
    if (!bad_memory_find(&found, job,
                         has_lapse ? diagnosis->at : SIM_FOREVER) ||
        (found.is_access && !wants_access)) {
        return;
    }
    struct text text = {diagnosis->cause,
                        diagnosis->cause + sizeof(diagnosis->cause)};
    bool is_kept = diagnosis->cause[0] != '\0' &&
                   (has_lapse || !found.is_access || found.server == crashed);
    memcpy(effect, diagnosis->cause, sizeof(effect));
    if (has_lapse && !found.is_access) {
        text_put(&text, "%s; also, %s", effect, found.clause);
    } else {
        text_put(&text, "%s%s%s", found.clause, is_kept ? "; " : "",
                 is_kept ? effect : "");
    }
    if (found.is_access) {
        diagnosis->at = found.at;
        diagnosis->place = found.place;
    }
}

void diagnosis_make(struct diagnosis *diagnosis, struct runner_job job,
                    enum verdict_kind kind, const char *rule, uint64_t hash,
                    bool with_place)
{
    struct second_run second = {diagnosis,
                                kind,
                                hash,
                                {.symptom = rule_of(kind, rule)->symptom,
                                 .with_sites = with_place,
                                 .crashed = -1},
                                ""};
    repeat(&second, job);
    if (may_have_earlier_cause(kind)) {
        add_bad_memory(diagnosis, job, -1, true);
    }
}

/* The room after what the cause says so far. */
static struct text rest_of(struct diagnosis *diagnosis)
{
    char *cause = diagnosis->cause;
    return (struct text){cause + strlen(cause),
                         cause + sizeof(diagnosis->cause)};
}

static void add_site(struct diagnosis *diagnosis, const struct code_site *site)
{
    struct text text = rest_of(diagnosis);
    if (site && site->near[0] != '\0') {
        bool is_of_block =
            site->role == SIM_ALLOCATED || site->role == SIM_FREED;
        text_put(&text, "%s%s%s in %s", diagnosis->cause[0] != '\0' ? "; " : "",
                 is_of_block ? "the block was " : "", site->deed, site->near);
    }
}

/* These failures name an operation and a thread. Add the function, which may
 * be far from the one in which the thread began. */
static void add_places(struct diagnosis *diagnosis, enum verdict_kind kind,
                       const struct failure *failure)
{
    const struct code_sites *sites = &failure->facts->sites;
    const char *end = sites->end.near;
    if ((kind == VERDICT_DEADLOCK || kind == VERDICT_HEAP) &&
        sites->count > 0) {
        /* A block that is too small shows only where it is used. */
        const struct code_site *origin = site_of_block(sites);
        add_site(diagnosis, &sites->at[0]);
        add_site(diagnosis, origin != &sites->at[0] ? origin : NULL);
        if (sites->count > 1 &&
            strcmp(failure->rule, "mutex locked twice") == 0) {
            add_site(diagnosis, &sites->at[1]);
        }
    } else if (kind == VERDICT_LIVELOCK && end[0] != '\0') {
        snprintf(diagnosis->cause, sizeof(diagnosis->cause),
                 "the loop is at %s", end);
    } else if (kind == VERDICT_MISUSE && diagnosis->cause[0] == '\0' &&
               end[0] != '\0') {
        snprintf(diagnosis->cause, sizeof(diagnosis->cause), "the call in %s",
                 end);
    }
}

/* Name the function, its caller, and what led there. */
static void add_crash(struct second_run *second, const struct failure *failure)
{
    const char *end = failure->facts->sites.end.near;
    struct text text = rest_of(second->diagnosis);
    if (second->last_seen[0] != '\0') {
        text_put(&text, "%sserver %d crashed%s%s; %s",
                 second->diagnosis->cause[0] != '\0' ? "; then " : "",
                 failure->server, end[0] ? " in " : "", end, second->last_seen);
    }
}

/* A wrong index often shows as a memory error, so say what the server was
 * working on. */
static void add_circumstances(struct diagnosis *diagnosis,
                              const struct outcome *outcome,
                              struct runner_job job)
{
    static struct diagnosis unused;
    int server = outcome->failure->server;
    struct second_run second = {&unused,
                                outcome->kind,
                                outcome->hash,
                                {.symptom = BAD_MEMORY, .crashed = server},
                                ""};
    char *cause = diagnosis->cause;
    struct text text = rest_of(diagnosis);
    repeat(&second, job);
    if (cause[0] != '\0' && second.last_seen[0] != '\0') {
        text_put(&text, "; on server %d, %s", server, second.last_seen);
    }
}

static void find_earlier_cause(struct diagnosis *diagnosis,
                               const struct outcome *outcome,
                               struct runner_job job)
{
    const struct failure *failure = outcome->failure;
    struct second_run second = {
        .diagnosis = diagnosis,
        .kind = outcome->kind,
        .hash = outcome->hash,
        .inquiry = {.symptom = failure->broken->symptom,
                    .with_sites = failure->broken->symptom == LEAKING,
                    .crashed =
                        outcome->kind == VERDICT_CRASH ? failure->server : -1},
    };
    repeat(&second, job);
    add_crash(&second, failure);
    if (second.inquiry.symptom == LEAKING && diagnosis->place.near[0]) {
        struct text text = rest_of(diagnosis);
        text_put(&text, ", in %s", diagnosis->place.near);
    }
}

void diagnosis_add(struct outcome *outcome, struct runner_job job)
{
    static struct diagnosis diagnosis;
    struct failure *failure = outcome->failure;
    if (rule_is(failure->broken, JUDGED)) {
        return;
    }
    job.run.branch = failure->branch;
    diagnosis = (struct diagnosis){.at = 0};
    if (may_have_earlier_cause(outcome->kind) && outcome->steps <= STEPS_MAX) {
        find_earlier_cause(&diagnosis, outcome, job);
    }
    if ((outcome->kind == VERDICT_HEAP ||
         may_have_earlier_cause(outcome->kind)) &&
        outcome->steps <= STEPS_MAX) {
        /* A stray write is noticed only later; other uses name their place. */
        bool is_named = strcmp(failure->rule, "use after free") == 0 &&
                        failure->facts->sites.count > 0 &&
                        failure->facts->sites.at[0].role == SIM_ACTS;
        add_bad_memory(&diagnosis, job,
                       outcome->kind == VERDICT_CRASH ? failure->server : -1,
                       !is_named);
    }
    /* An access has been named with its places. */
    if (outcome->kind != VERDICT_HEAP || diagnosis.at == 0) {
        add_places(&diagnosis, outcome->kind, failure);
    }
    if (outcome->kind == VERDICT_HEAP && failure->server >= 0 &&
        outcome->steps <= STEPS_MAX) {
        add_circumstances(&diagnosis, outcome, job);
    }
    if (diagnosis.cause[0] == '\0') {
        return;
    }
    int first = (int)strcspn(failure->what, "\n");
    size_t size = strlen(failure->what) + strlen(diagnosis.cause) + 16;
    char *what = lab_xmalloc(size);
    snprintf(what, size, "%.*s; cause: %s%s", first, failure->what,
             diagnosis.cause, failure->what + first);
    free(failure->what);
    failure->what = what;
    failure->diagnosed = true;
}
