/* baseline.c - reads, merges and writes findings.json.
 * Layer: tester/suite/hunt. See baseline.h. */
#include "tester/suite/hunt/baseline.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/json_text.h"
#include "base/owned.h"
#include "base/text_file.h"
#include "tester/util/append.h"
#include "tester/util/clean_text.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

#define FORMAT_NAME "raftlab-findings/"
#define FORMAT      FORMAT_NAME "1"

enum { FILE_BYTES_MAX = 1 << 24 };

/* ---- In memory ----------------------------------------------------------*/

struct known_finding *baseline_add(struct baseline *baseline, const char *title)
{
    struct known_finding *finding =
        APPEND_TO(baseline->findings, baseline->count);
    finding->title = text_as_line(title);
    return finding;
}

struct known_failure *failure_add(struct known_finding *finding,
                                  const struct signature *signature,
                                  const char *test, uint64_t seed)
{
    struct known_failure failure = {
        .signature = *signature, .test = text_as_line(test), .seed = seed};
    *APPEND_TO(finding->failures, finding->count) = failure;
    return &finding->failures[finding->count - 1];
}

void failure_remove(struct known_finding *finding, size_t index)
{
    LAB_ASSERT(index < finding->count);
    free(finding->failures[index].test);
    free(finding->failures[index].instead);
    finding->failures[index] = finding->failures[--finding->count];
}

int signature_compare(const struct signature *a, const struct signature *b)
{
    int order = strcmp(a->rule, b->rule);
    order = order ? order : strcmp(a->site, b->site);
    order = order ? order : a->has_reason - b->has_reason;
    return order ? order : strcmp(a->reason, b->reason);
}

bool signature_covers(const struct signature *known,
                      const struct signature *seen)
{
    return known->has_reason ? signature_compare(known, seen) == 0
                             : strcmp(known->rule, seen->rule) == 0 &&
                                   strcmp(known->site, seen->site) == 0;
}

struct known_failure *failure_find(const struct known_finding *finding,
                                   const struct signature *signature,
                                   const char *test)
{
    for (size_t i = 0; i < finding->count; i++) {
        struct known_failure *failure = &finding->failures[i];
        if (signature_covers(&failure->signature, signature) &&
            (!test || strcmp(failure->test, test) == 0)) {
            return failure;
        }
    }
    return NULL;
}

static void finding_free(struct known_finding *finding)
{
    while (finding->count > 0) {
        failure_remove(finding, finding->count - 1);
    }
    free(finding->failures);
    free(finding->title);
    free(finding->note);
    free(finding->scenario);
}

void baseline_free(struct baseline *baseline)
{
    for (size_t i = 0; i < baseline->count; i++) {
        finding_free(&baseline->findings[i]);
    }
    free(baseline->findings);
    *baseline = (struct baseline){.count = 0};
}

/* ---- Reading ------------------------------------------------------------*/

struct reader {
    const char *name;
    char place[64]; /* "findings[2]: " */
    char *error;
    bool (*is_code)(const char *word);
};

[[gnu::format(printf, 2, 3)]] static bool refuse(struct reader *reader,
                                                 const char *format, ...)
{
    char what[SCENARIO_ERROR_BYTES];
    FORMAT_INTO(what, format);
    snprintf(reader->error, BASELINE_ERROR_BYTES, "%.180s: %s%s", reader->name,
             reader->place, what);
    clean_line(reader->error, BASELINE_ERROR_BYTES); /* it may quote the file */
    return false;
}

static bool read_seed(const json_t *json, uint64_t *seed)
{
    *seed = (uint64_t)json_integer_value(json);
    return json_is_string(json)
               ? options_number(json_string_value(json), seed)
               : json_is_integer(json) && json_integer_value(json) >= 0;
}

static bool read_failure(struct reader *reader, json_t *json,
                         struct known_finding *finding)
{
    const char *rule, *site = "", *reason = NULL, *test;
    json_t *seed_json;
    json_error_t error;
    struct signature signature;
    uint64_t seed;
    if (json_unpack_ex(json, &error, JSON_STRICT, "{s:s, s?s, s?s, s:s, s:o}",
                       "rule", &rule, "site", &site, "reason", &reason, "test",
                       &test, "seed", &seed_json) != 0) {
        return refuse(reader,
                      "%s; a failure has the texts rule, test and seed, and "
                      "may have a site and a reason",
                      error.text);
    }
    if ((strlen(rule) != 4 || rule[0] != 'E' ||
         strspn(rule + 1, "0123456789") != 3) &&
        !(reader->is_code && reader->is_code(rule))) {
        return refuse(reader,
                      "the rule \"%.40s\" is no code such as \"E101\", and "
                      "none of this lab",
                      rule);
    }
    if (strlen(site) >= sizeof(signature.site)) {
        return refuse(reader, "the site may have at most %zu bytes",
                      sizeof(signature.site) - 1);
    }
    if (reason && strlen(reason) >= sizeof(signature.reason)) {
        return refuse(reader, "the reason may have at most %zu bytes",
                      sizeof(signature.reason) - 1);
    }
    if (!read_seed(seed_json, &seed)) {
        return refuse(reader, "the seed must be a whole number, as in \"1\"");
    }
    if (strcmp(test, BY_SCENARIO) == 0 && !finding->scenario) {
        return refuse(reader, "this finding has no scenario; remove the "
                              "failure, too");
    }
    snprintf(signature.rule, sizeof(signature.rule), "%s", rule);
    snprintf(signature.site, sizeof(signature.site), "%s", site);
    clean_line(signature.site, sizeof(signature.site));
    signature.has_reason = reason != NULL;
    snprintf(signature.reason, sizeof(signature.reason), "%s",
             reason ? reason : "");
    clean_line(signature.reason, sizeof(signature.reason));
    failure_add(finding, &signature, test, seed);
    return true;
}

static bool read_scenario(struct reader *reader, const json_t *json,
                          struct known_finding *finding)
{
    char error[SCENARIO_ERROR_BYTES];
    struct scenario scenario;
    char *text = json_dumps(json, JSON_ENCODE_ANY);
    LAB_ASSERT(text);
    bool ok = scenario_parse("scenario", bytes_of_text(text), &scenario, error);
    free(text);
    if (!ok) {
        return refuse(reader, "%s", error);
    }
    finding->scenario = scenario_text(&scenario);
    scenario_release(&scenario);
    return true;
}

static bool read_finding(struct reader *reader, json_t *json, size_t number,
                         struct baseline *baseline)
{
    const char *title, *note = NULL;
    json_t *failures, *scenario = NULL;
    json_error_t error;
    snprintf(reader->place, sizeof(reader->place), "findings[%zu]: ", number);
    if (json_unpack_ex(json, &error, JSON_STRICT, "{s:s, s?s, s:o, s?o}",
                       "title", &title, "note", &note, "failures", &failures,
                       "scenario", &scenario) != 0) {
        return refuse(reader,
                      "%s; a finding has a title and failures, and may have a "
                      "note and a scenario",
                      error.text);
    }
    if (!json_is_array(failures)) {
        return refuse(reader, "the failures must be a list");
    }
    struct known_finding *finding = baseline_add(baseline, title);
    finding->note = note ? lab_xstrdup(note) : NULL;
    bool ok = !scenario || read_scenario(reader, scenario, finding);
    for (size_t i = 0; ok && i < json_array_size(failures); i++) {
        snprintf(reader->place, sizeof(reader->place),
                 "findings[%zu].failures[%zu]: ", number, i);
        ok = read_failure(reader, json_array_get(failures, i), finding);
    }
    return ok;
}

static bool read_root(struct reader *reader, json_t *root,
                      struct baseline *baseline)
{
    const char *format = member_text(root, "format");
    json_t *findings = json_object_get(root, "findings");
    if (!text_begins_with(format, FORMAT_NAME)) {
        return refuse(reader, "it lacks \"format\": \"" FORMAT "\"; name the "
                              "findings.json of an earlier hunt");
    }
    if (strcmp(format, FORMAT) != 0) {
        return refuse(
            reader, "this raftlab reads " FORMAT ", but not %.40s; upgrade it",
            format);
    }
    if (!json_is_array(findings) || json_object_size(root) != 2) {
        return refuse(reader, "it must have a list of \"findings\" and its "
                              "\"format\", and nothing else");
    }
    bool ok = true;
    for (size_t i = 0; ok && i < json_array_size(findings); i++) {
        ok = read_finding(reader, json_array_get(findings, i), i, baseline);
    }
    return ok;
}

/* ---- Merging ------------------------------------------------------------*/

static int compare_texts(const char *a, const char *b)
{
    return strcmp(a ? a : "", b ? b : "");
}

/* Remove the failures that the baseline has. False: the rest adds nothing. */
static bool keep_news(const struct baseline *baseline,
                      struct known_finding *finding)
{
    size_t tests = 0, repeated = 0;
    bool has_new_scenario = finding->scenario != NULL;
    for (size_t i = finding->count; i-- > 0;) {
        const struct known_failure *failure = &finding->failures[i];
        bool is_old = false;
        if (strcmp(failure->test, BY_SCENARIO) == 0) {
            continue;
        }
        for (size_t k = 0; k < baseline->count && !is_old; k++) {
            is_old = failure_find(&baseline->findings[k], &failure->signature,
                                  failure->test);
        }
        tests++;
        if (is_old) {
            failure_remove(finding, i);
            repeated++;
        }
    }
    for (size_t k = 0; k < baseline->count; k++) {
        has_new_scenario &= compare_texts(baseline->findings[k].scenario,
                                          finding->scenario) != 0;
    }
    return finding->note || (tests > 0 ? repeated < tests : has_new_scenario);
}

/* Takes what `more` holds. */
static void merge(struct baseline *baseline, struct baseline *more)
{
    size_t old_count = baseline->count;
    for (size_t i = 0; i < more->count; i++) {
        const struct baseline old = {.findings = baseline->findings,
                                     .count = old_count};
        struct known_finding *finding = &more->findings[i];
        for (size_t k = 0; finding->note && k < old_count; k++) {
            if (compare_texts(old.findings[k].note, finding->note) == 0) {
                free(finding->note);
                finding->note = NULL;
            }
        }
        if (keep_news(&old, finding)) {
            *APPEND_TO(baseline->findings, baseline->count) = *finding;
        } else {
            finding_free(finding);
        }
    }
    more->count = 0;
}

bool baseline_parse(struct baseline *baseline, const char *name,
                    struct bytes text, char error[BASELINE_ERROR_BYTES])
{
    struct reader reader = {
        .name = name, .error = error, .is_code = baseline->is_code};
    struct baseline more = {.count = 0};
    json_error_t json;
    OWNED char *copy = lab_xcalloc(1, text.size + 1);
    if (text.size > 0) {
        memcpy(copy, text.data, text.size);
    }
    error[0] = '\0';
    json_text_make_strict(copy, text.size);
    json_auto_t *root =
        json_loadb(copy, text.size, JSON_REJECT_DUPLICATES, &json);
    bool ok = root ? read_root(&reader, root, &more)
                   : refuse(&reader, "line %d is not valid JSON: %s", json.line,
                            json.text);
    if (ok) {
        merge(baseline, &more);
    }
    baseline_free(&more);
    return ok;
}

bool baseline_read(struct baseline *baseline, const char *path,
                   char error[BASELINE_ERROR_BYTES])
{
    size_t size;
    OWNED char *text =
        text_file_read(path, "a file of findings", FILE_BYTES_MAX, &size, error,
                       BASELINE_ERROR_BYTES);
    return text && baseline_parse(baseline, path, bytes_of(text, size), error);
}

/* ---- Writing: a line for each failure and step, for readable diffs -------*/

static int compare_failures(const void *left, const void *right)
{
    const struct known_failure *a = left, *b = right;
    int order = signature_compare(&a->signature, &b->signature);
    order = order ? order : strcmp(a->test, b->test);
    return order ? order : (a->seed > b->seed) - (a->seed < b->seed);
}

/* Fixed findings come last. */
static int compare_findings(const void *left, const void *right)
{
    const struct known_finding *a = left, *b = right;
    int order = (a->count == 0) - (b->count == 0);
    for (size_t i = 0; order == 0 && i < a->count && i < b->count; i++) {
        order = compare_failures(&a->failures[i], &b->failures[i]);
    }
    order = order ? order : (a->count > b->count) - (a->count < b->count);
    order = order ? order : strcmp(a->title, b->title);
    order = order ? order : compare_texts(a->scenario, b->scenario);
    return order ? order : compare_texts(a->note, b->note);
}

static void write_member(const char *before, const char *name, const char *text,
                         FILE *to)
{
    json_auto_t *json = json_string(text);
    LAB_ASSERT(json);
    fprintf(to, "%s\"%s\": ", before, name);
    json_dumpf(json, to, JSON_ENCODE_ANY);
}

static void write_finding(const struct known_finding *finding, FILE *to)
{
    write_member("\n    { ", "title", finding->title, to);
    if (finding->note) {
        write_member(",\n      ", "note", finding->note, to);
    }
    fputs(",\n      \"failures\": [", to);
    for (size_t i = 0; i < finding->count; i++) {
        const struct known_failure *failure = &finding->failures[i];
        fputs(i > 0 ? "," : "", to);
        write_member("\n        {", "rule", failure->signature.rule, to);
        if (failure->signature.site[0] != '\0') {
            write_member(", ", "site", failure->signature.site, to);
        }
        if (failure->signature.has_reason) {
            write_member(", ", "reason", failure->signature.reason, to);
        }
        write_member(", ", "test", failure->test, to);
        fprintf(to, ", \"seed\": \"%" PRIu64 "\"}", failure->seed);
    }
    fputs(finding->count > 0 ? "\n      ]" : "]", to);
    fputs(finding->scenario ? ",\n      \"scenario\":" : "", to);
    for (const char *at = finding->scenario; at && *at != '\0';) {
        size_t length = strcspn(at, "\n");
        fprintf(to, "\n        %.*s", (int)length, at);
        at += length + (at[length] == '\n');
    }
    fputs("\n    }", to);
}

char *baseline_text(struct baseline *baseline)
{
    char *text = NULL;
    size_t written = 0;
    FILE *to = text_stream(&text, NULL);
    for (size_t i = 0; i < baseline->count; i++) {
        struct known_finding *finding = &baseline->findings[i];
        if (finding->count > 0) {
            qsort(finding->failures, finding->count, sizeof(*finding->failures),
                  compare_failures);
        }
    }
    if (baseline->count > 0) {
        qsort(baseline->findings, baseline->count, sizeof(*baseline->findings),
              compare_findings);
    }
    fputs("{ \"format\": \"" FORMAT "\",\n  \"findings\": [", to);
    for (size_t i = 0; i < baseline->count; i++) {
        const struct known_finding *finding = &baseline->findings[i];
        if (finding->count > 0 || finding->scenario) {
            fputs(written++ > 0 ? "," : "", to);
            write_finding(finding, to);
        }
    }
    fputs("\n  ] }\n", to);
    fclose(to);
    return text;
}
