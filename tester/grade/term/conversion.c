/* conversion.c - keeps the totals of a term that 0.10 or its batches began.
 * Layer: tester/grade/term. See conversion.h. */
#include "tester/grade/term/conversion.h"

#include "base/assert.h"
#include "base/owned.h"
#include "tester/grade/grade_folder.h"
#include "tester/grade/kept_rubric.h"
#include "tester/grade/points.h"
#include "tester/util/complain.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

#define CONVERSION_FORMAT "raftlab-converted/1"

/* ---- Reading --------------------------------------------------------------*/

/* The caller owns the result. */
static json_t *first_graded(const struct term *term, const struct due *due)
{
    char *folder = term_record_of(term, due);
    char *path =
        kept_rubric_path(folder, member_text(due->recorded, "rubric_hash"));
    json_auto_t *rubric = path ? file_json(path) : NULL;
    free(path);
    free(folder);

    const json_t *part, *row;
    json_t *tests = json_object();
    for (size_t i = 0; (part = member_at(rubric, "parts", i)); i++) {
        for (size_t k = 0; (row = member_at(part, "tests", k)); k++) {
            member_set_text(tests, rubric_row_name(row),
                            member_text(part, "name"));
        }
    }

    for (const struct due *earlier = term->dues; earlier < due; earlier++) {
        const char *name;
        json_t *value, *its = earlier->lab == due->lab ? earlier->tests : NULL;
        json_object_foreach(its, name, value)
        {
            json_object_del(tests, name);
        }
    }
    return tests;
}

static bool is_whole(json_t *file)
{
    const char *name;
    json_t *entry, *deadlines = json_object_get(file, "deadlines");
    bool is = member_is(file, "format", CONVERSION_FORMAT) &&
              json_is_object(deadlines);
    json_object_foreach(deadlines, name, entry)
    {
        struct tally tally;
        is &= tally_read(&tally, json_object_get(entry, TERM_TALLY)) &&
              json_is_object(json_object_get(entry, "tests"));
        tally_free(&tally);
    }
    return is;
}

bool conversion_read(struct term *term)
{
    const char *folder =
        term->scratch && file_exists(term->scratch, CONVERSION_FILE)
            ? term->scratch
            : term->record;
    char *path = text_of("%s/" CONVERSION_FILE, folder);
    json_auto_t *file = file_json(path);
    bool ok = !file_exists(folder, CONVERSION_FILE) || is_whole(file);
    if (!ok) {
        complain("%s is damaged, or its format is not " CONVERSION_FORMAT
                 "; restore it from a backup, or upgrade raftlab",
                 path);
    }
    free(path);

    for (struct due *due = term->dues; ok && due < term->dues + term->count;
         due++) {
        json_t *entry =
            json_object_get(json_object_get(file, "deadlines"), due->name);
        if (!due_is_converted(due)) {
            due->tests = json_incref(json_object_get(due->recorded, "tests"));
        } else if (entry) {
            due->tests = json_incref(json_object_get(entry, "tests"));
            due->conversion = json_incref(json_object_get(entry, TERM_TALLY));
        } else {
            due->tests = first_graded(term, due);
        }
    }
    return ok;
}

bool conversion_is_pending(const struct term *term)
{
    bool is = false;
    for (size_t i = 0; i < term->count; i++) {
        is |= due_is_converted(&term->dues[i]) && !term->dues[i].conversion;
    }
    return is;
}

void conversion_recall(const struct scorebook *scorebook, size_t page)
{
    const struct page *own = &scorebook->pages[page];
    size_t last = scorebook_last_converted(scorebook, page);
    struct tally stored;
    tally_read(&stored, own->due->conversion);
    const struct result **matches = tally_match(&own->tally, &stored);

    for (size_t i = 0; last != SIZE_MAX && i < own->tally.count; i++) {
        const struct result *then =
            last == page ? matches[i]
                         : scorebook_result(scorebook,
                                            (struct person_at){page, i}, last);
        if (then) {
            own->tally.results[i].published = then->published;
            own->tally.results[i].difference = then->difference;
        }
    }

    free(matches);
    tally_free(&stored);
}

/* ---- Converting -----------------------------------------------------------*/

static bool was_applied(const json_t *correction, const json_t *report)
{
    const json_t *old;
    bool was = false;
    for (size_t i = 0; (old = member_at(report, "corrections", i)); i++) {
        was |=
            member_is(old, "reason", member_text(correction, "reason")) &&
            member_number(old, "points") ==
                member_number(correction, "points") &&
            member_number(old, "score") == member_number(correction, "score");
    }
    return was;
}

static bool has_no_news(const struct term *term, const struct due *due,
                        const struct student *student)
{
    char *path = text_of("%s/%s/reports/%s/" GRADE_REPORT, term->record,
                         due->name, student->name);
    json_auto_t *report = file_json(path);
    free(path);

    const json_t *correction;
    for (size_t i = 0;
         json_object_get(report, "standing_hash") &&
         (correction = member_at(student->standing, "corrections", i));
         i++) {
        if (!was_applied(correction, report)) {
            complain("%s: the correction '%s' for %s at %s is newer than the "
                     "published totals, which this command must first "
                     "convert; undo that edit, run the command, and then make "
                     "the edit again",
                     term->decisions, member_text(correction, "reason"),
                     student->name, due->name);
            return false;
        }
    }
    return true;
}

/* The report of a team lacks the corrections of its members. */
bool conversion_has_no_news(const struct scorebook *scorebook, size_t page,
                            const struct roster *roster)
{
    const struct term *term = scorebook->term;
    bool ok = true;
    for (size_t i = 0;
         !term->options->term.imports && i < roster->student_count; i++) {
        const struct student *student = roster->students[i];
        ok = ok && (!json_object_get(student->standing, "corrections") ||
                    roster_members(roster, student) > 1 ||
                    has_no_news(term, scorebook->pages[page].due, student));
    }
    return ok;
}

/* `scores` is a deadline of raftlab-scores/1, as in class/results.h. */
static double published_for(const json_t *scores, const json_t *entry)
{
    char *key =
        text_of("%s/%s", member_text(entry, "id"), member_text(entry, "name"));
    const json_t *own = json_object_get(json_object_get(scores, "people"), key);
    const json_t *of_upload =
        json_object_get(json_object_get(scores, "submissions"),
                        member_text(entry, "submission"));
    free(key);

    const json_t *score = own ? own : json_object_get(of_upload, "score");
    return json_is_number(score) ? json_number_value(score) : NO_POINTS;
}

static double or_zero(double points)
{
    return has_points(points) ? points : 0;
}

bool conversion_compare(const struct scorebook *scorebook, size_t page,
                        bool is_total)
{
    const struct term *term = scorebook->term;
    const struct page *own = &scorebook->pages[page];
    json_auto_t *scores = term_announced(term, own->due);
    if (!json_object_get(scores, "submissions")) {
        complain("%s lacks the totals that were published for %s; restore "
                 "its " CONVERSION_FILE " or " TERM_SCORES " from a backup, or "
                 "let the raftlab in %s/programs finish its last command",
                 term->record, own->due->name, term->record);
        return false;
    }

    for (size_t i = 0; i < own->tally.count; i++) {
        struct person_at who = {page, i};
        struct result *result = scorebook_result(scorebook, who, page);
        double published = published_for(scores, tally_entry(&own->tally, i));
        if (!result || !has_points(published)) {
            continue;
        }

        double sum = or_zero(scorebook_scores(scorebook, who));
        if (!is_total) {
            const struct result *before =
                scorebook_result(scorebook, who, page - 1);
            published += sum - or_zero(result->score) +
                         (before ? or_zero(before->difference) : 0);
        }
        result->published = points_rounded(published);
        result->difference = points_rounded(published - sum);
    }
    return true;
}

static void list_differences(const struct page *page)
{
    const struct tally *tally = &page->tally;
    printf("%s is converted: it keeps the %zu test%s that it was the first to "
           "grade, worth %.9g points\n",
           page->due->name, json_object_size(page->due->tests),
           json_object_size(page->due->tests) == 1 ? "" : "s",
           tally->max_score);

    for (size_t i = 0; i < tally->count; i++) {
        const struct result *result = &tally->results[i];
        if (or_zero(result->difference) != 0) {
            OWNED char *label = tally_label(tally, i);
            printf("  %s keeps the total of %.9g by a difference of %+.9g\n",
                   label, result->published, result->difference);
        }
    }
}

bool conversion_finish(const struct term *term)
{
    json_t *deadlines = json_object();
    json_auto_t *file = json_pack("{s:s, s:o}", "format", CONVERSION_FORMAT,
                                  "deadlines", deadlines);
    struct scorebook scorebook = scorebook_open(term, STEP_CONVERTED);
    for (const struct page *page = scorebook.pages;
         page < scorebook.pages + scorebook.count; page++) {
        const struct due *due = page->due;
        if (!due_is_converted(due)) {
            continue;
        }

        LAB_ASSERT(page->tally.class);
        if (!due->conversion) {
            list_differences(page);
        }
        json_object_set_new(
            deadlines, due->name,
            json_pack("{s:O, s:o}", "tests", due->tests, TERM_TALLY,
                      due->conversion ? json_incref(due->conversion)
                                      : tally_json(&page->tally)));
    }
    scorebook_free(&scorebook);

    putchar('\n');
    return fflush(stdout) == 0 &&
           file_format(term->options->grade.check ? term->scratch
                                                  : term->record,
                       CONVERSION_FILE, text_write_json, file);
}
