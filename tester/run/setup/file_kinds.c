/* file_kinds.c - the kinds of files that several commands write.
 * Layer: tester/run/setup. See file_kinds.h. */
#include "tester/run/setup/file_kinds.h"

#include "tester/cluster/scenario/format/scenario.h"
#include "tester/cluster/tape/head.h"
#include "tester/util/text.h"

/* A report names no format, so its members must tell it from a rubric, a course
 * or a history: docs/reports.md. */
static bool is_report(const char *path)
{
    json_auto_t *json = json_load_file(path, JSON_ALLOW_NUL, NULL);
    bool counts_runs =
        json_is_number(json_object_get(json, "passed")) &&
        json_is_number(json_object_get(json, "failed")) &&
        (json_object_get(json, "tests") || json_object_get(json, "sweep"));
    bool is_of_grade = member_is(json, "command", "grade") &&
                       json_is_string(json_object_get(json, "status"));

    return counts_runs || is_of_grade;
}

static bool is_scenario(const char *path)
{
    struct scenario scenario;
    char error[SCENARIO_ERROR_BYTES];
    if (!scenario_read(path, &scenario, error)) {
        return false;
    }

    scenario_release(&scenario);
    return true;
}

const struct file_kind report_kind = {"a report", .fits = is_report};

/* The pattern is for one that only the program of another lab can read. */
const struct file_kind scenario_kind = {
    "a scenario", "{ \"format\": \"raftlab-scenario/*", is_scenario};

const struct file_kind tape_kind = {"a tape", .begins = TAPE_MAGIC "[0-9]*"};

const struct file_kind trace_kind = {
    "a trace", .begins = "{\"test\":\"*\",\"seed\":*,\"policy\":*"};

const struct file_kind page_kind = {
    "a picture", .begins = "<!doctype html>*<title>raftlab*"};
