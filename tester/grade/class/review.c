/* review.c - finds what the staff should see before they publish the grades.
 * Layer: tester/grade/class. See review.h. */
#include "tester/grade/class/review.h"

#include <string.h>

#include "base/owned.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/class/outputs.h"
#include "tester/grade/compiler_remarks.h"
#include "tester/grade/remarks.h"
#include "tester/grade/standing.h"
#include "tester/grade/status.h"
#include "tester/util/text.h"

/* ---- One row ------------------------------------------------------------*/

static void review_status(const json_t *row, const char *out)
{
    const char *name = member_text(row, "submission");
    const char *note = member_text(row, "note");
    enum grade_status status = grade_status_of(row);

    if (status == GRADE_NOT_GRADED && !json_object_get(row, "score")) {
        remark(REMARK_NO_SCORE, name,
               "was not graded; %s/reports/%s/log.txt says why", out, name);
    } else if (status == GRADE_REFUSED && !json_object_get(row, "score")) {
        remark(REMARK_NO_SCORE, name, "has no score: %s", note);
    } else if (status == GRADE_DOES_NOT_COMPILE ||
               status == GRADE_DOES_NOT_LOAD) {
        remark(REMARK_NOT_RUN, name, "%s: %s", grade_status_word(status), note);
    } else if (member_flag(row, "for_staff")) {
        remark(REMARK_INCONCLUSIVE, name, "%s", note);
    } else if (status != GRADE_GRADED && json_object_get(row, "score")) {
        remark(REMARK_NOT_RUN, name, "has a score, but no test ran (%s); %s",
               grade_status_word(status), note);
    }
}

/* Did the student lose points by handing in the wrong files? */
static void review_files(const json_t *row, double max_score)
{
    const char *name = member_text(row, "submission");
    if (member_number(row, "score") >= max_score ||
        grade_status_of(row) == GRADE_REFUSED) {
        return;
    }

    if (json_object_get(row, "alternative")) {
        remark(REMARK_OTHER_VERSION, name,
               "lost points, and may have meant %s, which was left out",
               member_text(row, "alternative"));
    }
    if (json_object_get(row, "missing_lab")) {
        const char *other = member_text(row, "other_lab");
        remark(REMARK_OTHER_LAB, name,
               "no file of the lab %s was found, so it may be meant for %s%s",
               member_text(row, "missing_lab"),
               other[0] ? "the lab " : "another lab", other);
    }
}

static void review_row(const json_t *row, double max_score, const char *out)
{
    const char *name = member_text(row, "submission");
    double score = member_number(row, "score");

    /* The row of one member repeats what the team's row says about the code. */
    if (!member_flag(row, "is_member")) {
        review_status(row, out);
        review_files(row, max_score);
    }

    /* Feedback goes to the whole team, so it omits a member's own score. */
    if (json_object_get(row, "team_score") &&
        member_number(row, "team_score") != score) {
        remark(REMARK_OWN_SCORE, name,
               "tell %s why their score is %.9g; the feedback of %s says %.9g",
               member_text(row, "name"), score, name,
               member_number(row, "team_score"));
    }
}

static void review_maximum(const json_t *rows, double max_score)
{
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);
        if (member_number(row, "score") > max_score) {
            remark(REMARK_ABOVE_MAXIMUM, member_text(row, "submission"),
                   "corrections give %.9g of %.9g points",
                   member_number(row, "score"), max_score);
        }
    }
}

/* ---- The whole class ----------------------------------------------------*/

/* A faulty test usually affects the whole class, so each is named once. */
static void review_test_faults(const json_t *rows)
{
    json_auto_t *named = json_object();
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *fault, *row = json_array_get(rows, i);
        for (size_t k = 0; (fault = member_at(row, "test_faults", k)); k++) {
            const char *test = member_text(fault, "test");
            const char *what = member_text(fault, "what");
            if (!json_object_get(named, test) &&
                standing_is_awaited(row, ACCEPT_TEST_FAULT)) {
                json_object_set_new(named, test, json_true());
                remark(REMARK_FAULTY_TEST, NULL,
                       "correct %s and grade again: %.*s", test,
                       (int)strcspn(what, "\n"), what);
            }
        }
    }
}

static bool any_awaits(const json_t *rows, enum acceptance what)
{
    bool found = false;
    for (size_t i = 0; i < json_array_size(rows); i++) {
        found |= standing_is_awaited(json_array_get(rows, i), what);
    }
    return found;
}

/* Name only the words that would settle some grade of this batch. */
static void say_how_to_accept(const json_t *rows, bool is_term)
{
    OWNED char *words = NULL;
    for (enum acceptance what = 0; acceptance_words[what]; what++) {
        if (any_awaits(rows, what)) {
            text_add(&words, "%s\"%s\"", words ? " or " : "",
                     acceptance_words[what]);
        }
    }

    if (words) {
        remark(REMARK_NOTE, NULL,
               "to accept a provisional grade, add a row to your %s "
               "with %s in the column \"accept\", and a \"reason\" "
               "(docs/deadlines.md)%s",
               is_term ? "decisions.csv" : "--corrections", words,
               any_awaits(rows, ACCEPT_BUDGET)
                   ? "; to run what was left out, raise \"budget_s\""
                   : "");
    }
}

/* The first rows are those of the submissions, and the others of people. */
static void review_rafts(const json_t *rows, size_t submissions)
{
    size_t borrowed = 0;
    for (size_t i = 0; i < submissions; i++) {
        borrowed +=
            member_is(json_array_get(rows, i), "raft_below", "reference");
    }

    if (borrowed > 0) {
        remark(REMARK_NOTE, NULL,
               "%zu of %zu services ran on the reference Raft; to forbid that, "
               "put \"reference_raft\": false in the rubric",
               borrowed, submissions);
    }
}

void review_missing(const struct roster *roster)
{
    OWNED char *names = NULL;
    for (size_t i = 0; i < roster->people_count; i++) {
        if (!roster->people[i]->student) {
            text_add(&names, "%s%s", names ? "; " : "",
                     roster->people[i]->name);
        }
    }

    if (names) {
        remark(REMARK_NOTE, NULL, "handed in nothing: %s", names);
    }
}

static void review_gradebook(const struct gradebook *book, const char *out)
{
    double max_score = book->max_score;
    char *column =
        table_cell(&book->table, book->table.first - 1, book->column);
    char *text =
        text_of("%s/" OUT_BOOK " has the %s in the column '%s'", out,
                book->has_sums ? "lab's sums so far" : "scores", column);
    if (book->maximum > 0 && book->maximum != max_score) {
        text_add(&text, ", scaled from %.9g to %.9g points", max_score,
                 book->maximum);
    }
    if (book->replaced > 0) {
        text_add(&text, "; they replace %zu that the export had",
                 book->replaced);
    }
    remark(REMARK_NOTE, NULL, "%s", text);
    free(text);
    free(column);

    if (book->excused) {
        remark(REMARK_NOTE, NULL,
               "the grade book excuses these people, so they are "
               "left out: %s",
               book->excused);
    }
}

void review_class(const json_t *class, const struct records *records,
                  const char *out)
{
    const json_t *rows = json_object_get(class, "submissions");
    double max_score = member_number(class, "max_score");
    for (size_t i = 0; i < json_array_size(rows); i++) {
        review_row(json_array_get(rows, i), max_score, out);
    }

    review_maximum(outputs_rows(class), max_score);
    compiler_remarks_add(rows);
    review_test_faults(rows);
    say_how_to_accept(rows, records->roster.is_of_term);
    review_rafts(rows, records->roster.student_count);
    review_missing(&records->roster);
    if (records->book.table.path) {
        review_gradebook(&records->book, out);
    }
}
