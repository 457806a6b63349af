/* second_runs.c - repeats runs of a suite to say more about them.
 * Layer: tester/suite. See second_runs.h. */
#include "tester/suite/second_runs.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tester/debug/diagnose/callers.h"
#include "tester/debug/diagnose/diagnosis.h"
#include "tester/debug/shrink/story.h"
#include "tester/run/setup/last_failure.h"
#include "tester/run/setup/policy.h"
#include "tester/util/clean_text.h"
#include "tester/util/text.h"

struct runner_job suite_job(const struct suite *suite,
                            const struct lab_test *test,
                            const struct outcome *outcome)
{
    const struct options *options = suite->options;
    struct runner_job job = {
        test, run_of(options, &suite->impl, test, outcome->seed), 0};
    job.run.policy = outcome->policy;
    job.run.graded = options->graded;
    job.run.real = options->real;
    job.run.branch = outcome->failure ? outcome->failure->branch : NULL;
    return job;
}

const struct tally *suite_first_failed(const struct suite *suite)
{
    for (size_t i = 0; i < suite->results.test_count; i++) {
        if (suite->results.tests[i].detailed) {
            return &suite->results.tests[i];
        }
    }
    return NULL;
}

/* One mistake often fails many tests, and only the first of them get guard
 * pages. They are counted in the order of the tests, so -j changes nothing. */
static enum diagnosis_scope scope_of(const struct suite *suite,
                                     const struct tally *result)
{
    enum { GUARDED_TESTS = 2 };
    const char *cause = result->detailed->failure->cause;
    size_t earlier = 0;
    if (suite->options->no_diagnosis) {
        return DIAGNOSE_NOTHING;
    }
    for (size_t i = 0; i < suite->style->earlier_count; i++) {
        earlier += strcmp(suite->style->earlier_causes[i], cause) == 0;
    }
    for (const struct tally *at = suite->results.tests; at < result; at++) {
        earlier +=
            at->detailed && strcmp(at->detailed->failure->cause, cause) == 0;
    }
    return earlier < GUARDED_TESTS ? DIAGNOSE_ALL : DIAGNOSE_KNOWN_CAUSE;
}

void suite_diagnose(const struct suite *suite, const struct tally *result)
{
    const struct suite_style *style = suite->style;
    struct outcome *failed = result->detailed;
    bool is_alone = style->one_failure && result == suite_first_failed(suite);
    bool is_shown = !style->undiagnosed && (!style->one_failure || is_alone ||
                                            suite->options->json_path);
    if (failed && failed->kind == VERDICT_UNKNOWN) {
        failed = NULL; /* a second run would take as long, and find nothing */
    }
    if (failed) { /* this may change its cause */
        callers_add(failed, suite_job(suite, result->test, failed));
    }
    if (failed && is_shown) {
        const struct diagnosis_options asked = {.outcome = failed,
                                                .scope =
                                                    scope_of(suite, result),
                                                .with_place = is_alone,
                                                .solution = suite->solution};
        diagnosis_of(suite_job(suite, result->test, failed), asked);
    }
    for (size_t k = 0; result->warned > 0 && k < result->planned; k++) {
        struct outcome *outcome = &result->outcomes[k];
        if (outcome->kind == VERDICT_PASS && outcome->notes) {
            callers_add(outcome, suite_job(suite, result->test, outcome));
            break;
        }
    }
}

void suite_remember_failure(const struct suite *suite)
{
    const struct tally *first = suite_first_failed(suite);
    const struct lab_test *test;
    const struct outcome *unsafe =
        results_find(&suite->results, outcome_is_unsafe, &test);
    if (first) {
        const struct outcome *failed = first->detailed;
        struct options options = policy_as_run(suite->options, failed->policy);
        options.branch = failed->failure->branch;
        last_failure_save(&options, first->test, failed->seed, suite->impl.path,
                          failed->failure->broken->code);
    } else if (unsafe && suite->style->summarizes) {
        struct options options = policy_as_run(suite->options, unsafe->policy);
        options.state_warns = false;
        last_failure_save(&options, test, unsafe->seed, suite->impl.path,
                          revealed_rule(unsafe)->code);
    }
}

/* ---- Where two runs of a seed diverge, for --verify -----------------------*/

/* Run the job again and return its trace; NULL if it cannot be written. */
static FILE *traced(const struct runner_job *job, runner_child child,
                    void *context)
{
    FILE *trace = tmpfile();
    struct runner_job again = *job;
    struct runner_options options = {.child = child};
    if (!trace) {
        return NULL;
    }
    again.run.trace_fd = fileno(trace);
    again.run.trace_steps = true;
    struct verdict *verdict = runner_run_one(options, &again, context);
    if (!verdict) {
        fclose(trace);
        return NULL;
    }
    free(verdict);
    rewind(trace);
    return trace;
}

/* "thread server3/tick at 0.100200 s: wait for=..., until=..." */
static void describe(const char *line, char *text, size_t room)
{
    json_t *event = line ? json_loads(line, 0, NULL) : NULL;
    const char *thread = "", *kind = "", *key;
    json_int_t at = 0;
    json_t *value;
    if (!event || json_unpack(event, "{s:I, s:s, s:s}", "t", &at, "thread",
                              &thread, "kind", &kind) != 0) {
        snprintf(text, room, "no further event");
        json_decref(event);
        return;
    }
    int used = snprintf(text, room, "at %.6f s, %s%s: %s", (double)at / 1e9,
                        *thread ? "thread " : "a timer", thread, kind);
    json_object_foreach(event, key, value)
    {
        bool known = strcmp(key, "t") == 0 || strcmp(key, "on") == 0 ||
                     strcmp(key, "thread") == 0 || strcmp(key, "kind") == 0;
        char *shown = known ? NULL : json_dumps(value, JSON_ENCODE_ANY);
        if (shown && used >= 0 && (size_t)used < room) {
            used += snprintf(text + used, room - (size_t)used, " %s=%s", key,
                             shown);
        }
        free(shown);
    }
    json_decref(event);
}

/* Find the first lines that differ, and count the equal ones before them. The
 * end of a file is an empty line. False: the files are equal. */
static bool first_difference(FILE *one, FILE *other, char **line_one,
                             char **line_other, uint64_t *equal)
{
    size_t room_one = 0, room_other = 0;
    for (*equal = 0;; ++*equal) {
        ssize_t size_one = getline(line_one, &room_one, one);
        ssize_t size_other = getline(line_other, &room_other, other);
        if (size_one < 0 && size_other < 0) {
            return false;
        }
        if (size_one < 0 || size_other < 0) {
            (size_one < 0 ? *line_one : *line_other)[0] = '\0';
            return true;
        }
        if (strcmp(*line_one, *line_other) != 0) {
            return true;
        }
    }
}

static void compare(FILE *one, FILE *other, char *text, size_t room)
{
    char *line_one = calloc(1, 1), *line_other = calloc(1, 1);
    char event_one[256], event_other[256];
    uint64_t equal = 0;
    if (first_difference(one, other, &line_one, &line_other, &equal)) {
        describe(line_one, event_one, sizeof(event_one));
        describe(line_other, event_other, sizeof(event_other));
        snprintf(text, room,
                 "; they diverge after %" PRIu64
                 " equal events: in one process "
                 "%s; in the other %s",
                 equal, event_one, event_other);
    } else {
        snprintf(text, room, "; when repeated, two runs were equal");
    }
    free(line_one);
    free(line_other);
}

void divergence_find(const struct runner_job *job, runner_child fresh,
                     void *context, char *text, size_t room)
{
    FILE *one = traced(job, NULL, context);
    FILE *other = traced(job, fresh, context);
    if (one && other) {
        compare(one, other, text, room);
    }
    clean_text(text, room); /* it comes from traces */
    if (one) {
        fclose(one);
    }
    if (other) {
        fclose(other);
    }
}

/* ---- Stories for the failures ---------------------------------------------*/

/* For candidates. With the last runs and the page, a story takes up to 10 s and
 * 3 s. */
static const double asked_s = 7, unasked_s = 2;

/* A longer run cannot even be recorded, played and drawn in that time. */
enum { UNASKED_STEPS_MAX = 300000 };

bool stories_prepare(const struct options *options)
{
    const char *folder = options->explain_path;
    char inside[PATH_MAX];
    if (!folder) {
        return true;
    }
    snprintf(inside, sizeof(inside), "%s/.", folder);
    if ((mkdir(folder, 0777) != 0 && errno != EEXIST) ||
        access(inside, W_OK) != 0) {
        complain("--explain %s: %s; name a folder to write into", folder,
                 strerror(errno));
        return false;
    }
    return true;
}

static void tell(struct suite *suite, const struct tally *result,
                 const char *stem, double seconds)
{
    static struct story story;
    struct failure *failure = result->detailed->failure;
    struct options options = *suite->options;
    options.seed = result->detailed->seed;
    options.branch = failure->branch;
    suite->explained = true;
    if (story_open(&story, &options, &suite->impl, result->test, seconds) &&
        story_is_possible(story.first_key.kind) && story_shrink(&story, stem) &&
        story_draw(&story, stem)) {
        FILE *text = text_stream(&failure->story, NULL);
        story_print(&story, text);
        fclose(text);
        failure->picture = text_of("%s.html", stem);
    }
    story_close(&story);
}

void stories_add(struct suite *suite, const struct tally *result)
{
    const struct options *options = suite->options;
    const struct outcome *outcome = result->detailed;
    char stem[PATH_MAX];
    if (!outcome || !story_is_possible(outcome->kind) || options->real) {
        return;
    }
    if (options->explain_path) {
        snprintf(stem, sizeof(stem), "%s/%s-%" PRIu64 "%s",
                 options->explain_path, text_base_name(result->test->name),
                 outcome->seed, options->race ? "-race" : "");
        tell(suite, result, stem, asked_s);
    } else if (options->interactive && !suite->style->one_failure &&
               suite->look.terminal && !suite->explained &&
               outcome->steps <= UNASKED_STEPS_MAX) {
        char *folder = last_failure_folder();
        if (folder && access(folder, W_OK) == 0) {
            snprintf(stem, sizeof(stem), "%s/shrunk", folder);
            tell(suite, result, stem, unasked_s);
        }
        free(folder);
    }
}
