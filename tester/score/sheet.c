/* sheet.c - the marks of one submission.
 * Layer: tester/score. See sheet.h. */
#include "tester/score/sheet.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "tester/score/text.h"
#include "tester/score/timestamp.h"

void sheet_init(struct sheet *sheet, const struct rubric *rubric,
                time_t submitted)
{
    *sheet = (struct sheet){
        rubric, submitted, lab_xcalloc(rubric->count + 1, sizeof(struct mark))};
    for (size_t i = 0; i < rubric->count; i++) {
        sheet->marks[i].item = &rubric->items[i];
        sheet->marks[i].details = json_object();
        sheet_skip(&sheet->marks[i], MARK_NOT_RUN,
                   "grading ended before this test");
    }
}

void sheet_free(struct sheet *sheet)
{
    for (size_t i = 0; sheet->marks && i < sheet->rubric->count; i++) {
        json_decref(sheet->marks[i].details);
    }
    free(sheet->marks);
    sheet->marks = NULL;
}

/* ---- Points -------------------------------------------------------------*/

static double rounded(double number, double steps)
{
    return round(number * steps) / steps;
}

void sheet_skip(struct mark *mark, enum mark_state state, const char *why)
{
    mark->state = state;
    mark->holds = state == MARK_NOT_CHECKED;
    mark->possible = mark->holds ? 0 : mark->item->points;
    snprintf(mark->why, sizeof(mark->why), "%s", why);
}

static bool needs_hold(const struct sheet *sheet, const struct mark *mark)
{
    const char *needs = mark->item->needs;
    for (const struct mark *at = sheet->marks; needs && at < mark; at++) {
        if (!at->holds && strcmp(at->item->part, needs) == 0) {
            return false;
        }
    }
    return true;
}

static uint64_t not_run(const struct mark *mark)
{
    return item_runs(mark->item) - mark->passed - mark->failed -
           mark->not_applicable - mark->not_judged;
}

static void award(const struct sheet *sheet, struct mark *mark)
{
    const struct item *item = mark->item;
    double days = ceil(difftime(sheet->submitted, item->deadline) / 86400);
    double lost = 0;
    if (item->deadline != 0 && days > 0) {
        lost = fmin(1, days * item->late_penalty);
        snprintf(mark->why, sizeof(mark->why),
                 "%.0f day%s after the deadline, %s: %g %% off", days,
                 days > 1 ? "s" : "", timestamp_text(item->deadline),
                 100 * lost);
    }
    mark->earned = rounded(item->points * (1 - lost), 100);
}

static void refuse(struct mark *mark, uint64_t runs)
{
    mark->state = mark->failed > 0 ? MARK_FAIL : MARK_NOT_JUDGED;
    if (mark->item->kind == ITEM_SEARCH) {
        strcpy(mark->why, "the search found a schedule that breaks a rule");
        return;
    }
    int used =
        snprintf(mark->why, sizeof(mark->why),
                 "%" PRIu64 " of %" PRIu64 " runs passed; %" PRIu64 " must",
                 mark->passed, runs, item_quota(mark->item, runs));
    if (not_run(mark) > 0) {
        snprintf(mark->why + used, sizeof(mark->why) - (size_t)used,
                 "; %" PRIu64 " left out, as a run had to be stopped",
                 not_run(mark));
    }
}

/* A Raft that does nothing breaks no rule of safety, and no script can steer
 * it. So it is neither rewarded nor excused unless the needed part passes. */
void sheet_settle(struct sheet *sheet, struct mark *mark)
{
    uint64_t runs = item_runs(mark->item) - mark->not_applicable;
    mark->why[0] = '\0';
    if (mark->passed < item_quota(mark->item, runs)) {
        refuse(mark, runs);
        return;
    }
    mark->state = runs > 0 ? MARK_PASS : MARK_NOT_APPLICABLE;
    mark->holds = needs_hold(sheet, mark);
    if (!mark->holds) {
        snprintf(mark->why, sizeof(mark->why),
                 "earns points when all of part %s passes", mark->item->needs);
    } else if (runs > 0) {
        award(sheet, mark);
    } else {
        mark->possible = 0;
        strcpy(mark->why, "cannot be played with this solution, and is not in "
                          "the total");
    }
}

struct interval interval_of(uint64_t passed, uint64_t runs)
{
    const double z = 1.959964;
    double k = (double)passed, n = (double)runs;
    double middle = (k + z * z / 2) / (n + z * z);
    double half = z * sqrt(k * (n - k) / n + z * z / 4) / (n + z * z);
    return (struct interval){rounded(fmax(0, middle - half), 1e4),
                             rounded(middle + half, 1e4)};
}

/* ---- The report ---------------------------------------------------------*/

static void add(json_t *sum, const char *name, double more)
{
    member_set_number(sum, name, rounded(member_number(sum, name) + more, 100));
}

static void add_mark(json_t *sum, const struct mark *mark)
{
    bool checked = mark->state != MARK_NOT_CHECKED;
    add(sum, "points", mark->possible);
    add(sum, "points_earned", mark->earned);
    add(sum, "max_score", checked ? mark->item->points : 0);
    add(sum, "passed", (double)mark->passed);
    add(sum, "failed", (double)mark->failed);
    add(sum, "not_applicable", (double)mark->not_applicable);
    add(sum, "not_judged", (double)mark->not_judged);
    add(sum, "not_run", checked ? (double)not_run(mark) : 0);
}

json_t *mark_row(const struct mark *mark)
{
    static const char *const states[] = {
        "not run",    "pass",           "fail",
        "not judged", "not applicable", "not checked",
    };
    const struct item *item = mark->item;
    uint64_t judged = mark->passed + mark->failed;
    json_t *row = json_object();
    add_mark(row, mark);
    member_set_text(row, "kind", item_words[item->kind]);
    member_set_text(row, "name", item->name);
    member_set_text(row, "label", item->label);
    member_set_text(row, "part", item->part);
    member_set_text(row, "belongs_to", item->needs);
    member_set_text(row, "visibility", visibility_words[item->visibility]);
    member_set_text(row, "feedback", feedback_words[item->feedback]);
    member_set_text(row, "verdict", states[mark->state]);
    member_set_text(row, "why", mark->why);
    if (judged > 0 && item->kind != ITEM_SEARCH) {
        struct interval interval = interval_of(mark->passed, judged);
        member_set_number(row, "share",
                          rounded((double)mark->passed / (double)judged, 1e4));
        member_set_number(row, "share_low", interval.low);
        member_set_number(row, "share_high", interval.high);
    }
    json_object_update_missing(row, mark->details);
    return row;
}

static json_t *part_named(json_t *parts, const char *name)
{
    for (size_t i = 0; i < json_array_size(parts); i++) {
        if (member_is(json_array_get(parts, i), "name", name)) {
            return json_array_get(parts, i);
        }
    }
    json_t *part = json_pack("{s:s}", "name", name);
    json_array_append_new(parts, part);
    return part;
}

json_t *sheet_report(const struct sheet *sheet)
{
    json_t *parts = json_array(), *tests = json_array();
    json_t *report = json_pack("{s:o, s:o}", "parts", parts, "tests", tests);
    for (size_t i = 0; i < sheet->rubric->count; i++) {
        const struct mark *mark = &sheet->marks[i];
        json_array_append_new(tests, mark_row(mark));
        add_mark(part_named(parts, mark->item->part), mark);
        add_mark(report, mark);
        if (mark->item->deadline != 0 && sheet->submitted == 0) {
            json_object_set_new(report, "deadlines_ignored", json_true());
        }
    }
    /* A grade book has one maximum for all, whatever was not applicable. */
    double possible = member_number(report, "points");
    add(report, "score",
        possible == 0 ? 0
                      : member_number(report, "points_earned") / possible *
                            member_number(report, "max_score"));
    member_set_text(report, "title", sheet->rubric->title);
    member_set_text(report, "submitted", timestamp_text(sheet->submitted));
    return report;
}
