/* resubmissions.c - keeps each time and each acceptance with its own upload.
 * Layer: tester/grade/class. See resubmissions.h. */
#include "tester/grade/class/resubmissions.h"

#include <string.h>
#include <sys/param.h>

#include "base/owned.h"
#include "tester/grade/class/deadline.h"
#include "tester/grade/class/people.h"
#include "tester/grade/class/upload_tree.h"
#include "tester/grade/remarks.h"
#include "tester/grade/standing.h"
#include "tester/grade/status.h"
#include "tester/run/intake/submission.h"
#include "tester/util/text.h"

/* ---- Tags -----------------------------------------------------------------*/

const char *tag_cut(char *cell)
{
    char *at = strcasestr(cell, TAG_FOR);
    if (!at) {
        return NULL;
    }
    *at = '\0';
    return at + strlen(TAG_FOR);
}

/* The command "grade" compares no uploads, and so gives them no tags. */
bool tag_fits(const char *tag, const struct student *student)
{
    return student &&
           (!json_object_get(student->facts, "tag") ||
            strcasecmp(tag, member_text(student->facts, "tag")) == 0);
}

/* Several students may hand in the same files. */
void tag_set(struct student *student, const char *hash)
{
    enum { DIGITS = 8 };
    OWNED char *text = text_of("%s/%s", student->name, hash);
    struct digest tag = digest_of(bytes_of_text(text));
    tag.hex[DIGITS] = '\0';
    member_set_text(student->facts, "tag", tag.hex);
}

/* ---- Which upload is which ------------------------------------------------*/

static json_t *last_upload(const struct resubmissions *found, const char *name)
{
    return json_object_get(json_object_get(found->last, "uploads"), name);
}

static void add_earlier(struct resubmissions *found, const char *submission,
                        const char *earlier)
{
    json_t *names = json_object_get(found->earlier, submission);
    if (last_upload(found, earlier)) {
        json_object_set(names, earlier, last_upload(found, earlier));
    }
}

/* On Gradescope, each upload has a new name. */
static void find_earlier(struct resubmissions *found)
{
    const struct roster *roster = found->tables->roster;
    json_t *now = json_object();
    deadline_set_class(now, roster);
    json_auto_t *both = json_pack("[O, o]", found->last, now);
    struct people *people = people_join(both);

    for (size_t i = 0; i < roster->people_count; i++) {
        const struct student *student = roster->people[i]->student;
        struct person_at then;
        if (student &&
            people_find(people, (struct person_at){1, i}, 0, &then)) {
            add_earlier(found, student->name,
                        member_text(people_entry(people, then), "submission"));
        } else if (student) {
            add_earlier(found, student->name, student->name);
        }
    }

    people_free(people);
}

/* A new report in PDF, or a new archive of the same files, is no other code. */
static bool has_code_of(const struct resubmissions *found,
                        const struct student *student, const json_t *upload)
{
    if (member_is(upload, "content", member_text(student->facts, "content"))) {
        return true;
    }

    /* An old batch has no hash of an upload that it could not grade. */
    bool has_hash = json_object_get(upload, "content") ||
                    json_object_get(upload, "sources_hash");
    if (!has_hash && grade_status_of(upload) == GRADE_NOT_GRADED) {
        return true;
    }

    struct assignment assignment = assignment_of(found->tables->rubric);
    struct submission submission;
    bool has = submission_read(&submission, student->path, &assignment) &&
               (submission.refusal[0] != '\0'
                    ? !has_hash
                    : member_is(upload, "sources_hash", submission.hash.hex) ||
                          member_is(upload, "sources_hash",
                                    submission.first_hash.hex));
    submission_free(&submission);
    return has;
}

void resubmissions_describe(struct student *student)
{
    OWNED char *file = upload_tree_file(student->path);
    member_set_text(student->facts, "file", file);
    member_set_text(student->facts, "content",
                    upload_tree_hash(student->path).text);
}

/* How often has a term's deadline had this code, and replaced or withdrawn it?
 */
static int times_replaced(const struct resubmissions *found,
                          const struct student *student)
{
    const json_t *upload;
    int count = 0;
    for (size_t i = 0; found->tables->roster->is_of_term &&
                       (upload = member_at(found->last, "replaced", i));
         i++) {
        count += member_is(upload, "submission", student->name) &&
                 member_is(upload, "content",
                           member_text(student->facts, "content"));
    }
    return count;
}

static void identify(const struct resubmissions *found, struct student *student)
{
    resubmissions_describe(student);

    /* An older times.csv must not confirm the code that comes back with it. */
    int count = times_replaced(found, student);
    OWNED char *code = lab_xstrdup(member_text(student->facts, "content"));
    if (count > 0) {
        text_add(&code, "/%d", count);
    }
    tag_set(student, code);

    const char *name;
    json_t *upload, *earlier = json_object_get(found->earlier, student->name);
    json_object_foreach(earlier, name, upload)
    {
        if (has_code_of(found, student, upload)) {
            members_copy(student->facts, upload,
                         (const char *[]){"tag", "sources_hash",
                                          "is_resubmission", NULL});
            json_object_set(student->facts, "same_as", upload);
            return;
        }
    }

    if (json_object_size(earlier) > 0) {
        json_object_set_new(student->facts, "is_resubmission", json_true());
    }
}

struct resubmissions resubmissions_find(const struct staff_tables *tables,
                                        const json_t *last)
{
    const struct roster *roster = tables->roster;
    struct resubmissions found = {tables, last, json_object(), json_array()};
    for (size_t i = 0; i < roster->student_count; i++) {
        json_object_set_new(found.earlier, roster->students[i]->name,
                            json_object());
    }

    if (last) {
        find_earlier(&found);
    }
    for (size_t i = 0; i < roster->student_count; i++) {
        identify(&found, roster->students[i]);
    }
    return found;
}

void resubmissions_free(struct resubmissions *found)
{
    json_decref(found->typed);
    json_decref(found->earlier);
}

bool resubmissions_is_new(const struct student *student)
{
    return member_flag(student->facts, "is_resubmission") &&
           !json_object_get(student->facts, "same_as");
}

/* ---- Times ----------------------------------------------------------------*/

time_t resubmissions_latest_time(const json_t *upload)
{
    time_t latest = 0;
    const char *part;
    json_t *value, *times = json_object_get(upload, "submitted");
    json_object_foreach(times, part, value)
    {
        latest = MAX(latest, (time_t)json_number_value(value));
    }
    return latest;
}

/* In another zone, the same cell is another time. */
static bool has_same_zone(const struct resubmissions *found)
{
    const char *zone = found->tables->hints.zone;
    return member_is(found->last, "zone", zone ? zone : "");
}

static void keep_time(struct student *student)
{
    const json_t *same = json_object_get(student->facts, "same_as");
    time_t was = (time_t)member_number(same, "platform_time");
    time_t is = (time_t)member_number(student->facts, "platform_time");
    if (was == 0 || (is != 0 && is <= was)) {
        return;
    }

    member_set_number(student->facts, "platform_time", (double)was);
    if (standing_get(student->standing, "submitted", "") != is) {
        return; /* the staff have given it a time */
    }

    standing_set(student->standing, "submitted", "", was);
    if (is != 0) {
        remark(REMARK_DOUBTFUL_TIME, student->name,
               "the platform has an upload of %s, but the download has the "
               "earlier code, which keeps its time; download the uploads again",
               timestamp_text(is));
    }
}

void resubmissions_keep_times(const struct resubmissions *found)
{
    const struct roster *roster = found->tables->roster;
    for (size_t i = 0; has_same_zone(found) && i < roster->student_count; i++) {
        keep_time(roster->students[i]);
    }
}

/* The staff have put back code that this batch had, with its time. */
static bool is_restored(const struct resubmissions *found,
                        const struct student *student)
{
    const json_t *upload =
        element_with(json_object_get(found->last, "replaced"), "tag",
                     member_text(student->facts, "tag"));
    return upload && resubmissions_latest_time(upload) ==
                         resubmissions_latest_time(student->standing);
}

/* Whoever types a time means the uploads that they name with it, unless a table
 * gives those another. */
static bool has_typed_time(const struct resubmissions *found,
                           const struct student *student)
{
    bool has = false;
    for (size_t i = 0; i < json_array_size(found->typed); i++) {
        has |= json_integer_value(json_array_get(found->typed, i)) ==
               resubmissions_latest_time(student->standing);
    }
    return has;
}

/* *old becomes the time of the code that it replaces. */
static bool lacks_later_time(const struct resubmissions *found,
                             const struct student *student, time_t *old)
{
    const char *name;
    json_t *upload, *earlier = json_object_get(found->earlier, student->name);
    *old = STANDING_ON_TIME;
    json_object_foreach(earlier, name, upload)
    {
        *old = MAX(*old, resubmissions_latest_time(upload));
    }

    bool is_later = resubmissions_latest_time(student->standing) > *old &&
                    has_same_zone(found);
    return !json_object_get(student->facts, "same_as") && !is_later;
}

static bool is_older_code(const struct resubmissions *found,
                          const struct student *student)
{
    time_t old;
    return times_replaced(found, student) > 0 &&
           (lacks_later_time(found, student, &old) ||
            !member_flag(student->facts, "is_resubmission")) &&
           !json_object_get(student->facts, "same_as");
}

/* *old is set in the same way. */
static bool lacks_own_time(const struct resubmissions *found,
                           const struct student *student, time_t *old)
{
    return lacks_later_time(found, student, old) &&
           resubmissions_is_new(student) && !is_restored(found, student) &&
           !has_typed_time(found, student);
}

/* A time that was accepted once stays valid if the deadline moves. */
static bool belies_mark(const struct resubmissions *found,
                        const struct student *student)
{
    const json_t *same = json_object_get(student->facts, "same_as");
    time_t when = resubmissions_latest_time(student->standing);
    return student->upload && !student->is_on_time && when != 0 &&
           when <= found->tables->deadline &&
           !(same && resubmissions_latest_time(same) == when);
}

static void add_row(char **rows, const char *name, const char *cell,
                    const json_t *facts)
{
    const char *quote = strpbrk(name, ",;") ? "\"" : "";
    text_add(rows, "    %s%s%s,%s%s\n", quote, name, quote, cell,
             member_text(facts, "tag"));
}

static void add_confirmation(char **rows, const struct student *student,
                             time_t when)
{
    OWNED char *cell =
        text_of("%s" TAG_FOR,
                when == STANDING_ON_TIME ? "on time" : timestamp_text(when));
    add_row(rows, student->name, cell, student->facts);
}

void resubmissions_add_row(char **rows, const struct student *student)
{
    add_confirmation(
        rows, student,
        MAX(STANDING_ON_TIME, resubmissions_latest_time(student->standing)));
}

void resubmissions_print_rows(const char *rows)
{
    fprintf(stderr, "    name,submitted\n%s", rows);
}

bool resubmissions_have_times(const struct resubmissions *found,
                              const char *table)
{
    const struct roster *roster = found->tables->roster;
    OWNED char *older = NULL, *changed = NULL, *marked = NULL;
    for (size_t i = 0; i < roster->student_count; i++) {
        const struct student *student = roster->students[i];
        time_t old;
        if (student->is_confirmed) {
            continue;
        }

        if (is_older_code(found, student)) {
            resubmissions_add_row(&older, student);
        } else if (lacks_own_time(found, student, &old)) {
            add_confirmation(&changed, student, old);
        } else if (belies_mark(found, student)) {
            resubmissions_add_row(&marked, student);
        }
    }

    if (older) {
        complain("older code has come back for the students below. If an older "
                 "download or backup has replaced the newer one, put the newer "
                 "one back. To grade the older code, add these rows to %s:",
                 table);
        resubmissions_print_rows(older);
    } else if (changed) {
        complain("the download has other code than was graded for the students "
                 "below, and nothing gives it a later time. If it is the wrong "
                 "download, put the right one back. Otherwise give the time of "
                 "the new code in %s, or let it keep the old time with these "
                 "rows there:",
                 table);
        resubmissions_print_rows(changed);
    } else if (marked) {
        complain("Canvas marks the uploads below as late, but their times are "
                 "not after the deadline. Give their real times in %s, or "
                 "confirm the present ones with these rows there:",
                 table);
        resubmissions_print_rows(marked);
    }
    return !older && !changed && !marked;
}

/* ---- Uploads that are gone ------------------------------------------------*/

/* The set of the last uploads whose people have one now. */
static json_t *succeeded(const struct resubmissions *found)
{
    const char *name;
    json_t *earlier, *all = json_object();
    json_object_foreach(found->earlier, name, earlier)
    {
        json_object_update(all, earlier);
    }
    return all;
}

bool resubmissions_lose_nothing(const struct resubmissions *found,
                                const char *table)
{
    const char *name;
    json_t *upload, *uploads = json_object_get(found->last, "uploads");
    json_t *present = succeeded(found);
    OWNED char *rows = NULL;
    json_object_foreach(uploads, name, upload)
    {
        if (!json_object_get(present, name) &&
            json_object_get(upload, "sources_hash") &&
            !member_flag(found->tables->withdrawn,
                         member_text(upload, "tag"))) {
            add_row(&rows, name, TAG_WITHDRAWN, upload);
        }
    }
    json_decref(present);

    if (rows) {
        complain("the download lacks the uploads below, which were graded. Put "
                 "their download back beside it; for another class, start a "
                 "course without record/ and grades/. To take their scores "
                 "away, write these rows into %s:",
                 table);
        resubmissions_print_rows(rows);
    }
    return !rows;
}

json_t *resubmissions_replaced(const struct resubmissions *found)
{
    const struct roster *roster = found->tables->roster;
    json_t *contents = json_object(), *list = json_array();
    for (size_t i = 0; i < roster->student_count; i++) {
        json_object_set(contents, roster->students[i]->name,
                        json_object_get(roster->students[i]->facts, "content"));
    }
    json_array_extend(list, json_object_get(found->last, "replaced"));

    const char *name;
    json_t *upload, *uploads = json_object_get(found->last, "uploads");
    json_object_foreach(uploads, name, upload)
    {
        if (!member_is(contents, name, member_text(upload, "content"))) {
            json_t *copy = json_copy(upload);
            member_set_text(copy, "submission", name);
            json_array_append_new(list, copy);
        }
    }

    json_decref(contents);
    return list;
}
