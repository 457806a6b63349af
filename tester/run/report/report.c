/* report.c - the report of a suite, a JSON file.
 * Layer: tester/run/report. See report.h. */
#include "tester/run/report/report.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/harness/faults_met.h"
#include "tester/run/cage/survey.h"
#include "tester/run/report/coverage.h"
#include "tester/run/report/findings.h"
#include "tester/run/report/passes.h"
#include "tester/run/setup/policy.h"
#include "tester/util/text.h"

/* ---- JSON ---------------------------------------------------------------*/

#define DECIMAL "%" PRIu64
#define HASH    "%016" PRIx64

/* Leave out members without content. */
static void put_text(json_t *object, const char *name, const char *value)
{
    if (value && value[0] != '\0') {
        json_object_set_new(object, name, text_json(value));
    }
}

static void put_count(json_t *object, const char *name, uint64_t count)
{
    json_object_set_new(object, name, json_integer((json_int_t)count));
}

static void put_failure(json_t *row, const struct failure *failure)
{
    put_text(row, "code", failure->broken->code);
    put_text(row, "cause", failure->cause);
    put_text(row, "rule", failure->rule);
    put_text(row, "what", failure->what);
    json_object_set_new(row, "diagnosis", findings_json(failure->findings));
    put_text(row, "thread", failure->thread);
    put_text(row, "where", failure->where);
    put_text(row, "last_steps", failure->steps);
    put_text(row, "branch", failure->branch);
    put_text(row, "story", failure->story);
    put_text(row, "picture", failure->picture);
    put_text(row, "servers", failure->servers);
    put_text(row, "threads", failure->threads);
    put_text(row, "advice", failure->advice);
    put_text(row, "places", failure->places);
    put_text(row, "output", failure->output);
    if (failure->output) {
        json_object_set_new(row, "output_cut",
                            json_boolean(failure->output_cut));
    }
    if (failure->file[0] != '\0') {
        put_text(row, "file", failure->file);
        json_object_set_new(row, "line", json_integer(failure->line));
    }
    if (failure->scenario_step > 0) {
        json_object_set_new(row, "step", json_integer(failure->scenario_step));
    }
    json_object_set_new(row, "server", json_integer(failure->server));
}

static json_t *faults_json(uint64_t met)
{
    json_t *names = json_array();
#define ADD_FAULT(name, text)                                                  \
    if (met >> (name)&1) {                                                     \
        json_array_append_new(names, json_string(text));                       \
    }
    FAULT_KINDS(ADD_FAULT)
#undef ADD_FAULT
    return names;
}

static void put_stats(json_t *row, const struct lab_stats *stats)
{
    put_count(row, "rpcs", stats->rpcs);
    put_count(row, "rpc_bytes", stats->rpc_bytes);
    put_count(row, "commits", stats->commits);
    put_count(row, "ops", stats->ops);
    put_count(row, "terms", stats->terms);
    put_count(row, "leaders", stats->leaders);
    put_count(row, "idle_rpcs", stats->idle_rpcs);
    put_count(row, "idle_bytes", stats->idle_bytes);
    put_count(row, "steps_back", stats->steps_back);
}

static json_t *run_row(const struct outcome *outcome)
{
    json_t *row = json_object();
    json_object_set_new(row, "seed", json_sprintf(DECIMAL, outcome->seed));
    put_text(row, "policy", policy_text(outcome->policy));
    json_object_set_new(row, "verdict",
                        json_string(verdict_text(outcome->kind)));
    json_object_set_new(row, "passed",
                        json_boolean(outcome->kind == VERDICT_PASS));
    json_object_set_new(row, "virtual_s",
                        json_real((double)outcome->now / (double)SIM_SECOND));
    json_object_set_new(row, "wall_s", json_real(outcome->wall_s));
    json_object_set_new(row, "steps", json_sprintf(DECIMAL, outcome->steps));
    json_object_set_new(row, "hash",
                        outcome->hash ? json_sprintf(HASH, outcome->hash)
                                      : json_null());
    put_stats(row, &outcome->stats);
    if (outcome->stats.faults != 0) {
        json_object_set_new(row, "faults", faults_json(outcome->stats.faults));
    }
    if (outcome->stats.storm_percent > 0) {
        put_count(row, "storm_percent", outcome->stats.storm_percent);
    }
    if (outcome->stats.short_outages.planned_s > 0) {
        json_t *outages = json_object();
        put_count(outages, "planned_s", outcome->stats.short_outages.planned_s);
        put_count(outages, "played_s", outcome->stats.short_outages.played_s);
        json_object_set_new(row, "short_outages", outages);
    }
    if (outcome->advice_count > 0) {
        put_count(row, "advice_count", outcome->advice_count);
    }
    if (outcome->notes) {
        char notes[VERDICT_NOTES * sizeof(struct note)];
        notes_text(outcome->notes, notes, sizeof(notes));
        put_text(row, "notes", notes);
    }
    if (outcome->failure) {
        put_failure(row, outcome->failure);
    }
    return row;
}

/* Its list of runs is empty. */
static json_t *test_row(const struct tally *result)
{
    const struct lab_test *test = result->test;
    json_t *row = json_object();
    put_text(row, "name", test->name);
    put_text(row, "part", test->part);
    put_text(row, "title", test->title);
    json_object_set_new(row, "servers", json_integer(test->servers));
    put_count(row, "passed", result->passed);
    put_count(row, "failed", result->failed);
    put_count(row, "not_applicable", result->not_applicable);
    put_count(row, "not_judged", result->not_judged);
    put_count(row, "not_run", result->seeds - result->planned);
    if (result->replaced > 0) {
        put_count(row, "replaced", result->replaced);
    }
    if (result->figures.count > 0 && result->failed == 0) {
        json_t *figures = json_object();
        for (uint32_t i = 0; i < result->figures.count; i++) {
            json_object_set_new(figures, result->figures.at[i].unit,
                                json_real(result->figures.at[i].number));
        }
        json_object_set_new(row, "figures", figures);
    }
    passes_put_gaps(row, result);
    json_object_set_new(row, "runs", json_array());
    return row;
}

json_t *report_test(const struct results *results, const struct tally *result)
{
    json_t *row = test_row(result);
    json_t *runs = json_object_get(row, "runs");
    for (uint64_t k = 0; k < results->seed_count; k++) {
        if (result->outcomes[k].kind != VERDICT_NOT_RUN) {
            json_array_append_new(runs, run_row(&result->outcomes[k]));
        }
    }
    return row;
}

json_t *report_cage(void)
{
    size_t count;
    json_t *rows = json_array();
    const struct cage_part *parts = cage_survey(&count);
    for (size_t i = 0; i < count; i++) {
        json_t *row = json_object();
        put_text(row, "part", parts[i].name);
        json_object_set_new(row, "stands", json_boolean(parts[i].stands));
        put_text(row, "why", parts[i].why);
        if (parts[i].version > 0) {
            json_object_set_new(row, "version", json_integer(parts[i].version));
        }
        json_array_append_new(rows, row);
    }
    return rows;
}

/* By the classic table, without a rubric. */
static void put_points(json_t *object, int points, int earned)
{
    json_object_set_new(object, "points", json_integer(points));
    json_object_set_new(object, "points_earned", json_integer(earned));
}

static int points_earned(const struct tally *result)
{
    return result->passed == result->seeds ? result->test->points : 0;
}

/* Its list of tests is empty. */
static json_t *report_json(const struct results *results)
{
    json_t *root = json_object();
    int points = 0, earned = 0;
    for (size_t i = 0; i < results->test_count; i++) {
        points += results->tests[i].test->points;
        earned += points_earned(&results->tests[i]);
    }
    put_points(root, points, earned);
    json_object_set_new(root, "version", json_integer(REPORT_VERSION));
    put_text(root, "program", "raftlab " RAFTLAB_VERSION);
    put_text(root, "command", results->command);
    put_text(root, "implementation", results->impl);
    struct code_ran code = results_code(results);
    json_object_set_new(root, "code_ran", code_ran_json(&code));
    if (results->cxx_library && results->cxx_library[0] != '\0') {
        put_text(root, "compiler", results->compiler);
        put_text(root, "cxx_library", results->cxx_library);
    }
    put_text(root, "policy", results->policy);
    if (results->real) {
        json_object_set_new(root, "real", json_true());
    }
    if (results->time_limit_s != 0) {
        json_object_set_new(root, "time_limit_s",
                            json_integer(results->time_limit_s));
    }
    json_object_set_new(root, "first_seed",
                        json_sprintf(DECIMAL, results->first_seed));
    put_count(root, "seeds", results->seed_count);
    put_count(root, "passed", results->passed);
    put_count(root, "failed", results->failed);
    put_count(root, "not_applicable", results->not_applicable);
    put_count(root, "not_judged", results->not_judged);
    put_count(root, "not_run", results->not_run);
    json_object_set_new(root, "situations", coverage_json(results));
    json_object_set_new(root, "wall_s", json_real(results->wall_s));
    json_object_set_new(root, "cage", report_cage());
    json_object_set_new(root, "tests", json_array());
    return root;
}

/* ---- Writing --------------------------------------------------------------
 * As a tree, a run takes 2 KiB. So the report is written one run at a time. */

/* An object whose text is written up to the inside of one empty list. */
struct opened {
    FILE *to;
    int depth;
    char *text;
    const char *rest;
    size_t elements;
};

static void put_indented(const struct opened *object, const char *text,
                         const char *end)
{
    for (const char *at; (at = memchr(text, '\n', (size_t)(end - text)));
         text = at + 1) {
        fprintf(object->to, "%.*s\n%*s", (int)(at - text), text, object->depth,
                "");
    }
    fwrite(text, 1, (size_t)(end - text), object->to);
}

/* Takes over the object. list: the name of that member, or NULL. */
static struct opened open_object(FILE *to, int depth, json_t *json,
                                 const char *list)
{
    size_t flags = JSON_INDENT(1) | JSON_REAL_PRECISION(9) | JSON_SORT_KEYS;
    struct opened object = {to, depth, json_dumps(json, flags), NULL, 0};
    json_decref(json);
    LAB_ASSERT(object.text);
    object.rest = object.text;
    if (list) {
        char member[32];
        int length = snprintf(member, sizeof(member), "\n \"%s\": [", list);
        const char *found = strstr(object.text, member);
        LAB_ASSERT(found);
        object.rest = found + length;
    }
    put_indented(&object, object.text, object.rest);
    return object;
}

static struct opened open_element(struct opened *outer, json_t *json,
                                  const char *list)
{
    int depth = outer->depth + 2;
    fprintf(outer->to, "%s\n%*s", outer->elements++ > 0 ? "," : "", depth, "");
    return open_object(outer->to, depth, json, list);
}

static void close_object(struct opened object)
{
    if (object.elements > 0) {
        fprintf(object.to, "\n%*s", object.depth + 1, "");
    }
    put_indented(&object, object.rest, object.rest + strlen(object.rest));
    free(object.text);
}

static void write_test(struct opened *report, const struct tally *result)
{
    json_t *row = test_row(result);
    put_points(row, result->test->points, points_earned(result));
    struct opened test = open_element(report, row, "runs");
    for (uint64_t k = 0; k < result->planned; k++) {
        if (result->outcomes[k].kind != VERDICT_NOT_RUN) {
            close_object(
                open_element(&test, run_row(&result->outcomes[k]), NULL));
        }
    }
    close_object(test);
}

enum lab_err report_write(struct new_file *file, const struct results *results)
{
    json_object_seed(1); /* else jansson draws a random seed */
    struct opened report =
        open_object(file->stream, 0, report_json(results), "tests");
    for (size_t i = 0; i < results->test_count; i++) {
        write_test(&report, &results->tests[i]);
    }
    close_object(report);
    fputc('\n', file->stream);
    return new_file_keep(file);
}
