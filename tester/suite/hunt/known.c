/* known.c - compares the runs of a hunt with the findings of earlier ones.
 * Layer: tester/suite/hunt. See hunt.h.
 *
 * An unchanged library must pass against the file that its last hunt wrote, so
 * every failure that this hunt sees gets a row in the baseline. */
#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/cluster/scenario/scenario_test.h"
#include "tester/debug/shrink/shrink.h"
#include "tester/labs/registry.h"
#include "tester/suite/hunt/hunt.h"
#include "tester/util/text.h"

/* The name of a test in the baseline. */
static const char *name_of(const struct hunted *hunted)
{
    return hunted->kind == HUNTED_KNOWN   ? BY_SCENARIO
           : hunted->kind == HUNTED_FOUND ? BY_SEARCH
                                          : hunted->test->name;
}

static bool is_test_of(const struct hunted *hunted, size_t finding,
                       const struct known_failure *failure)
{
    return strcmp(failure->test, name_of(hunted)) == 0 &&
           (hunted->kind != HUNTED_KNOWN || hunted->known == finding);
}

/* The test that can repeat a failure; NULL for a search or an unknown name. */
static const struct hunted *test_of(const struct hunt *hunt, size_t finding,
                                    const struct known_failure *failure)
{
    for (size_t i = 0; i < hunt->test_count; i++) {
        const struct hunted *hunted = &hunt->tests[i];
        if (hunted->kind != HUNTED_FOUND &&
            is_test_of(hunted, finding, failure)) {
            return hunted;
        }
    }
    return NULL;
}

/* NULL: the finding's scenario is not expected to fail. */
static struct known_failure *scenario_failure(struct known_finding *finding)
{
    for (size_t i = 0; i < finding->count; i++) {
        if (strcmp(finding->failures[i].test, BY_SCENARIO) == 0) {
            return &finding->failures[i];
        }
    }
    return NULL;
}

/* ---- Matching -----------------------------------------------------------*/

static char *ending_of(const struct verdict *verdict)
{
    const struct rule *rule = rule_of(verdict->kind, verdict->rule);
    return verdict->kind == VERDICT_PASS ? text_of("passes")
           : verdict->kind == VERDICT_NOT_APPLICABLE
               ? text_of("is not applicable")
               : text_of("ends otherwise, with \"%s\" (%s),", rule->name,
                         rule->code);
}

/* Mark the failures of this test. True: one has this signature, which is NULL
 * if the run is no finding. */
static bool see_own(struct hunt *hunt, const struct hunted *hunted,
                    uint64_t seed, const struct verdict *verdict,
                    const struct signature *signature)
{
    bool found = false;
    for (size_t i = 0; i < hunt->baseline.count; i++) {
        struct known_finding *finding = &hunt->baseline.findings[i];
        for (size_t k = 0; k < finding->count; k++) {
            struct known_failure *failure = &finding->failures[k];
            if (!is_test_of(hunted, i, failure)) {
                continue;
            }
            if (signature && signature_covers(&failure->signature, signature)) {
                if (!failure->is_seen || seed < failure->seen_seed) {
                    failure->seen_seed = seed;
                }
                found = failure->is_seen = true;
            } else if (seed == failure->seed && !failure->instead) {
                failure->instead = ending_of(verdict);
            }
        }
    }
    return found;
}

static struct known_finding *finding_with(const struct baseline *baseline,
                                          const struct signature *signature)
{
    LAB_ASSERT(baseline->findings || baseline->count == 0);
    for (size_t i = 0; i < baseline->count; i++) {
        if (failure_find(&baseline->findings[i], signature, NULL)) {
            return &baseline->findings[i];
        }
    }
    return NULL;
}

bool known_see(struct hunt *hunt, const struct hunted *hunted, uint64_t seed,
               const struct verdict *verdict)
{
    if (!is_finding(hunt, hunted->test, verdict)) {
        return see_own(hunt, hunted, seed, verdict, NULL);
    }
    struct signature signature = signature_of(verdict);
    struct known_finding *other = finding_with(&hunt->baseline, &signature);
    if (other && signature.reason[0] != '\0') {
        other->is_vague |=
            !failure_find(other, &signature, NULL)->signature.has_reason;
    }
    if (see_own(hunt, hunted, seed, verdict, &signature)) {
        return true;
    }
    if (hunted->kind == HUNTED_KNOWN) { /* a fixed finding must not fail */
        struct known_finding *own = &hunt->baseline.findings[hunted->known];
        own->scenario_strays = true;
        return other && scenario_failure(own);
    }
    if (!other || hunted->kind == HUNTED_DIRECTED) {
        return false;
    }
    /* Any edit can move a bug to other random tests. Their runs end in any
     * order, so the row gets the lowest seed when it is settled. */
    signature = failure_find(other, &signature, NULL)->signature;
    struct known_failure *added =
        failure_add(other, &signature, name_of(hunted), seed);
    added->is_seen = true;
    added->seen_seed = seed;
    added->instead = text_of("was not known");
    return true;
}

/* ---- Replaying ----------------------------------------------------------*/

struct jobs {
    struct runner_job *at;
    size_t count;
};

static void add_job(struct jobs *jobs, struct runner_job job)
{
    for (size_t i = 0; i < jobs->count; i++) {
        if (jobs->at[i].tag == job.tag &&
            jobs->at[i].run.seed == job.run.seed) {
            return;
        }
    }
    jobs->at = lab_xrealloc(jobs->at, ++jobs->count * sizeof(job));
    jobs->at[jobs->count - 1] = job;
}

static bool run_jobs(struct hunt *hunt, struct jobs *jobs)
{
    bool ran = hunt_run(hunt, jobs->at, jobs->count);
    free(jobs->at);
    *jobs = (struct jobs){.count = 0};
    return ran;
}

/* Return the seed that "raftlab run" would choose. */
static uint64_t seed_of(const struct scenario *scenario)
{
    return scenario->seed > 0 ? scenario->seed : 1;
}

static bool adopt_scenario(struct hunt *hunt, size_t number, struct jobs *jobs)
{
    struct known_finding *finding = &hunt->baseline.findings[number];
    char *name = text_of("known-%zu.json", number + 1);
    struct hunted *hunted =
        hunt_add_scenario(hunt, HUNTED_KNOWN, name, finding->scenario);
    free(name);
    if (!hunted) {
        return false;
    }
    hunted->known = number;
    if (!scenario_failure(finding)) {
        add_job(jobs, hunt_job(hunt, hunted, seed_of(hunted->test->scenario)));
    }
    return true;
}

/* The file does not say whether its hunt had rounds by kind, and that of 0.6
 * had none. So a failure has gone only if its seed passes both with and
 * without. */
static bool replay_with_other_rounds(struct hunt *hunt)
{
    struct jobs jobs = {.count = 0};
    for (size_t i = 0; hunt->lab && i < hunt->baseline.count; i++) {
        const struct known_finding *finding = &hunt->baseline.findings[i];
        for (size_t k = 0; k < finding->count; k++) {
            const struct known_failure *failure = &finding->failures[k];
            const struct hunted *hunted = test_of(hunt, i, failure);
            if (hunted && hunted->kind == HUNTED_RANDOM && !failure->is_seen) {
                struct runner_job job = hunt_job(hunt, hunted, failure->seed);
                job.run.settings.by_kind = !job.run.settings.by_kind;
                add_job(&jobs, job);
            }
        }
    }
    return run_jobs(hunt, &jobs);
}

bool known_replay(struct hunt *hunt)
{
    struct baseline *baseline = &hunt->baseline;
    struct jobs jobs = {.count = 0};
    size_t first_scenario = hunt->test_count;
    hunt->deadline_s = HUGE_VAL;
    for (size_t i = 0; i < baseline->count; i++) {
        const struct known_finding *finding = &baseline->findings[i];
        if (finding->scenario && !adopt_scenario(hunt, i, &jobs)) {
            free(jobs.at);
            return false;
        }
        for (size_t k = 0; k < finding->count; k++) {
            const struct known_failure *failure = &finding->failures[k];
            const struct hunted *hunted = test_of(hunt, i, failure);
            if (hunted && !failure->is_seen && !failure->instead) {
                add_job(&jobs, hunt_job(hunt, hunted, failure->seed));
            }
        }
    }
    if (!run_jobs(hunt, &jobs) || !replay_with_other_rounds(hunt)) {
        return false;
    }
    /* Some scenarios fail at few seeds, so one pass may be luck. */
    for (size_t i = first_scenario; i < hunt->test_count; i++) {
        const struct hunted *hunted = &hunt->tests[i];
        const struct scenario *scenario = hunted->test->scenario;
        const struct known_failure *failure =
            scenario_failure(&baseline->findings[hunted->known]);
        uint64_t first = failure ? failure->seed : seed_of(scenario);
        int seeds = failure && failure->is_seen ? 0
                    : scenario->seeds           ? scenario->seeds
                    : failure                   ? SHRINK_SEEDS
                                                : 0;
        for (int k = 1; k < seeds; k++) {
            add_job(&jobs, hunt_job(hunt, hunted, first + (uint64_t)k));
        }
    }
    return run_jobs(hunt, &jobs);
}

/* ---- What has gone ------------------------------------------------------*/

enum standing { UNTRIED, STILL_FAILS, GONE };

static enum standing standing_of(const struct known_finding *finding)
{
    size_t ended = 0, untried = 0;
    for (size_t i = 0; i < finding->count; i++) {
        const struct known_failure *failure = &finding->failures[i];
        if (failure->is_seen) {
            return STILL_FAILS;
        }
        ended += failure->instead != NULL;
        untried += !failure->instead && strcmp(failure->test, BY_SEARCH) != 0;
    }
    return ended > 0 && untried == 0 ? GONE : UNTRIED;
}

/* A random test that passes proves little, so its row goes only with the whole
 * finding. Returns lines about the removed rows, for the caller to free. */
static char *remove_gone(struct hunt *hunt, size_t number, bool is_all)
{
    struct known_finding *finding = &hunt->baseline.findings[number];
    char *lines = NULL;
    for (size_t i = finding->count; i-- > 0;) {
        struct known_failure *failure = &finding->failures[i];
        const struct hunted *hunted = test_of(hunt, number, failure);
        bool has_ended = hunted && failure->instead && !failure->is_seen;
        if (failure->is_seen && failure->instead) {
            failure->seed = failure->seen_seed;
        }
        if (!is_all && (!has_ended || hunted->kind == HUNTED_RANDOM)) {
            continue;
        }
        if (has_ended) {
            OWNED char *later = lines;
            lines =
                text_of("    %s %s at seed %" PRIu64 "\n%s", hunted->test->name,
                        failure->instead, failure->seed, later ? later : "");
        }
        failure_remove(finding, i);
    }
    return lines;
}

size_t known_settle(struct hunt *hunt, FILE *to)
{
    size_t failing = 0;
    bool any = false;
    for (size_t i = 0; i < hunt->baseline.count; i++) {
        struct known_finding *finding = &hunt->baseline.findings[i];
        enum standing standing = standing_of(finding);
        char *lines = remove_gone(hunt, i, standing == GONE);
        failing += standing == STILL_FAILS;
        if (lines) {
            fprintf(to, "%s: %s\n%s", standing == GONE ? "gone" : "partly gone",
                    finding->title, lines);
        } else if (standing == UNTRIED && finding->count > 0) {
            fprintf(to, "known, but not repeated: %s\n", finding->title);
        }
        if (finding->is_vague) {
            fprintf(to,
                    "known without a reason, so it may hide other crashes "
                    "in its function: %s\n"
                    "    remove it from the file, and hunt again\n",
                    finding->title);
        }
        any |= lines || finding->is_vague ||
               (standing == UNTRIED && finding->count > 0);
        free(lines);
        if (finding->scenario_strays && !scenario_failure(finding)) {
            free(finding->scenario); /* it shows another finding now */
            finding->scenario = NULL;
        }
    }
    fputs(any ? "\n" : "", to);
    return failing;
}

/* ---- What is new --------------------------------------------------------*/

/* Keep a scenario with the failure that later hunts will get from it. */
static bool add_scenario(struct hunt *hunt, const char *path,
                         struct known_finding *finding)
{
    char error[SCENARIO_ERROR_BYTES];
    struct scenario scenario;
    if (!scenario_read(path, &scenario, error) ||
        !lab_scenario_bind(&scenario, path, error)) {
        complain("%s", error);
        return false;
    }
    scenario.checks_all = hunt->story != NULL;
    struct lab_test test = scenario_as_test(path, path, &scenario);
    struct hunted hunted = {.test = &test, .kind = HUNTED_KNOWN};
    struct options options = hunt_options(hunt, &hunted, seed_of(&scenario));
    struct runner_job job = {
        .test = &test,
        .run = run_of(&options, &hunt->impl, &test, options.seed)};
    OWNED struct verdict *verdict =
        runner_run_one((struct runner_options){.copies = lab_test_copies(&test),
                                               .stop = hunt->interrupted},
                       &job, NULL);
    bool ran = verdict || *hunt->interrupted;
    if (!ran) {
        complain_of_runs(errno);
    } else if (verdict && is_finding(hunt, &test, verdict)) {
        struct signature signature = signature_of(verdict);
        finding->scenario = scenario_text(&scenario);
        failure_add(finding, &signature, BY_SCENARIO, options.seed);
    }
    scenario_release(&scenario);
    return ran;
}

bool known_add(struct hunt *hunt, const struct cause *cause)
{
    char *title = cause_title(cause);
    struct known_finding *finding = baseline_add(&hunt->baseline, title);
    free(title);
    for (size_t i = 0; i < cause->group_count; i++) {
        const struct run_group *group = &cause->groups[i];
        const char *name = name_of(group->hunted);
        if (group->hunted->kind != HUNTED_KNOWN &&
            !failure_find(finding, &group->signature, name)) {
            failure_add(finding, &group->signature, name, group->first_seed);
        }
    }
    return !cause->path || add_scenario(hunt, cause->path, finding);
}
