/* strict.c - where a deadline stops instead of guessing.
 * Layer: tester/grade/term. See strict.h. */
#include "tester/grade/term/strict.h"

#include "base/owned.h"
#include "tester/grade/class/resubmissions.h"
#include "tester/grade/revision.h"
#include "tester/grade/term/intake.h"
#include "tester/grade/term/uploads.h"
#include "tester/util/text.h"

/* Members of a recorded deadline. */
#define IS_STRICT     "is_strict"
#define FILLED_COLUMN "filled_column"

bool due_is_strict(const struct due *due)
{
    return !due->recorded || member_flag(due->recorded, IS_STRICT);
}

void strict_record(const struct due *due, const struct gradebook *book,
                   json_t *deadline)
{
    if (!due_is_strict(due)) {
        return;
    }

    json_object_set_new(deadline, IS_STRICT, json_true());
    if (book->table.path) {
        OWNED char *heading = gradebook_heading(book);
        json_object_set_new(deadline, FILLED_COLUMN, json_string(heading));
    }
}

/* ---- The Raft below a service ---------------------------------------------*/

/* A course's null restores the default, which is no choice. */
static bool is_set(const json_t *definition, const char *member)
{
    const json_t *value =
        json_object_get(json_object_get(definition, "changes"), member);
    return value ? !json_is_null(value)
                 : json_object_get(json_object_get(definition, "file"),
                                   member) != NULL;
}

bool strict_needs_raft(const struct term *term, const struct due *due,
                       const struct rubric *rubric)
{
    bool has_service = false;
    for (size_t i = 0; i < rubric->count; i++) {
        has_service |= item_runs_on_raft(&rubric->items[i]);
    }

    json_auto_t *definition = revision_definition(&term->course, due->lab);
    return due_is_strict(due) && has_service &&
           json_object_get(term->course.labs, "raft") &&
           !is_set(definition, "reference_raft") &&
           !is_set(definition, "files");
}

/* ---- The column of the grade book -----------------------------------------*/

/* Once a deadline has filled a column, a later export has our scores there. */
bool strict_check_column(const struct due *due, const struct records *records,
                         const struct options *options)
{
    const struct gradebook *book = &records->book;
    if (!due_is_strict(due) || !book->is_chosen_by_title) {
        return true;
    }

    OWNED char *heading = gradebook_heading(book);
    return member_is(due->recorded, FILLED_COLUMN, heading) ||
           gradebook_check_empty(book, &records->roster, options);
}

/* ---- A download that comes twice ------------------------------------------*/

/* The same code may be handed in twice. But a platform then gives it another
 * name, file or time, unless its downloads have none of those. */
static bool is_same_upload(const struct student *student, const json_t *upload)
{
    double then = member_number(upload, "platform_time");
    double now = member_number(student->facts, "platform_time");
    return member_is(upload, "content",
                     member_text(student->facts, "content")) &&
           member_is(upload, "canvas_file",
                     student->upload ? student->upload : "") &&
           (!student->time || then == 0 || then == now);
}

static bool has_upload(const json_t *deadline, const struct student *student)
{
    const json_t *old, *uploads = json_object_get(deadline, "uploads");
    bool has = is_same_upload(student, json_object_get(uploads, student->name));
    for (size_t i = 0; !has && (old = member_at(deadline, "replaced", i));
         i++) {
        has = member_is(old, "submission", student->name) &&
              is_same_upload(student, old);
    }
    return has;
}

/* The rows of times.csv that would confirm a download which the deadline has
 * had, for the caller to free. NULL: the download differs, or needs none. */
static char *rows_to_confirm(const struct roster *roster, const char *download,
                             const json_t *deadline)
{
    char *rows = NULL;
    for (size_t i = 0; i < roster->student_count; i++) {
        const struct student *student = roster->students[i];
        if (!member_is(student->facts, UPLOADS_DOWNLOAD, download)) {
            continue;
        }
        if (!has_upload(deadline, student)) {
            free(rows);
            return NULL;
        }

        bool was_graded = json_object_get(student->facts, "same_as") != NULL;
        if (!was_graded && !student->is_confirmed) {
            resubmissions_add_row(&rows, student);
        }
    }
    return rows;
}

static bool differs_from(const struct term *term, const struct due *other,
                         const struct due *due, const struct roster *roster)
{
    json_auto_t *news = term_take_over(term, other, STEP_INTAKE);
    json_auto_t *seen = json_object();
    for (size_t i = 0; i < roster->student_count; i++) {
        const char *download =
            member_text(roster->students[i]->facts, UPLOADS_DOWNLOAD);
        if (download[0] == '\0' || json_object_get(seen, download)) {
            continue;
        }
        json_object_set_new(seen, download, json_true());

        OWNED char *rows =
            rows_to_confirm(roster, download, news ? news : other->recorded);
        if (rows) {
            complain("%s holds only uploads that were handed in for %s. If it "
                     "is the wrong download, replace it with that of %s. If "
                     "the same code should count for both, write these rows, "
                     "with the times that count for %s, into %s/" COURSE_TIMES
                     ":",
                     download, other->name, due->name, due->name, due->uploads);
            resubmissions_print_rows(rows);
            return false;
        }
    }
    return true;
}

bool strict_check_downloads(const struct term *term, const struct due *due,
                            const struct roster *roster)
{
    bool ok = true;
    for (const struct due *other = term->dues;
         ok && due_is_strict(due) && other < term->dues + term->count;
         other++) {
        ok = other == due || other->lab != due->lab ||
             differs_from(term, other, due, roster);
    }
    return ok;
}
