/* old_class.c - recovers who handed in what from a batch's files.
 * Layer: tester/grade/term. See old_class.h. */
#include "tester/grade/term/old_class.h"

#include <string.h>
#include <unistd.h>

#include "base/owned.h"
#include "tester/grade/class/deadline_file.h"
#include "tester/grade/class/ids.h"
#include "tester/grade/class/matching.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/points.h"
#include "tester/grade/standing.h"
#include "tester/grade/status.h"
#include "tester/grade/term/grades_cells.h"
#include "tester/util/files.h"
#include "tester/util/text.h"
#include "tester/util/timestamp.h"

/* Its grades.csv, and the class that is being recovered from it. */
struct import {
    const struct old_batch *batch;
    json_t *book; /* the rows of its grade book, by their first id; or NULL */
    struct table table;
    size_t row;
    json_t *deadline;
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

/* Up to 0.7, only the report had the times of single parts. */
static void add_times_of_parts(const struct import *import,
                               const char *submission, json_t *upload)
{
    char *path =
        text_of("%s/reports/%s/report.json", import->batch->folder, submission);
    json_auto_t *report = file_json(path);
    free(path);

    const json_t *part;
    for (size_t i = 0; (part = member_at(report, "parts", i)); i++) {
        time_t when = STANDING_ON_TIME;
        if ((member_flag(part, "on_time") ||
             timestamp_read(member_text(part, "submitted"), &when)) &&
            when != standing_get(upload, "submitted", "")) {
            standing_set(upload, "submitted", member_text(part, "name"), when);
        }
    }
}

static bool add_time(const struct import *import, json_t *upload)
{
    OWNED char *cell = cell_under(import, "submitted");
    time_t when = STANDING_ON_TIME;
    const char *flaw =
        is_filled(cell) && strcasecmp(cell, "on time") != 0
            ? timestamp_parse(cell, (struct time_hints){NULL, NULL}, &when)
            : NULL;
    if (flaw) {
        table_complain(&import->table, import->row, "'%s' %s", cell, flaw);
    } else if (is_filled(cell)) {
        standing_set(upload, "submitted", "", when);
    }
    return !flaw;
}

/* Free days from a grades.csv were copies of a balance, which a term derives.
 */
static bool has_copied_days(const struct old_batch *batch)
{
    const char *path = out_folder_option(batch->command, "--extensions");
    return path && strcmp(text_base_name(path), "grades.csv") == 0;
}

static void add_grants(const struct import *import, const char *submission,
                       json_t *upload)
{
    const json_t *results = import->batch->results;
    json_object_update(
        upload,
        json_object_get(json_object_get(results, "extensions"), submission));
    if (has_copied_days(import->batch)) {
        json_object_del(upload, "late_days");
    }

    const json_t *times =
        json_object_get(json_object_get(results, "times"), submission);
    json_object_set_new(upload, "submitted", json_deep_copy(times));
}

/* It has no "status" if nothing was handed in. NULL: a line says which cell is
 * wrong. */
static json_t *upload_of(const struct import *import, const char *submission)
{
    json_t *upload = json_object();
    char *status = cell_under(import, "status");
    bool is_missing = strcmp(status, grade_status_word(GRADE_MISSING)) == 0;
    member_set_text(upload, "status", is_missing ? NULL : status);
    free(status);

    add_grants(import, submission, upload);
    if (!is_missing && !add_time(import, upload)) {
        json_decref(upload);
        return NULL;
    }

    if (!is_missing && !json_object_get(import->batch->results, "times")) {
        add_times_of_parts(import, submission, upload);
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
    member_set_text(person, "id", id);
    return person;
}

static bool has_person(const json_t *people, const json_t *person)
{
    bool has = false;
    for (size_t i = 0; !has && i < json_array_size(people); i++) {
        const json_t *other = json_array_get(people, i);
        has =
            json_object_get(person, "submission") &&
            member_is(other, "submission", member_text(person, "submission")) &&
            member_is(other, "name", member_text(person, "name")) &&
            (!json_object_get(other, "id") ||
             member_is(other, "id", member_text(person, "id")));
    }
    return has;
}

/* A list of the class takes a submission's name for its first person. So that
 * must be the member who handed it in, whose row may come later. */
static void insert_person(json_t *people, json_t *person)
{
    const char *submission = member_text(person, "submission");
    bool is_owner =
        submission[0] != '\0' && (member_is(person, "id", submission) ||
                                  member_is(person, "name", submission));
    size_t place = is_owner ? 0 : json_array_size(people);
    while (
        place < json_array_size(people) &&
        !member_is(json_array_get(people, place), "submission", submission)) {
        place++;
    }
    json_array_insert(people, place, person);
}

/* A team's row lists only the members who have no row of their own, and only
 * the ids that exist. */
static void add_people(const struct import *import, const char *submission,
                       json_t *upload)
{
    json_t *people = json_object_get(import->deadline, "people");
    json_t *uploads = json_object_get(import->deadline, "uploads");
    json_auto_t *names = list_under(import, "name"),
                *ids = list_under(import, "id");
    bool is_missing = !json_object_get(upload, "status");
    size_t count = json_array_size(names);
    bool has_one = is_missing || json_array_size(ids) > 0 ||
                   table_column(&import->table, "name") < 0;

    if (!is_missing && !json_object_get(uploads, submission)) {
        json_object_set(uploads, submission, upload);
    }

    for (size_t i = 0; i < count || (i == 0 && has_one); i++) {
        const char *name = json_string_value(json_array_get(names, i));
        const char *id = json_array_size(ids) == count || count == 0
                             ? json_string_value(json_array_get(ids, i))
                             : NULL;
        json_auto_t *person =
            person_of(import, name ? name : submission, id ? id : "");
        if (is_missing) {
            json_object_set(person, "own", upload);
        } else {
            member_set_text(person, "submission", submission);
        }
        if (!has_person(people, person)) { /* a member may have a second row */
            insert_person(people, person);
        }
    }
}

static size_t count_rows(const struct import *import, const char *submission)
{
    const struct table *table = &import->table;
    size_t count = 0;
    for (size_t row = table->first; row < table->count; row++) {
        OWNED char *cell = grades_cell(table, row, "submission");
        count += strcmp(cell, submission) == 0;
    }
    return count;
}

/* Find the score that the batch wrote into this row, which is NULL for none.
 * False: it has not recorded that. */
static bool find_given_score(const struct import *import,
                             const char *submission, const json_t **score)
{
    const json_t *results = import->batch->results;
    const json_t *people = json_object_get(results, "people");
    const json_t *result =
        json_object_get(json_object_get(results, "submissions"), submission);
    OWNED char *id = cell_under(import, "id"),
               *name = cell_under(import, "name");
    OWNED char *key = text_of("%s/%s", id, name);

    *score = json_object_get(people, key);
    if (!*score && !member_flag(result, "removed")) {
        *score = json_object_get(result, "score");
    }

    /* The first releases recorded only the scores of submissions. */
    return people || (result && count_rows(import, submission) == 1);
}

/* The term derives each score from the reports, and so would undo an edit. */
static bool has_given_score(const struct import *import, const char *submission)
{
    const json_t *given;
    OWNED char *cell = cell_under(import, "score");
    OWNED char *status = cell_under(import, "status");

    /* For such a row, the batch remembers the score from before the fault. */
    bool is_unsettled =
        !is_filled(cell) &&
        strcmp(status, grade_status_word(GRADE_NOT_GRADED)) == 0;
    if (is_unsettled || !find_given_score(import, submission, &given)) {
        return true;
    }

    double score;
    if (given ? table_number(cell, &score) &&
                    points_rounded(score) ==
                        points_rounded(json_number_value(given))
              : !is_filled(cell)) {
        return true;
    }

    OWNED char *was =
        given ? text_of("%.9g", json_number_value(given)) : lab_xstrdup("none");
    return table_complain(&import->table, import->row,
                          "the score is '%s', but the batch gave %s; restore "
                          "that cell, and after the import enter your "
                          "correction in " COURSE_DECISIONS,
                          cell, was);
}

static bool read_rows(struct import *import)
{
    bool ok = true;
    for (import->row = import->table.first;
         ok && import->row < import->table.count; import->row++) {
        OWNED char *submission = cell_under(import, "submission");
        json_auto_t *upload = NULL;
        if (is_filled(submission)) {
            upload = upload_of(import, submission);
            ok = upload && has_given_score(import, submission);
        }
        if (upload) {
            add_people(import, submission, upload);
        }
    }
    return ok;
}

/* ---- Their ids ------------------------------------------------------------*/

static bool read_book(struct import *import)
{
    const char *folder = import->batch->folder;
    if (old_batch_has_record(import->batch) || !file_exists(folder, OUT_BOOK)) {
        return true;
    }

    OWNED char *path = text_of("%s/" OUT_BOOK, folder);
    struct table book;
    bool ok =
        table_read(&book, (struct table_file){.path = path, .is_old = true},
                   HEADINGS_OF_PEOPLE);
    import->book = json_object();
    for (size_t row = book.first; ok && row < book.count; row++) {
        json_auto_t *identity = matching_identity(&book, row, NULL);
        const char *id = json_string_value(member_at(identity, "ids", 0));
        if (id) {
            json_object_set(import->book, id, identity);
        }
    }

    table_free(&book);
    return ok;
}

/* The record of 0.9 lacks the id that grades.csv shows, which Moodle needs. */
static void add_shown_ids(json_t *recorded, const json_t *listed)
{
    json_t *person, *by_key = json_object();
    for (size_t i = 0; (person = member_at(listed, "people", i)); i++) {
        OWNED char *key = text_of("%s/%s", member_text(person, "submission"),
                                  member_text(person, "name"));
        json_object_update_missing_new(by_key, json_pack("{s:[]}", key));
        json_array_append(json_object_get(by_key, key), person);
    }

    for (size_t i = 0; (person = member_at(recorded, "people", i)); i++) {
        OWNED char *key = text_of("%s/%s", member_text(person, "submission"),
                                  member_text(person, "name"));
        json_t *namesakes = json_object_get(by_key, key);
        if (!member_flag(person, "is_team")) {
            members_copy(person, json_array_get(namesakes, 0),
                         (const char *[]){"id", NULL});
            json_array_remove(namesakes, 0);
        }
    }
    json_decref(by_key);
}

/* ---- Is anything lost? ----------------------------------------------------*/

static bool is_intact(const struct old_batch *batch, const char *submission,
                      const char *name, bool is_needed)
{
    OWNED char *path =
        text_of("%s/reports/%s/%s", batch->folder, submission, name);
    json_auto_t *report = file_json(path);
    bool is = report || (!is_needed && access(path, F_OK) != 0);
    if (!is) {
        complain("%s is missing or damaged; restore it, or grade that batch "
                 "again with the release that wrote it",
                 path);
    }

    return is;
}

/* An upload without its results would pass no test at the later deadlines. */
static bool has_reports(const struct old_batch *batch, json_t *uploads)
{
    const char *name;
    json_t *upload;
    bool has = true;
    json_object_foreach(uploads, name, upload)
    {
        bool was_graded =
            !member_is(upload, "status", grade_status_word(GRADE_NOT_GRADED));
        has = has && is_intact(batch, name, "report.json", was_graded) &&
              is_intact(batch, name, "student/report.json", false);
    }
    return has;
}

/* Returns false. */
static bool lacks_row(const struct old_batch *batch, const char *name)
{
    complain("%s/grades.csv lacks the row of '%s'; restore that file as the "
             "batch wrote it",
             batch->folder, name);
    return false;
}

static bool has_all_uploads(const struct old_batch *batch,
                            const json_t *uploads)
{
    const char *name;
    json_t *result, *results = json_object_get(batch->results, "submissions");
    json_object_foreach(results, name, result)
    {
        if (!member_flag(result, "removed") &&
            !json_object_get(uploads, name)) {
            return lacks_row(batch, name);
        }
    }
    return true;
}

/* A name that has the separator of a list is listed as two, so only a lack of
 * people counts. */
static bool has_all_people(const struct old_batch *batch,
                           const json_t *recorded, const json_t *listed)
{
    const json_t *person, *people = json_object_get(listed, "people");
    const char *lost = NULL;
    size_t count = 0;
    for (size_t i = 0; (person = member_at(recorded, "people", i)); i++) {
        const char *name = member_text(person, "name");
        if (!member_flag(person, "is_team")) {
            count++;
            lost = element_with(people, "name", name) ? lost : name;
        }
    }
    return !lost || count <= json_array_size(people) || lacks_row(batch, lost);
}

/* ---- The class ------------------------------------------------------------*/

/* The caller owns the result. */
static json_t *listed_class(const struct old_batch *batch)
{
    struct import import = {
        batch, .deadline = json_pack("{s:{}, s:[]}", "uploads", "people")};
    OWNED char *path = text_of("%s/grades.csv", batch->folder);
    bool ok =
        table_read(&import.table, (struct table_file){path, .is_old = true},
                   HEADINGS_OF_PEOPLE);
    if (ok && !matching_is_grades(&import.table)) {
        complain("%s is not the grades.csv of a batch; restore it", path);
        ok = false;
    }

    ok = ok && read_book(&import) && read_rows(&import);
    json_t *class = ok ? json_incref(import.deadline) : NULL;

    table_free(&import.table);
    json_decref(import.book);
    json_decref(import.deadline);
    return class;
}

json_t *old_class_read(const struct old_batch *batch)
{
    json_t *class = listed_class(batch),
           *uploads = json_object_get(class, "uploads");
    if (!class || !has_all_uploads(batch, uploads) ||
        !has_reports(batch, uploads)) {
        json_decref(class);
        return NULL;
    }
    if (!old_batch_has_record(batch)) {
        return class;
    }

    json_t *recorded =
        deadline_file_read(batch->folder, DEADLINE_OF_BATCH,
                           "name the original folder, or restore that file");
    add_shown_ids(recorded, class);
    if (!has_all_people(batch, recorded, class)) {
        json_decref(recorded);
        recorded = NULL;
    }
    json_decref(class);
    return recorded;
}
