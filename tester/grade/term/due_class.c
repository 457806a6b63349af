/* due_class.c - the class of one deadline, as its record has it.
 * Layer: tester/grade/term. See due_class.h. */
#include "tester/grade/term/due_class.h"

#include <string.h>

#include "tester/grade/class/deadline.h"
#include "tester/grade/class/resubmissions.h"
#include "tester/grade/remarks.h"
#include "tester/grade/standing.h"
#include "tester/grade/term/intake.h"
#include "tester/grade/term/strict.h"
#include "tester/util/text.h"

/* ---- People and copies ----------------------------------------------------*/

/* The folder with an undamaged copy of an upload or a book, borrowed; or NULL.
 */
static const char *home_of(const struct due_class *class, const json_t *kept,
                           bool (*has)(const json_t *, const char *))
{
    return has(kept, class->store)     ? class->store
           : has(kept, class->own.out) ? class->own.out
                                       : NULL;
}

static void get_class(struct due_class *class, const json_t *deadline)
{
    struct roster *roster = &class->records.roster;
    deadline_get_class(deadline, TERM_SOURCES, roster);
    for (size_t i = 0; i < roster->student_count; i++) {
        struct student *student = roster->students[i];
        const char *home = home_of(class, student->facts, intake_has_sources);
        char *path =
            home ? text_of("%s/%s", home, student->path) : lab_xstrdup("");
        free(student->path);
        student->path = path;
    }
}

static bool has_rows_of_class(const struct records *records)
{
    bool has = true;
    for (size_t i = 0; i < records->roster.people_count; i++) {
        size_t row = records->roster.people[i]->book_row;
        has &= row == 0 || row < records->book.table.count;
    }
    return has;
}

static bool read_copy_of_book(struct due_class *class, const json_t *deadline,
                              const char *home)
{
    const json_t *book = json_object_get(deadline, "book");
    class->book = text_of("%s/%s", home, member_text(book, "file"));
    class->own.terms.options.grade.gradebook = class->book;

    struct options options = class->own.terms.options;
    options.grade.column = intake_column(class->term, class->due, deadline);
    options.grade.encoding =
        json_string_value(json_object_get(book, "encoding"));
    options.grade.old_tables = (const char *[]){
        member_flag(book, "is_old") ? class->book : NULL, NULL};

    bool is_read = gradebook_read(&class->records.book, &options, "");
    class->records.book.table.same_ids =
        json_incref(json_object_get(book, "same_ids"));
    return is_read;
}

static bool read_book(struct due_class *class, const json_t *deadline)
{
    const json_t *book = json_object_get(deadline, "book");
    const char *home = book ? home_of(class, book, intake_has_book) : NULL;
    if (home && !read_copy_of_book(class, deadline, home)) {
        return false;
    }

    bool is_whole = (home || !book) && has_rows_of_class(&class->records);
    if (!is_whole) {
        complain(
            "the copy of the grade book in %s is damaged; restore it from a "
            "backup, or put the download and book.csv into %s/" COURSE_UPLOADS
            "/%s again",
            class->own.out, class->term->course.folder, class->due->name);
    }
    return is_whole;
}

static void say_whose_sources_are_lost(const struct roster *roster)
{
    json_auto_t *names = json_array();
    for (size_t i = 0; i < roster->student_count; i++) {
        if (roster->students[i]->path[0] == '\0') {
            json_array_append_new(names,
                                  json_string(roster->students[i]->name));
        }
    }

    if (json_array_size(names) > 0) {
        remark_on_several(
            REMARK_NOT_CARRIED, names,
            "the record lacks these sources, so their results stay, "
            "but no test can run on them; to supply them, put the "
            "download into the deadline's folder in uploads");
    }
}

/* A team's name gets a score of its own if nobody else would get it, or if 0.10
 * has given that name a row of the grade book. */
static void promote_teams(const struct roster *roster)
{
    for (size_t i = 0; i < roster->people_count; i++) {
        struct person *person = roster->people[i];
        person->is_team = person->is_team && person->book_row == 0 &&
                          roster_members(roster, person->student) > 0;
    }
}

/* Only a converted deadline can have times for single parts. An upload without
 * another time came with the last of them. */
static void drop_times_of_parts(const struct roster *roster)
{
    json_auto_t *names = json_array();
    for (size_t i = 0; i < roster->student_count; i++) {
        json_t *standing = roster->students[i]->standing;
        time_t own = standing_get(standing, "submitted", "");
        if (json_object_size(json_object_get(standing, "submitted")) >
            (own != 0)) {
            own = own != 0 ? own : resubmissions_latest_time(standing);
            json_object_del(standing, "submitted");
            standing_set(standing, "submitted", "", own);
            json_array_append_new(names, text_json(roster->students[i]->name));
        }
    }

    if (json_array_size(names) > 0) {
        remark_on_several(REMARK_NOT_CARRIED, names,
                          "a deadline has one time for each upload, so the "
                          "times of single parts count only through the "
                          "difference in term.csv");
    }
}

/* ---- Dates ----------------------------------------------------------------*/

static bool is_own(const struct due_class *class, const struct item *item)
{
    return words_have(class->own.tests.own, item->name);
}

/* A listed part such as "isolation" would be late by the date of the part that
 * it needs. */
static bool has_earlier_date(const struct due_class *class,
                             const struct item *item)
{
    const struct item *needed = standing_due_with(&class->own.lab, item);
    return needed && item->deadline != 0 && !item->has_own_deadline &&
           !is_own(class, needed);
}

/* Each check keeps a part from being late for everybody, or for nobody. */
static bool check_date(const struct due_class *class, const struct item *item,
                       time_t date)
{
    const struct course *course = &class->term->course;
    const char *name = class->due->name;
    if (item->deadline == 0 && item->late_penalty != 0) {
        complain("part %s is first graded at %s, but unlike other parts it "
                 "could never be late; in %s, give it a \"deadline\", or else "
                 "\"late_penalty\": 0",
                 item->part, name, course->path);
    } else if (has_earlier_date(class, item)) {
        complain("part %s is graded at %s, but has the date of part %s, which "
                 "it needs; in %s, give it a \"deadline\" of its own",
                 item->part, name, item->needs, course->path);
    } else if (item->deadline != 0 && item->deadline < date) {
        complain("part %s was due before %s, but has no uploads; put them into "
                 "%s/" COURSE_UPLOADS "/%s, or give that part the same "
                 "deadline in %s",
                 item->part, name, course->folder, item->part, course->path);
    } else {
        return true;
    }
    return false;
}

/* Only the parts that stand by themselves count; the other tests follow them. A
 * converted deadline may have several dates. */
static bool check_dates(struct due_class *class)
{
    const struct rubric *lab = &class->own.lab;
    if (due_is_converted(class->due) || rubric_last_deadline(lab) == 0) {
        return true;
    }

    time_t date = records_tables(&class->records, &class->own.terms).deadline;
    bool ok = true;
    for (const struct item *item = lab->items;
         ok && item < lab->items + lab->count; item++) {
        if (is_own(class, item) &&
            due_home(lab, item, class->own.names) == item) {
            ok = check_date(class, item, date);
        }
    }
    return ok;
}

/* ---- All of it ------------------------------------------------------------*/

bool due_class_open(struct due_class *class)
{
    struct roster *roster = &class->records.roster;
    class->store = term_store_of(class->term, class->due);
    if (!due_terms_open(&class->own, class->term, class->due)) {
        return false;
    }

    /* The intake goes without this, since it cannot compare refused code. */
    struct rubric *rubric = &class->own.terms.rubric;
    rubric->refuses_without_raft =
        strict_needs_raft(class->term, class->due, rubric);

    class->records.last = json_incref(class->deadline);
    json_array_extend(remarks_all(),
                      json_object_get(class->deadline, "remarks"));
    roster->is_of_term = true;
    get_class(class, class->deadline);
    promote_teams(roster);
    drop_times_of_parts(roster);
    say_whose_sources_are_lost(roster);

    /* "columns" can change when there is no folder for the intake to check. */
    return read_book(class, class->deadline) &&
           strict_check_column(class->due, &class->records,
                               &class->own.terms.options) &&
           check_dates(class);
}

void due_class_close(struct due_class *class)
{
    records_free(&class->records);
    due_terms_close(&class->own);
    free(class->store);
    free(class->book);
}
