/* publish.c - writes the folder of a deadline in grades/.
 * Layer: tester/grade/term. See publish.h. */
#include "tester/grade/term/publish.h"

#include <string.h>

#include "base/owned.h"
#include "tester/grade/class/gradebook_file.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/grade_folder.h"
#include "tester/grade/remarks.h"
#include "tester/grade/term/person_rows.h"
#include "tester/run/cage/compile_enter.h"
#include "tester/util/files.h"
#include "tester/util/hash.h"
#include "tester/util/text.h"

/* It marks the folder as a term's. It is empty until all files are there, and
 * then has a hash of them and of what they were made from. */
#define STAMP ".derived"

static const char *const outputs[] = {
    "grades.csv",   OUT_BOOK, "feedback.zip", "index.html", "lecture.html",
    "stories.html", NULL};

char *publish_folder(const struct term *term, const struct due *due)
{
    return text_of("%s/" TERM_GRADES "/%s", term->course.folder, due->name);
}

static bool is_ours(const char *folder)
{
    return file_exists(folder, STAMP) && !file_exists(folder, ".batch.json");
}

/* A kill may leave the hidden file that was about to become the stamp. */
static bool has_visible_entry(const char *path)
{
    struct listing folder = listing_of(lab_xstrdup(path));
    bool has = false;
    for (int i = 0; i < folder.count; i++) {
        has |= folder.entries[i]->d_name[0] != '.';
    }
    listing_free(&folder);
    return has;
}

bool publish_is_possible(const struct term *term)
{
    bool is = true;
    for (size_t i = 0; is && i < term->count; i++) {
        OWNED char *folder = publish_folder(term, &term->dues[i]);
        is = !due_is_graded(&term->dues[i]) || is_ours(folder) ||
             !has_visible_entry(folder);
        if (!is) {
            complain("%s has files that 'raftlab term' cannot tell to be its "
                     "own; move that folder out of the course",
                     folder);
        }
    }
    return is;
}

/* ---- The reports ----------------------------------------------------------*/

static bool is_mirrored(const char *from, const char *to)
{
    OWNED char *original = text_of("%s/" GRADE_REPORT, from);
    OWNED char *copy = text_of("%s/" GRADE_REPORT, to);
    return file_is_same(original, copy) && file_exists(to, GRADE_FEEDBACK);
}

/* The names of the folders in OUT/reports that are missing, old or left over.
 */
static json_t *stale_reports(const struct batch *batch, bool is_whole)
{
    const struct roster *roster = &batch->records->roster;
    json_t *names = json_array();
    for (size_t i = 0; i < roster->student_count; i++) {
        const char *name = roster->students[i]->name;
        OWNED char *from =
            text_of("%s/reports/%s", batch->terms->options.grade.out, name);
        OWNED char *to = text_of("%s/reports/%s", batch->out, name);
        if (!is_whole || !is_mirrored(from, to)) {
            json_array_append_new(names, json_string(name));
        }
    }

    struct listing folder = listing_of(text_of("%s/reports", batch->out));
    for (int i = 0; i < folder.count; i++) {
        if (!roster_find(roster, folder.entries[i]->d_name)) {
            json_array_append_new(
                names, json_string_nocheck(folder.entries[i]->d_name));
        }
    }
    listing_free(&folder);
    return names;
}

static bool mirror(const struct batch *batch, const json_t *names)
{
    bool ok = true;
    for (size_t i = 0; ok && i < json_array_size(names); i++) {
        const char *name = json_string_value(json_array_get(names, i));
        OWNED char *from =
            text_of("%s/reports/%s", batch->terms->options.grade.out, name);
        OWNED char *to = text_of("%s/reports/%s", batch->out, name);
        remove_folder(to);
        ok = folder_duplicate(from, to);
    }
    return ok;
}

/* ---- The files for the class ----------------------------------------------*/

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

    return hash_json(content);
}

/* The caller frees it. */
static char *stamp_of(const char *folder, struct hash content)
{
    char *stamp = text_of("%s\n", content.text);
    for (const char *const *name = outputs; *name; name++) {
        OWNED char *path = text_of("%s/%s", folder, *name);
        text_add(&stamp, "%s\n", hash_file_or_empty(path).text);
    }
    return stamp;
}

static bool write_all(struct batch *batch, const json_t *stale,
                      struct bytes book, struct hash content)
{
    const char *out = batch->out;
    if (!file_write(out, STAMP, bytes_of_text(""))) {
        return false;
    }
    for (const char *const *name = outputs; *name; name++) {
        folder_clear(out, *name);
    }

    if (!mirror(batch, stale) || !person_rows_write_feedback(batch) ||
        !batch_write_pages(batch) ||
        (book.size > 0 && !file_write(out, OUT_BOOK, book)) ||
        !batch_write_grades(batch)) {
        return false;
    }

    OWNED char *stamp = stamp_of(out, content);
    return file_write(out, STAMP, bytes_of_text(stamp));
}

bool publish(struct batch *batch)
{
    const struct gradebook *book = &batch->records->book;
    struct bytes text =
        book->table.path ? gradebook_file(book) : (struct bytes){NULL, 0};
    struct hash content = hash_of_content(batch, text);

    struct bytes old;
    OWNED char *path = text_of("%s/" STAMP, batch->out);
    OWNED char *stamp = stamp_of(batch->out, content);
    bool is_whole = file_read(path, SIZE_MAX, &old) && old.size > 0;
    json_auto_t *stale = stale_reports(batch, is_whole);

    bool ok =
        (is_whole && bytes_equal(old, bytes_of_text(stamp)) &&
         json_array_size(stale) == 0 && person_rows_have_feedback(batch)) ||
        write_all(batch, stale, text, content);

    bytes_free(&old);
    bytes_free(&text);
    return ok;
}

void publish_withdraw_others(const struct term *term)
{
    for (size_t i = 0; i < term->count; i++) {
        OWNED char *folder = publish_folder(term, &term->dues[i]);
        if (!due_is_graded(&term->dues[i]) && is_ours(folder)) {
            printf(
                "%s has neither uploads nor a record now, so %s is removed\n",
                term->dues[i].name, folder);
            remove_folder(folder);
        }
    }
}
