/* results.c - the results of the last batch that finished in a folder.
 * Layer: tester/grade/class. See results.h. */
#include "tester/grade/class/results.h"

#include "base/assert.h"
#include "base/owned.h"
#include "base/text_file.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/earlier.h"
#include "tester/grade/remarks.h"
#include "tester/grade/status.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

/* In OUT/earlier, up to version 0.6: what is now the member "people". */
#define OLD_PEOPLE "personal-scores.json"

/* ---- Folders of releases that recorded no results -----------------------*/

static json_t *terms_of_report(const json_t *report)
{
    json_t *terms = json_pack("{s:b, s:b}", "secret_seeds",
                              !json_object_get(report, "first_seed"), "sealed",
                              json_object_get(report, "seal") != NULL);
    members_copy(terms, report,
                 (const char *[]){"program", "build", "rubric_hash", NULL});
    return terms;
}

static bool was_graded(const json_t *report, const void *)
{
    return grade_status_of(report) != GRADE_NOT_GRADED;
}

/* Add the reports of OUT/reports or OUT/removed. */
static void add_reports(json_t *results, const char *out, bool are_removed)
{
    struct listing folder =
        listing_of(text_of("%s/%s", out, are_removed ? "removed" : "reports"));
    for (int i = 0; i < folder.count; i++) {
        const char *name = folder.entries[i]->d_name;
        char *path = text_of("%s/%s/report.json", folder.path, name);
        json_auto_t *report = file_json(path);
        free(path);

        if (!are_removed && json_object_get(report, "tests") &&
            !json_object_get(results, "terms")) {
            json_object_set_new(results, "terms", terms_of_report(report));
        }
        if (!report || grade_status_of(report) == GRADE_NOT_GRADED) {
            json_decref(report);
            report = earlier_find_report(out, name, was_graded, NULL, NULL);
        }
        if (report) {
            OWNED char *key = text_as_utf8(name);
            json_object_set_new(json_object_get(results, "submissions"), key,
                                json_pack("{s:O*, s:b}", "score",
                                          json_object_get(report, "score"),
                                          "removed", are_removed));
        }
    }
    listing_free(&folder);
}

static json_t *results_of_reports(const char *out)
{
    json_t *results = json_pack("{s:{}}", "submissions");
    add_reports(results, out, true);
    add_reports(results, out, false);
    if (json_object_size(json_object_get(results, "submissions")) == 0) {
        json_object_clear(results);
        return results;
    }

    char *path = text_of("%s/earlier/" OLD_PEOPLE, out);
    json_object_set_new(results, "people", file_json(path));
    free(path);

    /* A batch removes this file first, and writes it last. */
    json_object_set_new(results, "is_estimate",
                        json_boolean(!file_exists(out, "grades.csv")));
    return results;
}

json_t *results_read(const char *out)
{
    json_t *results = out_folder_results(out);
    return results ? results : results_of_reports(out);
}

/* ---- This batch ---------------------------------------------------------*/

struct results results_begin(const struct terms *terms, json_t *last)
{
    const char *out = terms->options.grade.out;
    json_t *stamp =
        json_pack("{s:b, s:b}", "secret_seeds", terms->rubric.secret != NULL,
                  "sealed", terms->options.grade.key != NULL);
    terms_stamp(terms, stamp);

    struct results results = {
        out, last,
        json_pack("{s:o, s:{}, s:{}}", "terms", stamp, "submissions", "people"),
        terms->options.grade.gradebook != NULL};
    if (member_flag(results.last, "is_estimate")) {
        remark(REMARK_INPUT, NULL,
               "an earlier release left a batch in %s unfinished, so scores "
               "that it had already changed are not listed; the reports that "
               "it replaced are in %s/earlier",
               out, out);
    }
    return results;
}

void results_free(struct results *results)
{
    json_decref(results->last);
    json_decref(results->now);
}

/* Either score may be NULL. */
static bool scores_differ(const json_t *was, const json_t *is)
{
    return !was != !is || json_number_value(was) != json_number_value(is);
}

static char *text_of_score(const json_t *score)
{
    return score ? text_of("%.9g", json_number_value(score))
                 : lab_xstrdup("none");
}

static void remark_on_change(const struct results *results, const json_t *row,
                             const char *whose, const json_t *was,
                             const char *ending)
{
    const json_t *is = json_object_get(row, "score");
    if (scores_differ(was, is)) {
        OWNED char *from = text_of_score(was), *to = text_of_score(is);
        remark(REMARK_CHANGED, member_text(row, "submission"),
               "the score of %s has changed from %s to %s%s%s", whose, from, to,
               ending,
               !is && results->has_book
                   ? "; an import removes no score, so clear it on the platform"
                   : "");
    }
}

/* A fault of the machine, such as a full disk, settles nothing: the next score
 * is compared with the one from before the fault. */
static bool is_unsettled(const json_t *row)
{
    return grade_status_of(row) == GRADE_NOT_GRADED &&
           !json_object_get(row, "score");
}

void results_add_submission(struct results *results, const json_t *row)
{
    const char *name = member_text(row, "submission");
    const json_t *last =
        json_object_get(json_object_get(results->last, "submissions"), name);
    json_t *was = json_object_get(last, "score");

    if (last) {
        OWNED char *ending =
            text_of("; the old report is in %s/earlier", results->out);
        remark_on_change(results, row, name, was, was ? ending : "");
    }

    if (last || !is_unsettled(row)) {
        json_t *score = is_unsettled(row) ? was : json_object_get(row, "score");
        json_object_set_new(json_object_get(results->now, "submissions"), name,
                            json_pack("{s:O*}", "score", score));
    }
}

void results_add_person(struct results *results, const struct person *person,
                        const json_t *row, bool is_own_row)
{
    OWNED char *key = text_of("%s/%s", person->id, person->name);
    const char *whose = person->name[0] ? person->name : person->id;
    json_t *was =
        json_object_get(json_object_get(results->last, "people"), key);
    const json_t *of_team =
        json_object_get(json_object_get(results->last, "submissions"),
                        member_text(row, "submission"));

    if (was) {
        remark_on_change(results, row, whose, was,
                         is_own_row ? "" : "; they have no separate score now");
    } else if (is_own_row && person->student && of_team) {
        remark_on_change(results, row, whose, json_object_get(of_team, "score"),
                         "");
    }

    json_t *people = json_object_get(results->now, "people");
    if (is_unsettled(row)) {
        json_object_set(people, key, was);
    } else if (is_own_row) {
        json_object_set(people, key, json_object_get(row, "score"));
    }
}

/* Their scores are kept, since a submission may come back. */
void results_add_removed(struct results *results)
{
    const char *name;
    json_t *last, *now = json_object_get(results->now, "submissions");
    json_object_foreach(json_object_get(results->last, "submissions"), name,
                        last)
    {
        if (json_object_get(now, name)) {
            continue;
        }
        if (!member_flag(last, "removed")) {
            remark(REMARK_REMOVED, NULL,
                   "%s is no longer among the submissions; its report is in "
                   "%s/removed",
                   name, results->out);
        }
        json_object_set_new(now, name,
                            json_pack("{s:O*, s:b}", "score",
                                      json_object_get(last, "score"), "removed",
                                      true));
    }
}

bool results_keep(struct results *results)
{
    LAB_ASSERT(file_exists(results->out, "grades.csv"));
    json_object_set(results->now, "remarks", remarks_all());
    if (!out_folder_finish(results->out, results->now)) {
        return false;
    }

    OWNED char *earlier = text_of("%s/earlier", results->out);
    folder_clear(earlier, OLD_PEOPLE);
    return true;
}
