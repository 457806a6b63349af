/* uploads.c - reads the folder of one deadline in uploads/.
 * Layer: tester/grade/term. See uploads.h. */
#include "tester/grade/term/uploads.h"

#include <fnmatch.h>
#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/grade/class/download.h"
#include "tester/grade/class/ids.h"
#include "tester/grade/class/upload_tree.h"
#include "tester/grade/remarks.h"
#include "tester/run/intake/labs.h"
#include "tester/run/intake/names.h"
#include "tester/util/append.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

static const char *const table_names[TABLES] = {
    [TABLE_BOOK] = "book.csv",
    [TABLE_TEAMS] = "teams.csv",
    [TABLE_SCORES] = "scores.csv",
    [TABLE_TIMES] = COURSE_TIMES,
};

struct reading {
    struct uploads *uploads;
    const struct term *term;
    const struct due *due;
    struct roster *downloads;
    size_t count;
    json_t *taken; /* the set of the entries that are tables or downloads */
};

static bool has_name(const char *entry, const char *pattern)
{
    return fnmatch(pattern, entry, FNM_EXTMATCH | FNM_CASEFOLD) == 0;
}

/* ---- Tables ---------------------------------------------------------------*/

/* A table that is overlooked would leave out times, teams or the grade book. */
static bool take_table(struct reading *r, const char *entry)
{
    char *path = text_of("%s/%s", r->due->uploads, entry);
    json_object_set_new_nocheck(r->taken, entry, json_true());
    for (enum upload_table table = 0; table < TABLES; table++) {
        if (strcasecmp(entry, table_names[table]) == 0 &&
            !r->uploads->tables[table]) {
            r->uploads->tables[table] = path;
            return true;
        }
    }

    complain(
        "%s would not be read; save it as book.csv if it is the grade "
        "book, or as times.csv or teams.csv, and keep no other table there",
        path);
    free(path);
    return false;
}

static bool take_tables(struct reading *r, const struct listing *folder,
                        bool is_download)
{
    bool ok = true;
    for (int i = 0; ok && i < folder->count; i++) {
        const char *entry = folder->entries[i]->d_name;
        if (has_name(
                entry,
                "@(book|times|teams|scores)*.@(csv|tsv|txt|xls?(x)|ods)") ||
            (!is_download && has_name(entry, "[!.~]*.@(csv|xls?(x)|ods)"))) {
            ok = take_table(r, entry);
        }
    }
    return ok;
}

/* ---- Downloads ------------------------------------------------------------*/

/* Read as a download, one student's work has "students" such as raft.c. */
static bool is_one_upload(const struct reading *r, const struct roster *roster)
{
    bool is = roster_find(roster, r->due->lab) != NULL;
    for (const struct lab *lab = all_labs(); !is && lab->name; lab++) {
        OWNED char *stem = download_plain_name(lab->file);
        is = roster_find(roster, stem) || roster_find(roster, lab->name);
    }
    return is && roster->layout == LAYOUT_PLAIN;
}

static bool read_download(struct reading *r, const char *path,
                          const json_t *skipped)
{
    OWNED char *scratch = text_of("%s/downloads/%s/%zu", r->term->scratch,
                                  r->due->name, r->count);
    struct roster *roster = APPEND_TO(r->downloads, r->count);
    bool read = download_read(
        roster, &(struct download){path, scratch, .skipped = skipped});

    bool is_loose = skipped && r->count > 1;
    for (size_t i = 0; !is_loose && i < roster->student_count; i++) {
        member_set_text(roster->students[i]->facts, UPLOADS_DOWNLOAD, path);
    }

    /* The files must outlast that roster. */
    free(roster->scratch);
    roster->scratch = NULL;
    return read;
}

static bool may_be_download(const char *path, bool is_alone)
{
    const char *entry = text_base_name(path);
    if (folder_count(path) < 0) {
        return name_is_archive(entry);
    }
    return is_alone || has_name(entry, "*@(submissions|download)*") ||
           download_layout(path) != LAYOUT_PLAIN;
}

static bool take_entry(struct reading *r, const char *entry, bool is_alone)
{
    OWNED char *path = text_of("%s/%s", r->due->uploads, entry);
    bool is_tried = may_be_download(path, is_alone);
    json_auto_t *remarks = json_copy(remarks_all());
    bool ok = !is_tried || read_download(r, path, NULL);

    if (is_tried && ok && is_one_upload(r, &r->downloads[r->count - 1])) {
        roster_free(&r->downloads[--r->count]);

        /* What the trial has said of its files does not hold for an upload. */
        json_array_clear(remarks_all());
        json_array_extend(remarks_all(), remarks);
    } else if (is_tried && ok) {
        json_object_set_new_nocheck(r->taken, entry, json_true());
        char **scores = &r->uploads->tables[TABLE_SCORES];
        if (!*scores && file_exists(path, table_names[TABLE_SCORES])) {
            *scores = text_of("%s/%s", path, table_names[TABLE_SCORES]);
        }
    }
    return ok;
}

static bool is_left(const struct reading *r, const char *entry)
{
    OWNED char *name = name_tidy(entry);
    return !name_is_ignored(name) && !json_object_get(r->taken, entry);
}

/* Whatever is no download is the work of one student. */
static bool take_downloads(struct reading *r, const struct listing *folder,
                           bool is_download)
{
    int left = 0;
    for (int i = 0; i < folder->count; i++) {
        left += is_left(r, folder->entries[i]->d_name);
    }

    bool ok = true;
    for (int i = 0; ok && !is_download && i < folder->count; i++) {
        const char *entry = folder->entries[i]->d_name;
        ok = !is_left(r, entry) || take_entry(r, entry, left == 1);
    }
    return ok && read_download(r, r->due->uploads, r->taken);
}

/* ---- One class ------------------------------------------------------------*/

/* Moodle's numbers last as long as the assignment. */
static char *key_of(const struct roster *download, const struct person *person)
{
    const char *email =
        json_string_value(json_array_get(ids_of(person->known, ID_EMAIL), 0));
    return email || person->id[0]
               ? text_of("%d/%s", download->layout, email ? email : person->id)
               : lab_xstrdup(person->student->name);
}

/* Of two uploads of one person, returns the one that does not count. A platform
 * writes all its times alike, so that they sort as text. NULL: that is unclear.
 */
static struct student *older_of(struct student *first, struct student *second)
{
    int order =
        first->time && second->time ? strcmp(first->time, second->time) : 0;
    if (strcmp(upload_tree_hash(first->path).text,
               upload_tree_hash(second->path).text) == 0) {
        return order > 0 ? first : second;
    }
    return order == 0 ? NULL : order < 0 ? first : second;
}

struct claim {
    struct student *student;
    const struct roster *download;
};

struct claims {
    json_t *numbers; /* by a person's key, and by a submission's name */
    struct claim *at;
    size_t count;
};

/* An upload that another one supersedes gets a mark among its facts. */
static bool claim(const struct reading *r, struct claims *claims,
                  const char *key, struct claim new)
{
    const json_t *number = json_object_get(claims->numbers, key);
    if (!number) {
        member_set_number(claims->numbers, key, (double)claims->count);
        *APPEND_TO(claims->at, claims->count) = new;
        return true;
    }

    LAB_ASSERT(claims->at);
    struct claim *old = &claims->at[json_integer_value(number)];
    if (old->download == new.download) {
        return true;
    }

    struct student *older = older_of(old->student, new.student);
    if (!older) {
        complain("two downloads in %s have different uploads of %s; remove the "
                 "older download",
                 r->due->uploads, new.student->name);
        return false;
    }

    json_object_set_new(older->facts, "is_superseded", json_true());
    *old = older == new.student ? *old : new;
    return true;
}

static bool find_superseded(const struct reading *r)
{
    struct claims claims = {.numbers = json_object()};
    bool ok = true;
    for (const struct roster *at = r->downloads; at < r->downloads + r->count;
         at++) {
        for (size_t i = 0; ok && i < at->people_count; i++) {
            struct claim new = {at->people[i]->student, at};
            OWNED char *key = key_of(at, at->people[i]);
            ok = claim(r, &claims, key, new) &&
                 claim(r, &claims, new.student->name, new);
        }
    }

    json_decref(claims.numbers);
    free(claims.at);
    return ok;
}

static void add_download(struct roster *class, const struct roster *download)
{
    for (size_t i = 0; i < download->student_count; i++) {
        struct student *from = download->students[i];
        if (member_flag(from->facts, "is_superseded")) {
            continue;
        }

        struct student *to = roster_add_student(class, from->name, from->path);
        json_object_update(to->standing, from->standing);
        members_copy(to->facts, from->facts,
                     (const char *[]){UPLOADS_DOWNLOAD, NULL});
        to->time = from->time ? lab_xstrdup(from->time) : NULL;
        to->upload = from->upload ? lab_xstrdup(from->upload) : NULL;
        to->is_on_time = from->is_on_time;
    }
    roster_sort(class);

    enum layout layout = class->layout;
    class->layout = download->layout;
    for (size_t i = 0; i < download->people_count; i++) {
        const struct person *from = download->people[i];
        if (!member_flag(from->student->facts, "is_superseded")) {
            roster_add_person(class, roster_find(class, from->student->name),
                              from->name, from->id);
            roster_learn(class, class->people_count - 1, from->known);
        }
    }
    class->layout = layout != LAYOUT_PLAIN ? layout : download->layout;
}

bool uploads_read(struct uploads *uploads, const struct term *term,
                  const struct due *due, struct roster *roster)
{
    *uploads = (struct uploads){{NULL}};
    struct reading r = {uploads, term, due, .taken = json_object()};
    struct listing folder = listing_of(lab_xstrdup(due->uploads));
    bool is_download = download_layout(due->uploads) != LAYOUT_PLAIN;
    bool ok = take_tables(&r, &folder, is_download) &&
              take_downloads(&r, &folder, is_download) && find_superseded(&r);

    for (size_t i = 0; i < r.count; i++) {
        if (ok) {
            add_download(roster, &r.downloads[i]);
        }
        roster_free(&r.downloads[i]);
    }
    if (ok && roster->student_count == 0) {
        complain("%s holds no submission; put the download there%s",
                 due->uploads,
                 due->recorded ? " again, or remove the folder" : "");
        ok = false;
    }

    free(r.downloads);
    json_decref(r.taken);
    listing_free(&folder);
    return ok;
}

void uploads_free(struct uploads *uploads)
{
    for (enum upload_table table = 0; table < TABLES; table++) {
        free(uploads->tables[table]);
    }
}
