/* person_rows.c - gives each person of a deadline a row, a score and feedback.
 * Layer: tester/grade/term. See person_rows.h. */
#include "tester/grade/term/person_rows.h"

#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/grade/class/download.h"
#include "tester/grade/class/feedback_zip.h"
#include "tester/grade/class/matching.h"
#include "tester/grade/class/members.h"
#include "tester/grade/class/summary.h"
#include "tester/grade/feedback.h"
#include "tester/grade/formats.h"
#include "tester/grade/grade_folder.h"
#include "tester/grade/points.h"
#include "tester/grade/remarks.h"
#include "tester/grade/status.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

/* For somebody without an upload, or whose upload has no report. The caller
 * owns the result. */
static json_t *report_without_tests(const struct batch *batch,
                                    const struct person *person)
{
    json_t *report =
        person->student
            ? batch_failure()
            : batch_absence(gradebook_excuses(&batch->records->book, person));
    members_copy(report, batch->class,
                 (const char *[]){"title", "max_score", NULL});
    standing_correct(roster_own_standing(person), report);
    return report;
}

/* ---- Rows -----------------------------------------------------------------*/

/* The caller owns the result. */
static json_t *summary_for(const struct batch *batch, size_t number)
{
    const struct person *person = batch->records->roster.people[number];
    json_t *of_upload =
        person->student ? json_object_get(batch->rows, person->student->name)
                        : NULL;
    json_t *own = person->alone ? batch_member(of_upload, number) : of_upload;
    json_auto_t *report = own ? NULL : report_without_tests(batch, person);

    json_t *row = own ? json_copy(own) : summary_of(report);
    for (const char *const *name =
             (const char *[]){"name", "id", "members", "work", "again", NULL};
         *name; name++) {
        json_object_del(row, *name);
    }
    members_copy(row, of_upload,
                 (const char *[]){"submission", "submitted", NULL});
    return row;
}

/* With these two, the columns of a row add up to its score. */
static void add_remainders(json_t *row)
{
    const json_t *part;
    double of_tests = 0, score = member_number(row, "score");
    for (size_t i = 0; (part = member_at(row, "parts", i)); i++) {
        of_tests += member_number(part, "points_earned");
    }

    double uncorrected = json_object_get(row, "parts") ? score : 0;
    if (json_object_get(row, "score_before_corrections")) {
        uncorrected = member_number(row, "score_before_corrections");
    }
    member_set_number(row, "adjustment",
                      points_rounded(uncorrected - of_tests));
    member_set_number(row, "corrections", points_rounded(score - uncorrected));
}

/* `taken` is the set of the names so far, without case. */
static char *name_of_feedback(const struct person *person, json_t *taken)
{
    OWNED char *label = text_of("%.100s%s%.60s", person->name,
                                person->id[0] ? "_" : "", person->id);
    for (char *at = label; (at = strpbrk(at, "/\\.:*?\"<>|")) != NULL;) {
        *at = '_';
    }
    OWNED char *plain = download_plain_name(label),
               *folded = matching_folded(plain);
    double count = member_number(taken, folded) + 1;
    member_set_number(taken, folded, count);

    return count > 1 || plain[0] == '\0'
               ? text_of("%s.%.0f", plain[0] ? plain : "_", count)
               : lab_xstrdup(plain);
}

/* Canvas attaches feedback to an upload, and shows it to the whole team. */
static void remark_on_own_feedback(const struct batch *batch,
                                   const struct person *person,
                                   const json_t *row)
{
    const json_t *of_team =
        person->student ? json_object_get(batch->rows, person->student->name)
                        : NULL;
    const json_t *score = json_object_get(row, "score");
    if (batch->records->roster.layout == LAYOUT_CANVAS && score &&
        !json_equal(score, json_object_get(of_team, "score"))) {
        remark(REMARK_OWN_SCORE, member_text(row, "submission"),
               "Canvas takes feedback only for an upload, so send %s their own "
               "from %s/" OUT_PEOPLE "/%s",
               person->name, batch->out, person->feedback);
    }
}

static void add_person(struct batch *batch, size_t number,
                       struct result *result, json_t *taken)
{
    struct person *person = batch->records->roster.people[number];
    json_t *row = summary_for(batch, number);
    json_array_append_new(json_object_get(batch->class, "people"), row);
    member_set_text(row, "name", person->name);
    member_set_text(row, "id", person->id);

    if (person->student) {
        json_t *of_upload = json_object_get(batch->rows, person->student->name);
        summary_add_item(of_upload, "name", person->name);
        summary_add_item(of_upload, "id", person->id);
    } else {
        member_set_text(row, "submission", person->name);
        json_array_append(json_object_get(batch->class, "submissions"), row);
    }

    if (result->days_left != NO_LATE_DAYS) {
        member_set_number(row, "late_days_left", result->days_left);
    }
    if (json_object_get(row, "score")) {
        result->score = result->told = member_number(row, "score");
        add_remainders(row);
    }
    result->is_excused = gradebook_note_excuse(&batch->records->book, person);

    if (person->alone || !person->student) {
        person->feedback = name_of_feedback(person, taken);
        member_set_text(row, "feedback", person->feedback);
        remark_on_own_feedback(batch, person, row);
    }
}

void person_rows_add(struct batch *batch, struct tally *tally)
{
    const struct roster *roster = &batch->records->roster;
    LAB_ASSERT(tally->count == roster->people_count);
    tally->max_score = member_number(batch->class, "max_score");
    json_object_set_new(batch->class, "people", json_array());

    json_auto_t *taken = json_object();
    for (size_t i = 0; i < roster->people_count; i++) {
        if (!roster->people[i]->is_team) {
            add_person(batch, i, &tally->results[i], taken);
        }
    }
}

/* ---- Feedback -------------------------------------------------------------*/

static bool write_text(const char *folder, char *text)
{
    bool written = file_write(folder, "feedback.txt", bytes_of_text(text));
    free(text);
    return written;
}

static bool write_feedback(const struct batch *batch,
                           const struct person *person, const char *folder)
{
    const struct terms *terms = batch->terms;
    char *path =
        text_of("%s/reports/%s/" GRADE_REPORT, terms->options.grade.out,
                person->student ? person->student->name : "");
    json_auto_t *of_team = person->student ? file_json(path) : NULL;
    free(path);

    if (!json_object_get(of_team, "standing_hash")) {
        json_auto_t *report = report_without_tests(batch, person);
        return write_text(folder, feedback_of_absence(report));
    }

    json_auto_t *report = members_report(&terms->rubric, person, of_team);
    if (grade_status_of(report) == GRADE_REFUSED) {
        return write_text(folder, feedback_of_refusal(report));
    }

    json_auto_t *feedback = feedback_of(report, false);
    member_set_text(feedback, "member", person->name[0] ? person->name : "?");
    terms_seal(terms, feedback);
    return file_format(folder, "report.json", text_write_json, feedback) &&
           file_format(folder, "feedback.txt", format_text, feedback);
}

bool person_rows_write_feedback(const struct batch *batch)
{
    const struct roster *roster = &batch->records->roster;
    OWNED char *all = text_of("%s/" OUT_PEOPLE, batch->out);

    bool ok = true;
    for (size_t i = 0; ok && i < roster->people_count; i++) {
        const struct person *person = roster->people[i];
        if (person->feedback) {
            OWNED char *folder = text_of("%s/%s", all, person->feedback);
            ok = write_feedback(batch, person, folder);
        }
    }
    return ok;
}
