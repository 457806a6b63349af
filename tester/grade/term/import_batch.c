/* import_batch.c - adds one batch to the record that an import is making.
 * Layer: tester/grade/term. See import_batch.h. */
#include "tester/grade/term/import_batch.h"

#include <string.h>
#include <unistd.h>

#include "tester/grade/class/class_list.h"
#include "tester/grade/class/corrections.h"
#include "tester/grade/class/deadline.h"
#include "tester/grade/class/download.h"
#include "tester/grade/class/given_table.h"
#include "tester/grade/class/matching.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/class/people.h"
#include "tester/grade/class/resubmissions.h"
#include "tester/grade/class/upload_tree.h"
#include "tester/grade/kept_rubric.h"
#include "tester/grade/remarks.h"
#include "tester/grade/revision.h"
#include "tester/grade/standing.h"
#include "tester/grade/term/due_terms.h"
#include "tester/grade/term/intake.h"
#include "tester/run/intake/submission.h"
#include "tester/run/setup/selection.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

/* ---- The terms ------------------------------------------------------------*/

/* A test runs its seeds in order. */
static json_t *first_seeds_of(const json_t *report)
{
    json_t *seeds = json_pack("[n, n]");
    const json_t *row;
    for (size_t i = 0; (row = member_at(report, "tests", i)); i++) {
        bool is_open =
            member_is(row, "feedback", feedback_words[FEEDBACK_MESSAGE]) ||
            member_is(row, "feedback", feedback_words[FEEDBACK_PICTURE]);
        json_t *seed = json_object_get(member_at(row, "runs", 0), "seed");
        if (json_is_string(seed) &&
            json_is_null(json_array_get(seeds, is_open))) {
            json_array_set(seeds, is_open, seed);
        }
    }
    return seeds;
}

/* The report that the batch has in hand may be that of code which never ran. */
static json_t *seeds_of(const struct old_batch *batch)
{
    json_t *seeds = first_seeds_of(batch->report);
    struct listing reports = listing_of(text_of("%s/reports", batch->folder));
    for (int i = 0;
         i < reports.count && (json_is_null(json_array_get(seeds, 0)) ||
                               json_is_null(json_array_get(seeds, 1)));
         i++) {
        char *path = text_of("%s/%s/report.json", reports.path,
                             reports.entries[i]->d_name);
        json_t *report = file_json(path), *own = first_seeds_of(report);
        for (size_t k = 0; k < 2; k++) {
            if (json_is_null(json_array_get(seeds, k))) {
                json_array_set(seeds, k, json_array_get(own, k));
            }
        }
        json_decref(own);
        json_decref(report);
        free(path);
    }
    listing_free(&reports);
    return seeds;
}

static json_t *deadline_of(const struct term *term,
                           const struct old_batch *batch)
{
    static const char *const options[] = {
        "--seeds",      "--search", "--policy",
        "--time-limit", "--race",   "--every-access",
        "--verify",     "--zone",   NULL};
    const struct due *due = batch->due;
    json_t *kept = json_object(), *grader = json_object();
    for (const char *const *name = options; *name; name++) {
        const char *value = out_folder_option(batch->command, *name);
        json_object_set_new(kept, *name, value ? json_string(value) : NULL);
    }
    members_copy(grader, batch->report,
                 (const char *[]){"program", "build", NULL});
    member_set_text(grader, "cc", member_text(batch->report, "built_with"));

    return json_pack("{s:s, s:s, s:s, s:o, s:o, s:o, s:o, s:b, s:{}, s:[]}",
                     "name", due->name, "lab", due->lab, "rubric_hash",
                     member_text(batch->report, "rubric_hash"), "definition",
                     revision_definition(&term->course, due->lab),
                     "first_seeds", seeds_of(batch), "options", kept, "grader",
                     grader, "is_pinned", true, "uploads", "people");
}

/* Version 0.1 kept no rubric. Its reports have the tests and their points, and
 * the course has the rest. NULL: a line says why that is not possible. */
static json_t *rubric_from_course(const struct term *term,
                                  const struct old_batch *batch)
{
    struct options options = *term->options;
    struct rubric rubric = {.count = 0};
    const json_t *tests = json_object_get(batch->report, "tests");
    options.grade.lab = batch->due->lab;
    options.grade.expand = true;
    bool is_read = selection_rubric(&options, &rubric);

    size_t kept = 0;
    for (size_t i = 0; is_read && i < rubric.count; i++) {
        const json_t *row = element_with(tests, "name", rubric.items[i].name);
        if (row) {
            rubric.items[kept] = rubric.items[i];
            rubric.items[kept++].points = member_number(row, "max_score");
        }
    }
    rubric.count = kept;

    json_t *expanded =
        kept == json_array_size(tests) ? rubric_expanded(&rubric) : NULL;
    if (is_read && !expanded) {
        complain(
            "%s has kept no rubric, and the lab %s lacks some of its tests; "
            "name the batch's rubric for that lab in %s",
            batch->folder, batch->due->lab, term->course.path);
    }
    json_object_del(expanded, "secret");
    rubric_free(&rubric);
    return expanded;
}

/* Before 0.10, a kept rubric had only the paths of its scenarios. */
static bool keep_scenario(const struct old_batch *batch, const char *scenario,
                          const char *folder, const char *rubric)
{
    char *copy = kept_rubric_scenario(rubric, scenario);
    char *found = old_batch_find(batch, scenario);
    found = found
                ? found
                : text_of("%s/../%s", batch->folder, text_base_name(scenario));

    struct bytes content = {NULL, 0};
    bool ok = file_exists(folder, copy) ||
              !file_read(found, SIZE_MAX, &content) ||
              file_write(folder, copy, content);
    bytes_free(&content);
    free(found);
    free(copy);
    return ok;
}

static bool keep_rubric(const struct term *term, const struct old_batch *batch,
                        const char *folder)
{
    char *name =
        text_of("rubrics/%s.json", member_text(batch->report, "rubric_hash"));
    json_t *rubric = batch->rubric ? json_incref(batch->rubric)
                                   : rubric_from_course(term, batch);
    bool ok = rubric && file_format(folder, name, text_write_json, rubric);

    const json_t *part, *row;
    for (size_t i = 0; (part = member_at(rubric, "parts", i)); i++) {
        for (size_t k = 0; ok && (row = member_at(part, "tests", k)); k++) {
            ok = !json_object_get(row, "scenario") ||
                 keep_scenario(batch, member_text(row, "scenario"), folder,
                               name);
        }
    }

    json_decref(rubric);
    free(name);
    return ok;
}

static bool copy_folder(const struct old_batch *batch, const char *name,
                        const char *to)
{
    char *from = text_of("%s/%s", batch->folder, name);
    char *copy = text_of("%s/%s", to, name);
    bool ok = folder_duplicate(from, copy);
    free(copy);
    free(from);
    return ok;
}

/* ---- The uploads ----------------------------------------------------------*/

static void add_hash(const struct old_batch *batch, struct student *student)
{
    char *path =
        text_of("%s/reports/%s/report.json", batch->folder, student->name);
    json_t *report = file_json(path);
    json_object_del(student->facts, "content");
    json_object_del(student->facts, "file");
    members_copy(student->facts, report,
                 (const char *[]){"sources_hash", NULL});
    if (!json_object_get(student->facts, "tag")) {
        tag_set(student, member_text(report, "sources_hash"));
    }
    json_decref(report);
    free(path);
}

/* The download may be a later deadline's by now. */
static bool take_sources(const struct due_terms *own, struct student *student,
                         const struct student *found)
{
    struct assignment assignment = assignment_of(&own->terms.rubric);
    struct submission submission;
    bool is_same =
        submission_read(&submission, found->path, &assignment) &&
        submission.refusal[0] == '\0' &&
        (member_is(student->facts, "sources_hash", submission.hash.hex) ||
         member_is(student->facts, "sources_hash", submission.first_hash.hex));
    submission_free(&submission);
    if (!is_same) {
        return true;
    }

    free(student->path);
    student->path = lab_xstrdup(found->path);
    resubmissions_describe(student);
    return intake_keep_sources(student, own->out);
}

static bool add_sources(const struct old_batch *batch,
                        const struct due_terms *own, struct roster *roster)
{
    struct roster download = {.layout = LAYOUT_PLAIN};
    char *path =
        old_batch_find(batch, out_folder_option(batch->command, "--impl"));
    if (path &&
        download_read(&download, &(struct download){path, .quiet = true})) {
        roster->layout = download.layout;
    }

    bool ok = true;
    for (size_t i = 0; ok && i < roster->student_count; i++) {
        struct student *student = roster->students[i];
        const struct student *found = roster_find(&download, student->name);
        add_hash(batch, student);
        if (found && found->upload && !student->upload) {
            student->upload = lab_xstrdup(found->upload);
        }
        ok = !found || take_sources(own, student, found);
    }

    roster_free(&download);
    free(path);
    return ok;
}

/* Up to 0.7, a report also had the times that came from earlier batches. */
static void drop_inherited_times(const struct term *term, const struct due *own,
                                 json_t *standing)
{
    const char *part, *name;
    json_t *when, *upload, *times = json_object_get(standing, "submitted");
    void *next;
    json_object_foreach_safe(times, next, part, when)
    {
        bool is_inherited = false;
        for (const struct due *due = term->dues; part[0] && due < own; due++) {
            json_t *uploads = json_object_get(due->recorded, "uploads");
            json_object_foreach(uploads, name, upload)
            {
                is_inherited |= due->lab == own->lab &&
                                standing_get(upload, "submitted", "") ==
                                    (time_t)json_number_value(when);
            }
        }
        if (is_inherited) {
            json_object_del(times, part);
        }
    }
}

static void settle_times(const struct term *term, const struct old_batch *batch,
                         const struct staff_tables *tables)
{
    for (size_t i = 0; i < tables->roster->student_count; i++) {
        json_t *standing = tables->roster->students[i]->standing;
        if (!old_batch_has_record(batch) &&
            !json_object_get(batch->results, "times") &&
            out_folder_has_link(batch->command)) {
            drop_inherited_times(term, batch->due, standing);
        }

        /* A batch without times deducted nothing. */
        if (tables->deadline != 0 &&
            json_object_size(json_object_get(standing, "submitted")) == 0) {
            standing_set(standing, "submitted", "", STANDING_ON_TIME);
        }
    }
}

/* ---- Decisions that a release did not record ------------------------------*/

/* Its times may be newer than the grades, so only its extensions count. */
static bool read_worksheet(const struct staff_tables *tables, const char *path)
{
    const struct roster *roster = tables->roster;
    struct table table;
    bool is_worksheet =
        table_read(&table, (struct table_file){path, .is_old = true},
                   HEADINGS_OF_PEOPLE) &&
        staff_tables_is_worksheet(&table);
    table_free(&table);

    json_t *times = json_array();
    for (size_t i = 0; i < roster->student_count; i++) {
        json_array_append_new(times,
                              json_deep_copy(roster->students[i]->standing));
    }
    bool ok = !is_worksheet || staff_tables_read_times(tables, path, "");
    for (size_t i = 0; i < roster->student_count; i++) {
        members_copy(roster->students[i]->standing, json_array_get(times, i),
                     (const char *[]){"submitted", NULL});
    }
    json_decref(times);
    return ok;
}

static bool read_old_tables(const struct old_batch *batch,
                            struct staff_tables tables)
{
    bool lacks_extensions = !old_batch_has_extensions(batch);
    const char *named = lacks_extensions
                            ? out_folder_option(batch->command, "--extensions")
                            : NULL;
    named = named && strcmp(text_base_name(named), "grades.csv") != 0 ? named
                                                                      : NULL;
    char *extensions = old_batch_find(batch, named);
    char *times = lacks_extensions
                      ? old_batch_find(batch, out_folder_option(batch->command,
                                                                "--submitted"))
                      : NULL;
    char *corrections = text_of("%s/" OUT_CORRECTIONS, batch->folder);

    struct options options = *tables.options;
    options.grade.old_tables = (const char *[]){
        corrections, extensions ? extensions : "", times, NULL};
    options.grade.corrections =
        (struct decision_files){{corrections},
                                !old_batch_has_record(batch) &&
                                    out_folder_has_corrections(batch->folder)};
    tables.options = &options;
    tables.hints.order = out_folder_option(batch->command, "--dates");

    if (named && !extensions) {
        complain("%s was graded with --extensions %s, which is gone, and that "
                 "release kept no copy; restore the file",
                 batch->folder, named);
    }
    bool ok = (!named || (extensions &&
                          staff_tables_read_extensions(&tables, extensions))) &&
              (!times || text_ends_with(times, ".json") ||
               read_worksheet(&tables, times)) &&
              corrections_read(&tables);

    free(corrections);
    free(times);
    free(extensions);
    return ok;
}

/* ---- The deadline ---------------------------------------------------------*/

/* Each section's grade book may list the whole class. */
static bool add_person(json_t *all, const struct people *people,
                       struct person_at who)
{
    const json_t *person = people_entry(people, who);
    struct person_at same;
    if (!people_find(people, who, 0, &same)) {
        return json_array_append(all, (json_t *)person) == 0;
    }

    json_t *other = json_array_get(all, same.index);
    if (!json_object_get(person, "submission")) {
        json_object_update_missing(other, (json_t *)person);
        return true;
    }
    return !json_object_get(other, "submission") &&
           json_object_update(other, (json_t *)person) == 0;
}

static bool add_class(const struct old_batch *batch, json_t *class)
{
    json_t *deadline = batch->due->recorded, *before = json_deep_copy(deadline);
    json_t *both = json_pack("[o, O]", before, class);
    json_t *uploads = json_object_get(deadline, "uploads");
    struct people *people = people_join(both);

    size_t count = json_object_size(uploads) +
                   json_object_size(json_object_get(class, "uploads"));
    json_object_update(uploads, json_object_get(class, "uploads"));
    bool ok = json_object_size(uploads) == count;
    for (size_t i = 0; ok && member_at(class, "people", i); i++) {
        ok = add_person(json_object_get(deadline, "people"), people,
                        (struct person_at){1, i});
    }
    members_copy(deadline, class, (const char *[]){"layout", "platform", NULL});

    if (!ok) {
        complain(
            "%s and an earlier folder are both batches of %s, with some of "
            "the same students; name only the one that counts",
            batch->folder, batch->due->name);
    }
    people_free(people);
    json_decref(both);
    return ok;
}

static bool read_class(const struct term *term, const struct old_batch *batch,
                       const struct due_terms *own)
{
    struct records records = {.last = old_batch_class(batch)};
    if (!records.last) {
        return false;
    }

    deadline_get_class(records.last, "", &records.roster);
    struct staff_tables tables = records_tables(&records, &own->terms);
    bool ok = add_sources(batch, own, &records.roster) &&
              read_old_tables(batch, tables);
    if (ok) {
        settle_times(term, batch, &tables);
        deadline_set_class(records.last, &records.roster);
        ok = add_class(batch, records.last);
    }

    records_free(&records);
    return ok;
}

bool import_batch(const struct term *term, const struct old_batch *batch)
{
    struct due *due = batch->due;
    char *folder = term_record_of(term, due);
    bool ok = copy_folder(batch, "rubrics", folder) &&
              keep_rubric(term, batch, folder);
    free(folder);
    due->recorded = due->recorded ? due->recorded : deadline_of(term, batch);

    struct due_terms own = {.out = NULL};
    remarks_hold();
    ok = ok && due_terms_open(&own, term, due) &&
         read_class(term, batch, &own) &&
         copy_folder(batch, "reports", own.out) &&
         copy_folder(batch, "earlier", own.out) &&
         copy_folder(batch, "removed", own.out) &&
         copy_folder(batch, "programs", term->record);
    if (ok) {
        due_terms_record(&own, term, due->recorded);
        member_set_text(due->recorded, "zone", own.terms.options.grade.zone);
        printf("%s becomes the deadline %s\n", batch->folder, due->name);
    }

    due_terms_close(&own);
    return ok;
}

/* ---- The grade book -------------------------------------------------------*/

/* Before 0.10, the batch's own file was the whole export with the new scores.
 */
static char *path_of_book(const struct old_batch *batch, bool *is_old)
{
    char *own = text_of("%s/" OUT_BOOK, batch->folder);
    *is_old = !out_folder_wrote_book(batch->folder);
    char *path = *is_old ? lab_xstrdup(own) : given_table_path(own);
    free(own);

    if (access(path, F_OK) != 0) {
        free(path);
        return NULL;
    }
    return path;
}

static void take_rows(json_t *deadline, const struct roster *roster,
                      const struct gradebook *book)
{
    json_t *person;
    for (size_t i = 0; (person = member_at(deadline, "people", i)); i++) {
        if (roster->people[i]->book_row != 0) {
            member_set_number(person, "book_row",
                              (double)roster->people[i]->book_row);
        }
    }

    char *heading =
        table_cell(&book->table, book->table.first - 1, book->column);
    json_object_set_new(deadline, "book",
                        json_pack("{s:s}", "column", heading));
    free(heading);
}

bool import_book(const struct term *term, const struct old_batch *batch)
{
    bool is_old;
    json_t *deadline = batch->due->recorded, *person;
    char *path = path_of_book(batch, &is_old);
    for (size_t i = 0; (person = member_at(deadline, "people", i)); i++) {
        json_object_del(person, "book_row");
    }
    if (!path) {
        return true;
    }

    struct options options = {
        .grade = {.gradebook = path,
                  .column = out_folder_option(batch->command, "--column"),
                  .encoding = out_folder_option(batch->command, "--encoding"),
                  .old_tables = (const char *[]){is_old ? path : NULL, NULL}}};
    options.grade.column = options.grade.column
                               ? options.grade.column
                               : intake_column(term, batch->due, NULL);
    struct records records = {.last = NULL};
    deadline_get_class(deadline, "", &records.roster);

    struct gradebook *book = &records.book;
    bool ok =
        gradebook_read(book, &options, member_text(batch->report, "title")) &&
        class_list_merge(&records.roster, &book->table, (int)book->column);
    if (ok) {
        char *folder = term_record_of(term, batch->due);
        take_rows(deadline, &records.roster, book);
        ok = intake_keep_book(book, &options, folder, deadline);
        free(folder);
    }

    records_free(&records);
    free(path);
    return ok;
}
