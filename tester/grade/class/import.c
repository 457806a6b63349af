/* import.c - recovers a deadline from the outputs of an earlier release.
 * Layer: tester/grade/class. See import.h. */
#include "tester/grade/class/import.h"

#include <string.h>

#include "tester/grade/class/deadline.h"
#include "tester/grade/class/grades_cells.h"
#include "tester/grade/class/ids.h"
#include "tester/grade/class/links.h"
#include "tester/grade/class/matching.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/class/results.h"
#include "tester/grade/class/summary.h"
#include "tester/grade/earlier.h"
#include "tester/grade/kept_rubric.h"
#include "tester/grade/standing.h"
#include "tester/grade/status.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

struct import {
    const char *folder; /* may be NULL, and so may these three */
    json_t *command, *results;
    json_t *book; /* the rows of its grade book, by their first id */
    struct time_hints hints;
    struct table table;
    size_t row;
    json_t *deadline;
    bool is_from_0_8;  /* which recorded all times and extensions */
    bool derives_days; /* its "late_days" were copies of earlier balances */
    bool has_corrections;
};

/* ---- Cells --------------------------------------------------------------*/

static char *cell_under(const struct import *import, const char *heading)
{
    return grades_cell(&import->table, import->row, heading);
}

static json_t *list_under(const struct import *import, const char *heading)
{
    return grades_list(&import->table, import->row, heading);
}

static bool is_filled(const char *cell)
{
    return cell[0] != '\0' && strcmp(cell, "-") != 0;
}

/* ---- An upload ----------------------------------------------------------*/

/* The files of 0.2 show only whether a part earned anything. */
static void add_earnings(const struct import *import, json_t *upload)
{
    json_t *earned = json_object();
    for (size_t k = 0; k < import->table.columns; k++) {
        char *heading = table_cell(&import->table, import->table.first - 1, k);
        char *cell = table_cell(&import->table, import->row, k);
        double points = 0;
        json_object_set_new(
            earned, heading,
            json_boolean(table_number(cell, &points) && points > 0));
        free(cell);
        free(heading);
    }
    json_object_set_new(upload, "earned_in", earned);
}

static void add_passes(const struct import *import, json_t *upload)
{
    json_t *failed = list_under(import, "notpassed");
    const char *first = json_string_value(json_array_get(failed, 0));
    if (!first || strcmp(first, NOT_PASSED_ALL) != 0) {
        json_object_set_new(upload, "passed_any", json_true());
        json_object_set(upload, "not_passed", failed);
    }
    if (table_column(&import->table, "notpassed") < 0) {
        add_earnings(import, upload);
    }
    json_decref(failed);
}

static void add_report(const struct import *import, const char *submission,
                       json_t *upload)
{
    char *path =
        text_of("%s/reports/%s/report.json", import->folder, submission);
    json_t *report = file_json(path);
    free(path);
    members_copy(upload, report,
                 (const char *[]){"corrections", "late_days_used", NULL});

    /* Up to 0.7, only the report had the times of single parts, and repairs
     * took free days. */
    const json_t *part;
    for (size_t i = 0;
         !import->is_from_0_8 && (part = member_at(report, "parts", i)); i++) {
        time_t when = STANDING_ON_TIME;
        if (member_flag(part, "on_time") ||
            timestamp_read(member_text(part, "submitted"), &when)) {
            standing_set(upload, "report_times", member_text(part, "name"),
                         when);
        }
    }
    if (!import->is_from_0_8 && json_object_get(report, "passed_later") &&
        member_number(report, "late_days_used") > 0) {
        json_object_set_new(upload, "spent_days_on_repair", json_true());
    }
    json_decref(report);
}

static bool add_time(const struct import *import, json_t *upload)
{
    char *cell = cell_under(import, "submitted");
    time_t when = STANDING_ON_TIME;
    const char *flaw = is_filled(cell) && strcasecmp(cell, "on time") != 0
                           ? timestamp_parse(cell, import->hints, &when)
                           : NULL;
    if (flaw) {
        table_complain(&import->table, import->row, "'%s' %s", cell, flaw);
    } else if (is_filled(cell)) {
        standing_set(upload, "submitted", "", when);
    }
    free(cell);
    return !flaw;
}

static bool add_balance(const struct import *import, json_t *upload)
{
    double days = 0;
    char *cell = cell_under(import, "latedaysleft");
    bool ok = !is_filled(cell) || (table_number(cell, &days) && days >= 0) ||
              table_complain(&import->table, import->row,
                             "'%s' must be a number of days", cell);
    if (ok && is_filled(cell)) {
        member_set_number(upload, "late_days_left", days);
    }
    free(cell);
    return ok;
}

static void add_grants(const struct import *import, const char *submission,
                       json_t *upload)
{
    const json_t *results = import->results;
    json_object_update(
        upload,
        json_object_get(json_object_get(results, "extensions"), submission));
    if (import->derives_days) {
        json_object_del(upload, "late_days");
    }

    const json_t *times =
        json_object_get(json_object_get(results, "times"), submission);
    json_object_set_new(upload, "submitted", json_deep_copy(times));
}

/* NULL: a line says which cell is wrong. */
static json_t *upload_of(const struct import *import, const char *submission)
{
    json_t *upload = json_object();
    char *status = cell_under(import, "status"),
         *score = cell_under(import, "score");
    bool is_missing = strcmp(status, grade_status_word(GRADE_MISSING)) == 0;
    bool is_unknown = strcmp(status, grade_status_word(GRADE_NOT_GRADED)) == 0;

    add_grants(import, submission, upload);
    if (!is_missing) {
        json_object_set_new(upload, "status", json_string(status));
    }
    if (is_unknown && !is_filled(score)) {
        json_object_set_new(upload, "is_unsettled", json_true());
    }
    if (!is_missing && !is_unknown) {
        add_passes(import, upload);
    }
    if (!is_missing && import->folder &&
        (import->has_corrections || !import->is_from_0_8)) {
        add_report(import, submission, upload);
    }
    free(score);
    free(status);

    if (!add_balance(import, upload) ||
        (!is_missing && !add_time(import, upload))) {
        json_decref(upload);
        return NULL;
    }
    return upload;
}

/* ---- Its people ---------------------------------------------------------*/

/* grades.csv has one id of each person, and the grade book may have more. */
static json_t *person_of(const struct import *import, const char *name,
                         const char *id)
{
    json_t *person = ids_new();
    const json_t *identity = json_object_get(import->book, id);
    member_set_text(person, "name", name[0] ? name : id);
    ids_add_name(person, name);
    ids_add_row(person, identity);
    if (!member_is(identity, "participant", id)) {
        ids_add(person, ID_OTHER, id);
    }

    /* The reason of a personal correction was not recorded. */
    char *key = text_of("%s/%s", id, name);
    if (json_object_get(json_object_get(import->results, "people"), key)) {
        json_object_set_new(person, "own",
                            json_pack("{s:[{}]}", "corrections"));
    }
    free(key);
    return person;
}

/* A team's row lists its members, and only the ids that exist. */
static void add_people(const struct import *import, const char *submission,
                       json_t *upload)
{
    json_t *people = json_object_get(import->deadline, "people");
    json_t *uploads = json_object_get(import->deadline, "uploads");
    json_t *names = list_under(import, "name"), *ids = list_under(import, "id");
    bool is_missing = !json_object_get(upload, "status");
    size_t count = json_array_size(names);

    if (!is_missing && !json_object_get(uploads, submission)) {
        json_object_set(uploads, submission, upload);
        if (count > 1) {
            json_array_append_new(
                people, json_pack("{s:s, s:s, s:b}", "name", submission,
                                  "submission", submission, "is_team", true));
        }
    }

    for (size_t i = 0; i < count || i == 0; i++) {
        const char *name = json_string_value(json_array_get(names, i));
        const char *id = json_array_size(ids) == count || count == 0
                             ? json_string_value(json_array_get(ids, i))
                             : NULL;
        json_t *person =
            person_of(import, name ? name : submission, id ? id : "");
        if (is_missing) {
            json_t *own = json_copy(upload);
            json_object_update(own, json_object_get(person, "own"));
            json_object_set_new(person, "own", own);
        } else {
            member_set_text(person, "submission", submission);
        }
        json_array_append_new(people, person);
    }
    json_decref(ids);
    json_decref(names);
}

static bool read_rows(struct import *import)
{
    bool ok = true;
    for (import->row = import->table.first;
         ok && import->row < import->table.count; import->row++) {
        char *submission = cell_under(import, "submission");
        json_t *upload = NULL;
        if (is_filled(submission)) {
            upload = upload_of(import, submission);
            ok = upload != NULL;
        }
        if (upload) {
            add_people(import, submission, upload);
        }
        json_decref(upload);
        free(submission);
    }
    return ok;
}

/* ---- The batch ----------------------------------------------------------*/

static bool read_book(struct import *import)
{
    if (!import->folder || !file_exists(import->folder, "gradebook.csv")) {
        return true;
    }

    char *path = text_of("%s/gradebook.csv", import->folder);
    struct table book;
    bool ok =
        table_read(&book, (struct table_file){.path = path, .is_old = true},
                   HEADINGS_OF_PEOPLE);
    import->book = json_object();
    for (size_t row = book.first; ok && row < book.count; row++) {
        json_t *identity = matching_identity(&book, row, NULL);
        const char *id = json_string_value(member_at(identity, "ids", 0));
        if (id) {
            json_object_set(import->book, id, identity);
        }
        json_decref(identity);
    }

    table_free(&book);
    free(path);
    return ok;
}

/* Any heading may be a part's. */
static void add_parts(const struct import *import)
{
    json_t *parts = json_array();
    for (size_t k = 0; k < import->table.columns; k++) {
        char *heading = table_cell(&import->table, import->table.first - 1, k);
        json_array_append_new(parts, json_string(heading));
        free(heading);
    }
    json_object_set(import->deadline, "parts", parts);
    json_object_set_new(import->deadline, "lab_parts", parts);
}

static void add_tests(const struct import *import, const char *hash)
{
    json_t *report = earlier_report_with_hash(import->folder, hash);
    json_t *tests = json_object(), *known = json_object();
    const json_t *row;
    for (size_t i = 0; (row = member_at(report, "tests", i)); i++) {
        member_set_text(tests, member_text(row, "name"),
                        member_text(row, "part"));
        json_object_set_new(known, member_text(row, "name"), json_true());
    }

    if (report) {
        json_object_set(import->deadline, "tests", tests);
        json_object_set(import->deadline, "lab_tests", known);
    }
    json_decref(known);
    json_decref(tests);
    json_decref(report);
}

static void add_terms(const struct import *import)
{
    json_t *deadline = import->deadline;
    const char *hash =
        member_text(json_object_get(import->results, "terms"), "rubric_hash");
    const char *extensions = links_option(import->command, "--extensions");
    member_set_text(deadline, "rubric_hash", hash);
    member_set_text(deadline, "lab", links_option(import->command, "--lab"));
    member_set_text(deadline, "zone", links_option(import->command, "--zone"));
    json_object_set(deadline, "names",
                    json_object_get(import->command, "names"));
    if (!json_object_get(import->results, "extensions")) {
        member_set_text(deadline, "unrecorded_extensions", extensions);
    }
    add_tests(import, hash);

    /* With all inputs known, free days are derived, and the balance is unused.
     */
    char *path =
        import->is_from_0_8 ? kept_rubric_path(import->folder, hash) : NULL;
    json_t *kept = path ? file_json(path) : NULL;
    if (kept) {
        deadline_add_schedule(deadline, kept);
    }
    json_decref(kept);
    free(path);
}

json_t *import_deadline(struct table_file grades, const char *folder,
                        struct time_hints hints)
{
    struct import import = {.folder = folder,
                            .hints = hints,
                            .deadline =
                                json_pack("{s:{}, s:[]}", "uploads", "people")};
    if (folder) {
        import.command = out_folder_command(folder);
        import.results = results_read(folder);
        import.is_from_0_8 = json_object_get(import.results, "times") != NULL;
        import.derives_days = links_grant_only_balances(import.command, folder);
        import.has_corrections = file_exists(folder, "corrections.csv");
        add_terms(&import);
    }

    bool ok = table_read(&import.table, grades, HEADINGS_OF_PEOPLE);
    if (ok && !matching_is_grades(&import.table)) {
        complain("%s is not the grades.csv of a batch; regrade that folder to "
                 "restore it",
                 grades.path);
        ok = false;
    }
    ok = ok && read_book(&import) && read_rows(&import);
    if (ok) {
        add_parts(&import);
        deadline_finish(import.deadline);
    } else {
        json_decref(import.deadline);
    }

    table_free(&import.table);
    json_decref(import.book);
    json_decref(import.results);
    json_decref(import.command);
    return ok ? import.deadline : NULL;
}
