/* import.c - turns the folders of batches into the record of a term.
 * Layer: tester/grade/term. See import.h. */
#include "tester/grade/term/import.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/owned.h"
#include "tester/grade/class/deadline_file.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/class/relocation.h"
#include "tester/grade/term/announce.h"
#include "tester/grade/term/import_batch.h"
#include "tester/grade/term/import_book.h"
#include "tester/grade/term/old_decisions.h"
#include "tester/grade/term/old_links.h"
#include "tester/util/append.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

struct batches {
    struct old_batch *at;
    size_t count;
};

static bool open_all(struct batches *batches, const struct term *term)
{
    const struct options *options = term->options;
    bool ok = true;
    *batches = (struct batches){NULL, 0};
    for (int i = 1; ok && i < options->name_count; i++) {
        ok = old_batch_open(APPEND_TO(batches->at, batches->count), term,
                            options->names[i]);
    }
    return ok && old_links_settle(term, batches->at, batches->count);
}

static void free_all(struct batches *batches)
{
    for (size_t i = 0; i < batches->count; i++) {
        old_batch_free(&batches->at[i]);
    }
    free(batches->at);
}

/* ---- Before ---------------------------------------------------------------*/

static bool was_imported(const struct old_batch *batch)
{
    const json_t *mark;
    bool was = false;
    for (size_t i = 0; (mark = member_at(batch->due->recorded, "imported", i));
         i++) {
        was |= strcmp(json_string_value(mark),
                      old_batch_mark(batch->folder).text) == 0;
    }
    return was;
}

static bool has_no_record(const struct term *term)
{
    bool has = folder_count(term->record) > 0;
    if (has) {
        complain("%s is not empty; import all batches in one "
                 "command, into a course without " TERM_RECORD "/",
                 term->record);
    }
    return !has;
}

/* The term would write into such a folder. */
static bool lies_elsewhere(const struct old_batch *batch,
                           const struct term *term)
{
    OWNED char *path = text_of("%s/" TERM_GRADES, term->course.folder);
    OWNED char *grades = realpath(path, NULL),
               *own = realpath(batch->folder, NULL);
    bool does = !grades || !own || !relocation_below(own, grades);
    if (!does) {
        complain("the term writes its own files to %s; move %s out of there, "
                 "and then import it",
                 path, batch->folder);
    }

    return does;
}

static bool make_record(const struct term *term)
{
    OWNED char *path = text_of("%s/" TERM_RECORD, term->scratch);
    int held = folder_hold(path);
    return held >= 0 && close(held) == 0 &&
           file_write(
               term->scratch, COURSE_DECISIONS,
               bytes_of_text("\xef\xbb\xbf" OLD_DECISIONS_HEADINGS "\r\n"));
}

bool import_begin(const struct term *term, json_t *labs)
{
    struct batches all;
    bool ok = open_all(&all, term), is_done = true;
    for (size_t i = 0; ok && i < all.count; i++) {
        is_done &= was_imported(&all.at[i]);
    }

    for (size_t i = 0; ok && !is_done && i < all.count; i++) {
        json_object_set_new(labs, all.at[i].due->lab, json_true());
        ok = lies_elsewhere(&all.at[i], term);
    }

    free_all(&all);
    return ok && (is_done || (has_no_record(term) && make_record(term)));
}

/* ---- One lab --------------------------------------------------------------*/

static void add_scores(json_t *results, const struct old_batch *batch)
{
    for (const char *const *name =
             (const char *[]){"submissions", "people", NULL};
         *name; name++) {
        json_object_update(json_object_get(results, *name),
                           json_object_get(batch->results, *name));
    }
}

/* Several batches of one deadline are those of its sections. */
static bool import_deadline(const struct term *term, struct due *due,
                            const struct batches *all, json_t *results)
{
    json_t *marks = json_array();
    bool ok = true;
    for (const struct old_batch *at = all->at; ok && at < all->at + all->count;
         at++) {
        if (at->due == due) {
            ok = import_batch(term, at);
            json_array_append_new(marks,
                                  json_string(old_batch_mark(at->folder).text));
            add_scores(results, at);
        }
    }

    json_object_set_new(due->recorded, "imported", marks);
    return ok && import_book(term, due, all->at, all->count);
}

static bool append_text(const char *path, const char *text)
{
    struct bytes old;
    bool ok = file_read(path, SIZE_MAX, &old);
    OWNED char *whole = text_of("%s%s", ok ? (char *)old.data : "", text);
    ok = file_replace(path, bytes_of_text(whole));
    bytes_free(&old);
    return ok;
}

/* A link from the first batch of a lab can only lead to another lab. */
static bool carries_days(const struct batches *all, const char *lab)
{
    const struct old_batch *first = NULL;
    for (const struct old_batch *at = all->at; at < all->at + all->count;
         at++) {
        if (strcmp(at->due->lab, lab) == 0 &&
            (!first || at->due < first->due)) {
            first = at;
        }
    }
    return first && out_folder_has_link(first->command);
}

static bool keep_deadline(const struct term *term, const struct due *due,
                          const json_t *results)
{
    OWNED char *folder = term_record_of(term, due);
    return deadline_file_write(folder, TERM_DEADLINE, due->recorded) &&
           term_hand_over(term, due, STEP_RESULTS, results);
}

bool import_lab(const struct term *term, const char *lab)
{
    struct batches all;
    char *rows = NULL;
    FILE *stream = text_stream(&rows, NULL);
    json_t *seen = json_object();
    bool ok = open_all(&all, term);

    for (struct due *due = term->dues; ok && due < term->dues + term->count;
         due++) {
        json_auto_t *results =
            json_pack("{s:{}, s:{}}", "submissions", "people");
        if (strcmp(due->lab, lab) == 0 &&
            (ok = import_deadline(term, due, &all, results)) && due->recorded) {
            if (carries_days(&all, lab)) {
                json_object_set_new(due->recorded, "carries_days", json_true());
            }
            old_decisions_move(due->recorded, seen, stream);
            ok = keep_deadline(term, due, results);
        }
    }

    fclose(stream);
    ok = ok && append_text(term->decisions, rows);
    free(rows);
    json_decref(seen);
    free_all(&all);
    return ok;
}

/* ---- After ----------------------------------------------------------------*/

/* An interrupted import has written the same table. */
static bool may_replace(const char *path, struct bytes table)
{
    struct bytes old;
    if (!file_read(path, SIZE_MAX, &old)) {
        return true;
    }

    const char *text = (const char *)old.data,
               *end = text + strcspn(text, "\n");
    bool may = bytes_equal(old, table) || end[strspn(end, "\r\n ,;")] == '\0';
    bytes_free(&old);
    if (!may) {
        complain("%s has rows, and the import writes that file; move it away, "
                 "and add its rows to the new one afterwards",
                 path);
    }
    return may;
}

/* A batch took these from its command, and a new deadline has only the course.
 */
static void name_missing_settings(const struct term *term)
{
    const char *zone = "";
    const char *lab = NULL;
    bool carries = false, has_later_part = false;
    for (const struct due *due = term->dues; due < term->dues + term->count;
         due++) {
        const json_t *options = json_object_get(due->recorded, "options");
        zone = json_object_get(options, "--zone")
                   ? member_text(options, "--zone")
                   : zone;
        carries |= member_flag(due->recorded, "carries_days");
        has_later_part |= due->recorded && due->lab == lab;
        lab = due->recorded ? due->lab : lab;
    }

    if (zone[0] != '\0' && !json_object_get(term->course.top, "zone")) {
        printf("the batches had a zone; for later deadlines, add \"zone\": "
               "\"%s\" to %s\n",
               zone, term->course.path);
    }
    if (has_later_part && !term_has_sums(term)) {
        printf("the grade books now get each deadline's own score; if your "
               "platform expects the lab's total so far, put \"scores\": "
               "\"sum\" into %s\n",
               term->course.path);
    }
    if (carries && !member_flag(term->course.top, "carry_late_days")) {
        printf("the batches carried free days from lab to lab; for later labs, "
               "add \"carry_late_days\": true to %s\n",
               term->course.path);
    }
}

bool import_finish(const struct term *term)
{
    const char *course = term->course.folder;
    OWNED char *decisions = text_of("%s/" COURSE_DECISIONS, course);
    OWNED char *record = text_of("%s/" TERM_RECORD, course);
    struct bytes table = {NULL, 0};
    bool ok = announce_silently(term) &&
              file_read(term->decisions, SIZE_MAX, &table) &&
              may_replace(decisions, table);

    if (ok && !term->options->grade.check) {
        ok = file_replace(decisions, table);
        if (ok && rename(term->record, record) != 0) {
            complain("cannot make %s: %s", record, strerror(errno));
            ok = false;
        }
    }

    if (ok) {
        name_missing_settings(term);
        putchar('\n');
    }

    bytes_free(&table);
    return ok;
}
