/* publish.c - writes the folder of a deadline in grades/.
 * Layer: tester/grade/term. See publish.h. */
#include "tester/grade/term/publish.h"

#include <string.h>

#include "base/owned.h"
#include "tester/grade/class/gradebook_file.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/inventory.h"
#include "tester/grade/remarks.h"
#include "tester/grade/term/outbox.h"
#include "tester/grade/term/person_rows.h"
#include "tester/util/files.h"
#include "tester/util/hash.h"
#include "tester/util/text.h"

char *publish_folder(const struct term *term, const struct due *due)
{
    return text_of("%s/" TERM_GRADES "/%s", term->course.folder, due->name);
}

/* ---- What the folder has already ------------------------------------------*/

/* The stamp of 0.10 has a line for the content, and then one for each of these.
 * The reports beside it are the record's files. */
static bool convert_stamp(const struct term *term, const struct due *due,
                          const char *folder)
{
    static const char *const outputs[] = {
        "grades.csv",   OUT_BOOK, "feedback.zip", "index.html", "lecture.html",
        "stories.html", NULL};
    OWNED char *record = term_record_of(term, due);
    json_t *files = inventory_take(record);
    json_auto_t *stamp = json_pack("{s:o}", "files", files);

    struct bytes old;
    OWNED char *path = text_of("%s/" OUTBOX_STAMP, folder);
    char *rest = file_read(path, SIZE_MAX, &old) ? (char *)old.data : NULL;
    strsep(&rest, "\n");
    for (const char *const *name = outputs; *name; name++) {
        member_set_text(files, *name, strsep(&rest, "\n"));
    }

    bytes_free(&old);
    return outbox_set_stamp(folder, stamp);
}

static bool prepare(const struct term *term, const struct due *due)
{
    OWNED char *folder = publish_folder(term, due);
    if (folder_has_only_litter(folder)) {
        return true;
    }

    bool is_ours = !file_exists(folder, ".batch.json") &&
                   (due->recorded || file_exists(folder, OUTBOX_STAMP));
    if (!is_ours && due_is_graded(due)) {
        complain("%s has files that 'raftlab term' cannot tell to be its own; "
                 "move that folder out of the course",
                 folder);
        return false;
    }

    json_auto_t *stamp = outbox_stamp(folder);
    if (is_ours && (!due->recorded || member_number(due->recorded, "revision") <
                                          member_number(stamp, "revision"))) {
        OWNED char *record = term_record_of(term, due);
        complain("%s has grades whose record is lost, since %s is %s. Restore "
                 "the latest copy of that folder from a backup or from git. To "
                 "give those grades up, move %s out of the course too.",
                 folder, record, due->recorded ? "older" : "gone", folder);
        return false;
    }

    return !is_ours || stamp || term->options->grade.check ||
           convert_stamp(term, due, folder);
}

bool publish_prepare(const struct term *term)
{
    for (size_t i = 0; i < term->count; i++) {
        if (!prepare(term, &term->dues[i])) {
            return false;
        }
    }
    return true;
}

/* ---- Writing it -----------------------------------------------------------*/

/* The caller frees it. */
static char *report_folder(const char *out, const struct student *student)
{
    return text_of("%s/reports/%s", out, student->name);
}

/* How a score came about, and how it has changed, is no reason to write. */
static struct hash hash_of_content(const struct batch *batch, struct bytes book)
{
    json_t *row, *remark;
    for (size_t i = 0; (row = member_at(batch->class, "submissions", i)); i++) {
        json_object_del(row, "work");
        json_object_del(row, "again");
    }

    json_auto_t *content = json_pack("[O, s, s]", batch->class,
                                     digest_of(book).hex, batch->terms->build);
    for (size_t i = 0; (remark = json_array_get(remarks_all(), i)); i++) {
        if (!member_is(remark, "topic", TOPIC_CHANGE)) {
            json_array_append(content, remark);
        }
    }

    const struct roster *roster = &batch->records->roster;
    for (size_t i = 0; i < roster->student_count; i++) {
        OWNED char *path =
            report_folder(batch->terms->options.grade.out, roster->students[i]);
        text_add(&path, "/" INVENTORY_FILE);
        json_array_append_new(content,
                              json_string(hash_file_or_empty(path).text));
    }

    return hash_json(content);
}

static bool write_draft(struct batch *draft, struct bytes book)
{
    const struct roster *roster = &draft->records->roster;
    for (size_t i = 0; i < roster->student_count; i++) {
        const struct student *student = roster->students[i];
        OWNED char *from =
            report_folder(draft->terms->options.grade.out, student);
        OWNED char *to = report_folder(draft->out, student);
        if (!folder_duplicate(from, to)) {
            return false;
        }
    }

    return person_rows_write_feedback(draft) && batch_write_pages(draft) &&
           (book.size == 0 || file_write(draft->out, OUT_BOOK, book)) &&
           batch_write_grades(draft);
}

bool publish(const struct term *term, struct batch *batch, double revision)
{
    const struct gradebook *book = &batch->records->book;
    struct bytes text =
        book->table.path ? gradebook_file(book) : (struct bytes){NULL, 0};
    json_auto_t *stamp = json_object(), *old = outbox_stamp(batch->out);
    member_set_text(stamp, "content", hash_of_content(batch, text).text);
    member_set_number(stamp, "revision", revision);

    OWNED char *folder =
        text_of("%s/drafts/%s", term->scratch, text_base_name(batch->out));
    struct batch draft = *batch;
    draft.out = folder;

    bool is_current =
        member_is(old, "content", member_text(stamp, "content")) &&
        member_number(old, "revision") == revision &&
        outbox_is_whole(batch->out, old);
    bool ok = is_current || (write_draft(&draft, text) &&
                             outbox_fill(term, batch->out, folder, stamp));
    bytes_free(&text);
    return ok;
}
