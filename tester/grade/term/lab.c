/* lab.c - grades the deadlines of one lab, in their order.
 * Layer: tester/grade/term. See lab.h. */
#include "tester/grade/term/lab.h"

#include <string.h>

#include "base/assert.h"
#include "tester/grade/class/batch.h"
#include "tester/grade/class/deadline.h"
#include "tester/grade/class/deadline_file.h"
#include "tester/grade/class/inherit.h"
#include "tester/grade/remarks.h"
#include "tester/grade/standing.h"
#include "tester/grade/term/announce.h"
#include "tester/grade/term/decisions.h"
#include "tester/grade/term/due_terms.h"
#include "tester/grade/term/intake.h"
#include "tester/grade/term/publish.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

#define STEP_GRADED "graded"

/* One deadline, while it is being graded. */
struct grading {
    const struct term *term;
    const struct due *due;
    const json_t *all; /* each deadline of the term, as it will be recorded */
    size_t now;        /* this one's place there */
    struct due_terms own;
    struct records records;
    char *store; /* term_store_of() */
    char *book;  /* the path of its copy */
};

/* ---- The class ------------------------------------------------------------*/

/* The folder with an undamaged copy of an upload or a book, borrowed; or NULL.
 */
static const char *home_of(const struct grading *g, const json_t *kept,
                           bool (*has)(const json_t *, const char *))
{
    return has(kept, g->store)     ? g->store
           : has(kept, g->own.out) ? g->own.out
                                   : NULL;
}

static void get_class(struct grading *g, const json_t *deadline)
{
    struct roster *roster = &g->records.roster;
    deadline_get_class(deadline, TERM_SOURCES, roster);
    for (size_t i = 0; i < roster->student_count; i++) {
        struct student *student = roster->students[i];
        const char *home = home_of(g, student->facts, intake_has_sources);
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

static bool read_copy_of_book(struct grading *g, const json_t *deadline,
                              const char *home)
{
    const json_t *book = json_object_get(deadline, "book");
    g->book = text_of("%s/%s", home, member_text(book, "file"));
    g->own.terms.options.grade.gradebook = g->book;

    struct options options = g->own.terms.options;
    options.grade.column = intake_column(g->term, g->due, deadline);
    options.grade.encoding =
        json_string_value(json_object_get(book, "encoding"));
    options.grade.old_tables =
        (const char *[]){member_flag(book, "is_old") ? g->book : NULL, NULL};

    bool is_read = gradebook_read(&g->records.book, &options, "");
    g->records.book.table.same_ids =
        json_incref(json_object_get(book, "same_ids"));
    return is_read;
}

static bool read_book(struct grading *g, const json_t *deadline)
{
    const json_t *book = json_object_get(deadline, "book");
    const char *home = book ? home_of(g, book, intake_has_book) : NULL;
    if (home && !read_copy_of_book(g, deadline, home)) {
        return false;
    }

    bool is_whole = (home || !book) && has_rows_of_class(&g->records);
    if (!is_whole) {
        complain(
            "the copy of the grade book in %s is damaged; restore it from a "
            "backup, or put the download and book.csv into %s/" COURSE_UPLOADS
            "/%s again",
            g->own.out, g->term->course.folder, g->due->name);
    }
    return is_whole;
}

static bool was_graded_before(const struct grading *g, const struct item *item)
{
    bool was = false;
    for (size_t i = 0; i < json_array_size(g->records.deadlines); i++) {
        const json_t *earlier = json_array_get(g->records.deadlines, i);
        for (size_t k = 0; member_at(earlier, "parts", k); k++) {
            was |= member_is(earlier, "lab", g->due->lab) &&
                   strcmp(json_string_value(member_at(earlier, "parts", k)),
                          item->part) == 0;
        }
    }
    return was;
}

static bool has_own_upload(const struct grading *g, const struct item *item)
{
    const struct roster *roster = &g->records.roster;
    bool has = was_graded_before(g, item);
    for (size_t i = 0; !has && i < roster->student_count; i++) {
        has = standing_get(roster->students[i]->standing, "submitted",
                           item->part) != 0;
    }
    return has;
}

/* Otherwise a late upload would lose only some of its points. */
static bool has_all_deadlines(const struct grading *g)
{
    const struct rubric *rubric = &g->own.terms.rubric;
    bool has_any = rubric_last_deadline(rubric) != 0;
    for (const struct item *item = rubric->items;
         has_any && item < rubric->items + rubric->count; item++) {
        if (item->deadline == 0 && item->late_penalty != 0 && !item->needs &&
            !was_graded_before(g, item)) {
            complain("part %s is first graded at %s, but unlike other parts "
                     "it could never be late; in %s, give it a \"deadline\", "
                     "or else \"late_penalty\": 0",
                     item->part, g->due->name, g->term->course.path);
            return false;
        }
    }
    return true;
}

/* Otherwise a forgotten folder would make that part late for the whole class.
 */
static bool follows_all_deadlines(const struct grading *g, time_t own_deadline)
{
    const struct rubric *rubric = &g->own.terms.rubric;
    for (const struct item *item = rubric->items;
         item < rubric->items + rubric->count; item++) {
        if (item->deadline != 0 && item->deadline < own_deadline &&
            !standing_due_with(rubric, item) && !has_own_upload(g, item)) {
            complain("part %s was due before %s, but has no uploads; put them "
                     "into %s/" COURSE_UPLOADS
                     "/%s, or give that part the same "
                     "deadline in %s",
                     item->part, g->due->name, g->term->course.folder,
                     item->part, g->term->course.path);
            return false;
        }
    }
    return true;
}

static bool read_class(struct grading *g)
{
    json_t *deadline = json_array_get(g->all, g->now);
    struct terms *terms = &g->own.terms;
    g->records.last = json_incref(deadline);
    json_array_extend(remarks_all(), json_object_get(deadline, "remarks"));
    get_class(g, deadline);

    /* An imported batch may have graded the parts of several deadlines. */
    struct staff_tables tables = records_tables(&g->records, terms);
    if (!read_book(g, deadline) ||
        !(json_object_get(deadline, "imported") ||
          (has_all_deadlines(g) &&
           follows_all_deadlines(g, tables.deadline)))) {
        return false;
    }

    inherit_aliases(&tables, g->all, g->now);
    return decisions_read(g->term, g->due, &tables, g->records.deadlines,
                          &g->own.lab) &&
           records_complete(&g->records, terms);
}

/* ---- Afterwards -----------------------------------------------------------*/

/* By that hash, the record knows an upload's results under any later program.
 */
static void add_hashes(json_t *deadline, const json_t *graded)
{
    const char *name;
    json_t *upload, *uploads = json_object_get(deadline, "uploads");
    json_object_foreach(uploads, name, upload)
    {
        members_copy(upload,
                     json_object_get(json_object_get(graded, "uploads"), name),
                     (const char *[]){"sources_hash", NULL});
    }
}

/* This one file makes a new download, rubric or program the deadline's. */
static bool record(const struct grading *g)
{
    json_t *deadline = json_deep_copy(json_array_get(g->all, g->now));
    add_hashes(deadline, records_deadline(&g->records));
    due_terms_record(&g->own, g->term, deadline);

    bool ok = json_equal(deadline, g->due->recorded) ||
              deadline_file_write(g->own.out, TERM_DEADLINE, deadline);
    json_decref(deadline);
    return ok;
}

static void say_what_is_pinned(const struct grading *g)
{
    const json_t *grader = json_object_get(g->due->recorded, "grader");
    const char *compiler = member_text(grader, "cc");
    char *folder = text_for_shell(g->term->course.folder);
    char *name = text_for_shell(g->due->name);
    printf(
        "%s was graded by %s (%s%s%s), and keeps those tests and results; to "
        "run the course's present tests, type: raftlab term %s --rerun %s\n",
        g->due->name,
        json_object_get(g->due->recorded, "is_pinned") ? "a batch"
                                                       : "another program",
        member_text(grader, "program"), compiler[0] ? " with " : "", compiler,
        folder, name);
    free(name);
    free(folder);
}

static void say_whose_sources_are_lost(const struct roster *roster)
{
    json_t *names = json_array();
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
    json_decref(names);
}

static bool conclude(const struct grading *g, const struct batch *batch)
{
    if (g->own.is_pinned) {
        say_what_is_pinned(g);
    }
    size_t older =
        remarks_print_news(json_object_get(batch->results.last, "remarks"));
    if (older > 0) {
        printf("%zu earlier remark%s to check, in index.html\n", older,
               older == 1 ? " is still there" : "s are still there");
    }
    batch_conclude(batch);

    json_t *results = batch->results.now;
    json_object_set(results, "remarks", remarks_all());
    member_set_number(results, "not_graded", (double)batch->not_graded);
    return term_hand_over(g->term, g->due, STEP_RESULTS, results);
}

static bool grade_class(struct grading *g)
{
    char *out = publish_folder(g->term, g->due);
    struct batch batch = {&g->own.terms,
                          &g->records,
                          out,
                          g->term->record,
                          g->own.is_pinned  ? RERUN_NONE
                          : g->own.is_rerun ? RERUN_DOUBTFUL
                                            : RERUN_LAZILY,
                          .is_preview = g->term->options->grade.check};
    say_whose_sources_are_lost(&g->records.roster);

    bool ok = batch_grade(&batch, announce_last(g->term, g->due)) &&
              (batch.is_preview || (record(g) && publish(&batch))) &&
              conclude(g, &batch);
    batch_free(&batch);
    free(out);
    return ok;
}

/* ---- All deadlines --------------------------------------------------------*/

/* `graded` lists the deadlines so far, and gains this one. */
static bool grade_deadline(struct grading *g, json_t *graded)
{
    printf("%s%s:\n", g->now > 0 ? "\n" : "", g->due->name);
    fflush(stdout);
    remarks_hold();
    g->records.deadlines = json_incref(graded);
    g->store = term_store_of(g->term, g->due);

    bool ok = due_terms_open(&g->own, g->term, g->due) && read_class(g) &&
              grade_class(g);
    records_free(&g->records);
    due_terms_close(&g->own);
    free(g->store);
    free(g->book);
    return ok;
}

static json_t *all_deadlines(const struct term *term)
{
    json_t *all = json_array();
    for (const struct due *due = term->dues; due < term->dues + term->count;
         due++) {
        if (due_is_graded(due)) {
            json_t *news = term_take_over(term, due, STEP_INTAKE);
            json_array_append(all, news ? news : due->recorded);
            json_decref(news);
        }
    }
    return all;
}

static bool has_later_lab(const json_t *all, const char *lab)
{
    return !member_is(json_array_get(all, json_array_size(all) - 1), "lab",
                      lab);
}

bool lab_grade(const struct term *term, const char *lab)
{
    json_t *all = all_deadlines(term), *graded = json_array();
    bool ok = true;
    for (const struct due *due = term->dues;
         ok && due < term->dues + term->count; due++) {
        if (!due_is_graded(due)) {
            continue;
        }

        size_t now = json_array_size(graded);
        if (strcmp(due->lab, lab) == 0) {
            ok = grade_deadline(&(struct grading){term, due, all, .now = now},
                                graded) &&
                 (!has_later_lab(all, lab) ||
                  term_hand_over(term, due, STEP_GRADED,
                                 json_array_get(graded, now)));
            LAB_ASSERT(!ok || json_array_size(graded) == now + 1);
        } else if (json_array_append_new(
                       graded, term_take_over(term, due, STEP_GRADED)) != 0) {
            break; /* that lab comes later */
        }
    }

    json_decref(graded);
    json_decref(all);
    return ok;
}
