/* feedback_zip.c - the feedback for a class, in one file for upload.
 * Layer: tester/grade/class. See feedback_zip.h. */
#include "tester/grade/class/feedback_zip.h"

#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/grade/class/layouts.h"
#include "tester/grade/formats.h"
#include "tester/run/intake/packing.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

/* A person's own feedback takes the place of their team's. Pass NULL for that
 * of the submission. The caller frees the path. */
static char *folder_of(const char *out, const struct student *student,
                       const struct person *person)
{
    LAB_ASSERT(student || (person && person->feedback));
    return person && person->feedback
               ? text_of("%s/" OUT_PEOPLE "/%s", out, person->feedback)
               : text_of("%s/reports/%s/student", out, student->name);
}

static bool read_own(const char *folder, const char *name,
                     struct bytes *content)
{
    OWNED char *path = text_of("%s/%s", folder, name);
    return file_read(path, SIZE_MAX, content);
}

/* Frees the content. */
static void add_file(struct files *files, const char *prefix, const char *name,
                     struct bytes *content)
{
    OWNED char *path = text_of("%s%s", prefix, name);
    files_add(files, path, *content);
    bytes_free(content);
}

/* Pictures and cases would make the file too large to upload. The folder's
 * feedback.txt names them, so the text is made again from the report. It frees
 * the folder's path. */
static bool add_files(struct files *files, char *folder, const char *prefix)
{
    struct bytes text, report;
    bool ok = true;
    if (read_own(folder, "report.json", &report)) {
        json_auto_t *feedback =
            json_loadb((const char *)report.data, report.size, 0, NULL);
        ok = feedback != NULL;
        if (ok) {
            text = bytes_formatted(format_text, feedback);
            add_file(files, prefix, "feedback.txt", &text);
            add_file(files, prefix, "report.json", &report);
        } else {
            complain("%s/report.json is damaged; remove %.*s, and run the "
                     "batch again",
                     folder, (int)(text_base_name(folder) - 1 - folder),
                     folder);
            bytes_free(&report);
        }
    } else if (read_own(folder, "feedback.txt", &text)) {
        add_file(files, prefix, "feedback.txt", &text);
    }

    free(folder);
    return ok;
}

/* Canvas attaches a file to the upload whose two numbers its name has, and may
 * show it under the name of that upload. So a zip is answered by a zip. */
static bool add_for_canvas(struct files *files, const char *out,
                           const struct student *student)
{
    struct files own = {.count = 0};
    struct entry_name parsed;
    bool ok = add_files(&own, folder_of(out, student, NULL), "");
    if (own.count > 0 &&
        layout_parse(LAYOUT_CANVAS, "", student->upload, &parsed)) {
        bool is_zip = text_ends_with(parsed.file, ".zip");
        struct bytes content =
            is_zip ? packing_write_zip(&own) : bytes_copy(own.at[0].content);
        OWNED char *name =
            text_of("%.*sfeedback.%s",
                    (int)(strlen(student->upload) - strlen(parsed.file)),
                    student->upload, is_zip ? "zip" : "txt");
        files_add(files, name, content);
        bytes_free(&content);
    }
    files_free(&own);
    return ok;
}

/* Moodle finds a participant by number, also within a team. */
static bool add_for_moodle(struct files *files, const char *out,
                           const struct person *person)
{
    OWNED char *name = lab_xstrdup(person->name);
    for (char *at = name; (at = strpbrk(at, "_/\\")) != NULL;) {
        *at = ' ';
    }
    OWNED char *prefix = text_of("%s_%s_assignsubmission_file_/",
                                 name + strspn(name, "."), person->id);
    return person->id[strspn(person->id, "0123456789")] != '\0' ||
           add_files(files, folder_of(out, person->student, person), prefix);
}

static bool add_person(struct files *files, const char *out,
                       const struct roster *roster, const struct person *person)
{
    if (roster->layout == LAYOUT_MOODLE) {
        bool has_any = person->student ? !person->is_team
                                       : person->feedback && person->id[0];
        return !has_any || add_for_moodle(files, out, person);
    }
    if (roster->layout == LAYOUT_CANVAS || !person->feedback) {
        return true;
    }

    OWNED char *prefix = text_of(OUT_PEOPLE "/%s/", person->feedback);
    return add_files(files, folder_of(out, NULL, person), prefix);
}

static bool add_submission(struct files *files, const char *out,
                           const struct roster *roster,
                           const struct student *student)
{
    if (roster->layout == LAYOUT_MOODLE) {
        return true;
    }
    if (student->upload) {
        return add_for_canvas(files, out, student);
    }

    OWNED char *prefix = text_of("%s/", student->name);
    return roster->layout == LAYOUT_CANVAS ||
           add_files(files, folder_of(out, student, NULL), prefix);
}

bool feedback_zip_write(const struct roster *roster, const char *out)
{
    struct files files = {.count = 0};
    bool ok = true;
    if (!packing_load()) {
        return true; /* it has said so, and the grades do not depend on it */
    }

    for (size_t i = 0; i < roster->student_count; i++) {
        ok &= add_submission(&files, out, roster, roster->students[i]);
    }
    for (size_t i = 0; i < roster->people_count; i++) {
        ok &= add_person(&files, out, roster, roster->people[i]);
    }

    struct bytes zip = packing_write_zip(&files);
    bool written = ok && file_write(out, "feedback.zip", zip);
    bytes_free(&zip);
    files_free(&files);
    return written;
}
