/* import_uploads.c - recovers the sources and times of a batch's uploads.
 * Layer: tester/grade/term. See import_uploads.h. */
#include "tester/grade/term/import_uploads.h"

#include "base/owned.h"
#include "tester/grade/class/download.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/class/resubmissions.h"
#include "tester/grade/standing.h"
#include "tester/grade/term/intake.h"
#include "tester/run/intake/submission.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

/* ---- Sources --------------------------------------------------------------*/

static void add_hash(const struct old_batch *batch, struct student *student)
{
    OWNED char *path =
        text_of("%s/reports/%s/report.json", batch->folder, student->name);
    json_auto_t *report = file_json(path);
    json_object_del(student->facts, "content");
    json_object_del(student->facts, "file");
    members_copy(student->facts, report,
                 (const char *[]){"sources_hash", NULL});
    if (!json_object_get(student->facts, "tag")) {
        tag_set(student, member_text(report, "sources_hash"));
    }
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

bool import_sources(const struct old_batch *batch, const struct due_terms *own,
                    struct roster *roster)
{
    struct roster download = {.layout = LAYOUT_PLAIN};
    OWNED char *path =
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
    return ok;
}

/* ---- Times ----------------------------------------------------------------*/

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

void import_times(const struct term *term, const struct old_batch *batch,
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
