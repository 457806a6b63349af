/* corrections.c - reads the staff's corrections into the standings of a roster.
 * Layer: tester/grade/class. See corrections.h. */
#include "tester/grade/class/corrections.h"

#include <string.h>

#include "base/owned.h"
#include "tester/grade/class/matching.h"
#include "tester/grade/class/resubmissions.h"
#include "tester/grade/points.h"
#include "tester/grade/remarks.h"
#include "tester/grade/standing.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

/* A row is an object with its "correction" (standing.h), the "standing" to
 * which that belongs, and its "place" and "label" for messages. Its "holder" is
 * the same for the same standing, its "target" if the part is the same too, and
 * its "subject" if the reason is as well. */

/* ---- One row ------------------------------------------------------------*/

/* A row that names one member of a team corrects only that member's score. */
static bool corrects_member(const struct reading *r)
{
    const struct roster *roster = r->tables->roster;
    const struct person *person = roster->people[r->person];
    OWNED char *names = NULL;
    size_t members = 0;
    for (size_t i = 0; person->student && i < roster->people_count; i++) {
        const struct person *other = roster->people[i];
        if (other->student == person->student && !other->is_team) {
            text_add(&names, "%s%s", members++ > 0 ? ", " : "", other->name);
        }
    }

    bool is_member = members > 1 && !person->is_team;
    if (is_member && r->names_submission && !roster->is_of_term) {
        remark(REMARK_NOTE, NULL,
               "%s:%d: note: '%s' names a submission, so this row corrects "
               "all of %s; a column \"login\" means one person",
               r->table.path, table_line(&r->table, r->row), r->label, names);
    }
    return is_member && !r->names_submission;
}

/* Takes over the correction. */
static void add_row(const struct reading *r, bool is_personal,
                    json_t *correction)
{
    const struct person *person = r->tables->roster->people[r->person];
    OWNED char *holder = is_personal || !person->student
                             ? text_of("%d", r->person)
                             : text_of("/%s", person->student->name);
    OWNED char *reason = matching_folded(member_text(correction, "reason"));
    OWNED char *place =
        text_of("%s:%d", r->table.path, table_line(&r->table, r->row));

    json_t *row =
        json_pack("{s:o, s:O, s:o, s:s}", "correction", correction, "standing",
                  is_personal ? person->standing : reading_standing(r), "place",
                  text_json(place), "label", r->label);
    OWNED char *target =
        text_of("%s\n%s", holder, member_text(correction, "part"));
    OWNED char *subject = text_of("%s\n%s\n%s", target,
                                  member_text(correction, "accept"), reason);
    json_object_set_new(row, "holder", text_json(holder));
    json_object_set_new(row, "target", text_json(target));
    json_object_set_new(row, "subject", text_json(subject));
    json_array_append_new(r->collected, row);
}

/* Without a tag, an acceptance is about the first code that was graded. */
static bool is_about_upload(const struct reading *r, const char *word,
                            const char *tag)
{
    const struct student *student =
        r->tables->roster->people[r->person]->student;
    bool is = tag ? tag_fits(tag, student)
                  : !student || !member_flag(student->facts, "is_resubmission");

    if (!is && student) {
        remark(REMARK_NOT_CARRIED, student->name,
               "%s:%d accepts another upload; to accept the present one, write "
               "\"%s" TAG_FOR "%s\" there",
               r->table.path, table_line(&r->table, r->row), word,
               member_text(student->facts, "tag"));
    }
    return is;
}

/* It concerns the code, and so the whole team. */
static bool read_acceptance(const struct reading *r, char *cell,
                            const char *reason)
{
    const char *tag = tag_cut(cell);
    for (const char *const *word = acceptance_words; *word; word++) {
        if (strcasecmp(cell, *word) != 0) {
            continue;
        }

        if (is_about_upload(r, *word, tag)) {
            add_row(r, false,
                    json_pack("{s:s, s:s}", "reason", reason, "accept", *word));
        }
        return true;
    }

    return table_complain(
        &r->table, r->row,
        "cannot accept '%s'; write \"%s\", \"%s\", \"%s\", \"%s\" or \"%s\"",
        cell, acceptance_words[ACCEPT_INAPPLICABLE],
        acceptance_words[ACCEPT_BUDGET], acceptance_words[ACCEPT_RACES],
        acceptance_words[ACCEPT_TEST_FAULT],
        acceptance_words[ACCEPT_UNDECIDED]);
}

/* The points of all tests that a score of this row replaces. A
 * rubric that a batch has kept may lack the part, which sets no limit.
 */
static double maximum_of(const struct reading *r)
{
    const struct rubric *rubric =
        r->part[0] ? r->tables->whole : r->tables->rubric;
    double maximum = 0;
    bool has_any = false;
    for (size_t i = 0; i < rubric->count; i++) {
        if (!r->part[0] || member_flag(r->tests, rubric->items[i].name)) {
            maximum += rubric->items[i].points;
            has_any = true;
        }
    }
    return has_any ? points_rounded(maximum) : INFINITY;
}

static bool read_amount(const struct reading *r, const char *cell,
                        bool is_score, const char *reason)
{
    double number;
    if (!table_number(cell, &number) || (is_score && number < 0)) {
        return table_complain(&r->table, r->row,
                              "'%s' must be a number such as %s", cell,
                              is_score ? "27.5" : "2.5 or -3");
    }

    /* Such a score is usually on the grade book's scale, or lacks its part. */
    if (is_score && number > maximum_of(r) && !r->table.is_old) {
        return table_complain(
            &r->table, r->row,
            "the score %s of '%s' is above the %.9g points of %s%s; write it "
            "in "
            "the rubric's points, and a bonus in a row with \"points\"",
            cell, r->label, maximum_of(r), r->part[0] ? "part " : "this grade",
            r->part);
    }

    json_t *correction = json_pack("{s:s}", "reason", reason);
    member_set_number(correction, is_score ? "score" : "points", number);
    member_set_text(correction, "part", r->part);
    json_object_set(correction, "tests", r->tests);
    add_row(r, corrects_member(r), correction);
    return true;
}

bool corrections_collect(struct reading *r)
{
    const struct table *table = &r->table;
    OWNED char *points = reading_cell(r, table_column(table, "points"));
    OWNED char *score = reading_cell(r, table_column(table, "score"));
    OWNED char *accept = reading_cell(r, table_column(table, "accept"));
    OWNED char *reason = reading_cell(r, table_column(table, "reason"));
    bool is_score = !cell_is_blank(score),
         is_acceptance = !cell_is_blank(accept);

    bool ok = false;
    if (!cell_is_blank(points) + is_score + is_acceptance != 1) {
        table_complain(table, r->row,
                       "fill in either \"points\" or \"score\" or \"accept\"");
    } else if (cell_is_blank(reason)) {
        table_complain(table, r->row, "the correction for '%s' needs a reason",
                       r->label);
    } else if (is_acceptance) {
        ok = read_acceptance(r, accept, reason);
    } else {
        ok = read_amount(r, is_score ? score : points, is_score, reason);
    }

    return ok;
}

/* ---- One file -----------------------------------------------------------*/

/* Before 0.10, a row covered only the tests that were due with its part. */
static bool read_row(struct reading *r)
{
    r->tests = r->part[0] && !r->table.is_old
                   ? standing_tests_of_part(r->tables->whole, r->part)
                   : NULL;
    bool ok = corrections_collect(r);
    json_decref(r->tests);
    return ok;
}

static bool has_headings(struct reading *r)
{
    int amounts = reading_use_column(r, "points") +
                  reading_use_column(r, "score") +
                  reading_use_column(r, "accept");
    bool has = amounts > 0 && reading_use_column(r, "reason");

    if (!has && amounts > 0) {
        complain("%s needs a column \"reason\", which says why", r->table.path);
    } else if (!has) {
        complain("%s needs a row of headings in English, such as: "
                 "name,points,score,reason",
                 r->table.path);
    }
    return has;
}

static bool read_file(const struct staff_tables *tables, const char *path,
                      json_t *rows)
{
    struct reading *r =
        reading_begin(tables, path, "points score accept reason");
    if (!r) {
        return false;
    }

    r->is_grant = true;
    r->collected = rows;
    return reading_end(r, has_headings(r) && reading_rows(r, read_row) &&
                              reading_knows_all(r));
}

/* ---- Several files ------------------------------------------------------*/

/* For each subject, the "first" of these rows about it, and what they all
 * amount to in "points" and "score". The caller owns the object. */
static json_t *totals_of(const json_t *rows)
{
    json_t *totals = json_object();
    for (size_t i = 0; i < json_array_size(rows); i++) {
        json_t *row = json_array_get(rows, i);
        const json_t *correction = json_object_get(row, "correction");
        const char *subject = member_text(row, "subject");
        json_object_update_missing_new(
            totals, json_pack("{s:{s:O}}", subject, "first", row));

        json_t *total = json_object_get(totals, subject);
        member_set_number(total, "points",
                          member_number(total, "points") +
                              member_number(correction, "points"));
        members_copy(total, correction, (const char *[]){"score", NULL});
    }
    return totals;
}

static bool amount_to_same(const json_t *one, const json_t *other)
{
    return points_rounded(member_number(one, "points")) ==
               points_rounded(member_number(other, "points")) &&
           !json_object_get(one, "score") == !json_object_get(other, "score") &&
           member_number(one, "score") == member_number(other, "score");
}

static bool agrees_with_earlier(json_t *totals, const json_t *earlier)
{
    const char *subject;
    json_t *total;
    json_object_foreach(totals, subject, total)
    {
        const json_t *before = json_object_get(earlier, subject);
        if (before && !amount_to_same(total, before)) {
            const json_t *row = json_object_get(total, "first");
            complain(
                "%s: %s has another amount for '%s' with the same part and "
                "reason; correct or remove one of the rows, or give them "
                "different reasons if both should count",
                member_text(row, "place"),
                member_text(json_object_get(before, "first"), "place"),
                member_text(row, "label"));
            return false;
        }
    }
    return true;
}

size_t corrections_shared_tests(const json_t *one, const json_t *other)
{
    const char *name;
    json_t *value, *tests = json_object_get(one, "tests");
    size_t count = 0;
    json_object_foreach(tests, name, value)
    {
        count += json_object_get(json_object_get(other, "tests"), name) != NULL;
    }
    return count;
}

/* `scores` has, for each holder, a list of the rows that have set a score. */
static bool sets_no_second_score(json_t *row, json_t *scores)
{
    const json_t *correction = json_object_get(row, "correction"), *earlier;
    const char *holder = member_text(row, "holder");
    if (!json_object_get(correction, "score")) {
        return true;
    }

    for (size_t i = 0; (earlier = member_at(scores, holder, i)); i++) {
        if (member_is(earlier, "target", member_text(row, "target")) ||
            corrections_shared_tests(
                correction, json_object_get(earlier, "correction")) > 0) {
            complain("%s: %s already sets the score of '%s'; remove one of the "
                     "two rows",
                     member_text(row, "place"), member_text(earlier, "place"),
                     member_text(row, "label"));
            return false;
        }
    }

    json_object_update_missing_new(scores, json_pack("{s:[]}", holder));
    json_array_append(json_object_get(scores, holder), row);
    return true;
}

static void apply(const json_t *row)
{
    json_t *standing = json_object_get(row, "standing");
    json_object_update_missing_new(standing,
                                   json_pack("{s:[]}", "corrections"));
    json_array_append(json_object_get(standing, "corrections"),
                      json_object_get(row, "correction"));
}

/* `earlier` has the totals of the files before this one, and gains its own. */
static bool merge_file(const json_t *rows, json_t *earlier, json_t *scores)
{
    json_t *totals = totals_of(rows), *own_scores = json_object();
    bool ok = agrees_with_earlier(totals, earlier);

    for (size_t i = 0; ok && i < json_array_size(rows); i++) {
        json_t *row = json_array_get(rows, i);
        bool is_new = !json_object_get(earlier, member_text(row, "subject"));
        ok = sets_no_second_score(row, own_scores) &&
             (!is_new || sets_no_second_score(row, scores));
        if (ok && is_new) {
            apply(row);
        }
    }

    json_decref(own_scores);
    json_object_update_missing_new(earlier, totals);
    return ok;
}

bool corrections_differ(const json_t *collected)
{
    json_auto_t *places = json_object();
    for (size_t i = 0; i < json_array_size(collected); i++) {
        const json_t *row = json_array_get(collected, i);
        const json_t *correction = json_object_get(row, "correction");
        if (!json_object_get(correction, "points")) {
            continue;
        }

        OWNED char *key = text_of("%s\n%.9g", member_text(row, "subject"),
                                  member_number(correction, "points"));
        if (json_object_get(places, key)) {
            complain(
                "%s: %s has the same correction for '%s'; remove one of "
                "the two rows, or give another reason if both should count",
                member_text(row, "place"), member_text(places, key),
                member_text(row, "label"));
            return false;
        }
        member_set_text(places, key, member_text(row, "place"));
    }
    return true;
}

bool corrections_apply(const json_t *collected)
{
    json_auto_t *earlier = json_object(), *scores = json_object();
    return merge_file(collected, earlier, scores);
}

bool corrections_read(const struct staff_tables *tables)
{
    const struct decision_files *files = &tables->options->grade.corrections;
    json_auto_t *earlier = json_object(), *scores = json_object();
    bool ok = true;

    for (int i = 0; ok && i < files->count; i++) {
        json_auto_t *rows = json_array();
        ok = read_file(tables, files->at[i], rows) &&
             merge_file(rows, earlier, scores);
    }

    return ok;
}
