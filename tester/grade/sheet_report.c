/* sheet_report.c - the marks of one submission as a report.
 * Layer: tester/grade. See sheet.h. */
#include "tester/grade/sheet.h"

#include <math.h>
#include <stdcountof.h>
#include <string.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "tester/grade/cap.h"
#include "tester/grade/excuse.h"
#include "tester/grade/points.h"
#include "tester/util/text.h"
#include "tester/util/timestamp.h"

static const char *const states[] = {
    "not run", "pass", "fail", "not judged", "not applicable", "not checked",
};

static double rounded(double number, double steps)
{
    return round(number * steps) / steps;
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

/* Only for counts and whole hundredths, whose sums lose nothing by rounding. */
static void add(json_t *sum, const char *name, double more)
{
    member_set_number(sum, name,
                      points_rounded(member_number(sum, name) + more));
}

/* The exact points of a part, or of all parts if it is NULL, before the cap. */
static double earned_in(const struct sheet *sheet, const char *part)
{
    double earned = 0;
    for (size_t i = 0; i < sheet->rubric->count; i++) {
        if (!part || strcmp(sheet->marks[i].item->part, part) == 0) {
            earned += sheet->marks[i].earned;
        }
    }
    return earned;
}

static void set_earned(json_t *sum, double exact)
{
    member_set_number(sum, "points_earned", points_rounded(exact));
}

static void add_mark(json_t *sum, const struct mark *mark)
{
    bool checked = mark->state != MARK_NOT_CHECKED;
    add(sum, "points", mark->possible);
    add(sum, "max_score", checked ? mark->item->points : 0);
    add(sum, "passed", (double)mark->passed);
    add(sum, "failed", (double)mark->failed);
    add(sum, "not_applicable", (double)mark->not_applicable);
    add(sum, "not_judged", (double)mark->not_judged);
    add(sum, "not_run", checked ? (double)mark_runs_left(mark) : 0);
}

json_t *mark_row(const struct mark *mark)
{
    const struct item *item = mark->item;
    uint64_t judged = mark->passed + mark->failed;
    json_t *row = json_object();
    add_mark(row, mark);
    set_earned(row, mark->earned);
    if (mark->partial_points > 0) {
        member_set_number(row, "partial_points", mark->partial_points);
    }
    if (mark->late_share > 0) {
        member_set_number(row, "late_share", mark->late_share);
    }
    member_set_text(row, "kind", item_words[item->kind]);
    member_set_text(row, "name", item->name);
    member_set_text(row, "label", item->label);
    member_set_text(row, "part", item->part);
    member_set_text(row, "belongs_to", item->needs);
    if (item->gate) {
        json_object_set_new(row, "gate", json_true());
    }
    if (item->prerequisite) {
        json_object_set_new(row, "prerequisite", json_true());
    }
    if (item->next_order > 0) {
        member_set_number(row, "next_order", (double)item->next_order);
    }
    member_set_text(row, "visibility", visibility_words[item->visibility]);
    member_set_text(row, "feedback", feedback_words[item->feedback]);
    member_set_text(row, "verdict", states[mark->state]);
    member_set_text(row, "blocked_by",
                    mark->blocker ? mark->blocker->item->name : NULL);
    member_set_text(row, "why", mark->why);
    capping_write(mark->capping, row);
    if (mark->over_budget) {
        json_object_set_new(row, "over_budget", json_true());
    }
    if (mark->lacks_code) {
        json_object_set_new(row, "lacks_code", json_true());
    }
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

double row_exact_points(const json_t *row)
{
    if (!json_object_get(row, "late_share")) {
        return member_number(row, "points_earned");
    }

    double points = member_number(row, "points");
    double on_time = json_object_get(row, "partial_points")
                         ? member_number(row, "partial_points")
                         : points;
    return on_time - points * member_number(row, "late_share");
}

void mark_restore(struct mark *mark, const json_t *row)
{
    /* mark_row() replaces the others, but does not always write these. */
    static const char *const derived[] = {
        "belongs_to",     "blocked_by", "why",        "late_share",
        "partial_points", "gate",       "next_order", "prerequisite"};
    json_object_update(mark->details, (json_t *)row);
    for (size_t i = 0; i < countof(derived); i++) {
        json_object_del(mark->details, derived[i]);
    }
    mark->passed = (uint64_t)member_number(row, "passed");
    mark->failed = (uint64_t)member_number(row, "failed");
    mark->not_applicable = (uint64_t)member_number(row, "not_applicable");
    mark->not_judged = (uint64_t)member_number(row, "not_judged");
    if (!capping_read(&mark->capping, row)) { /* as up to version 0.8 */
        mark->capping = (struct capping_runs){
            json_object_get(row, cap_words[CAP_UNSAFE].word) != NULL,
            json_object_get(row, cap_words[CAP_CRASH].word) != NULL};
    }
    mark->stopped = member_flag(row, "stopped");
    mark->reused = true;
}

static json_t *part_named(json_t *parts, const char *name)
{
    if (!element_with(parts, "name", name)) {
        json_array_append_new(parts, json_pack("{s:s}", "name", name));
    }
    return element_with(parts, "name", name);
}

/* The cap is a share of what a correct solution would have earned at the same
 * time of submission. Otherwise it would swallow a late penalty. Returns the
 * score at the cap, which is scaled before it is rounded down; 0: no cap. */
static double apply_cap(const struct sheet *sheet, json_t *report)
{
    const struct mark *worst = sheet->marks;
    enum cap_reason reason = CAP_NONE;
    double best = 0, share = sheet->rubric->safety_cap;
    for (size_t i = 0; i < sheet->rubric->count; i++) {
        const struct mark *mark = &sheet->marks[i];
        enum cap_reason own = cap_reason_of(sheet, mark);
        best +=
            mark->possible * (1 - lateness_loss(&sheet->late[i], mark->item));
        if (own > reason ||
            (own == reason && mark->item->feedback > worst->item->feedback)) {
            worst = mark;
            reason = own;
        }
    }
    double most = points_rounded_down(best * share);
    double lost = points_rounded(earned_in(sheet, NULL) - most);
    if (reason == CAP_NONE || lost <= 0) {
        return 0;
    }
    set_earned(report, most);
    json_object_set_new(
        report, "safety_cap",
        json_pack("{s:f, s:f, s:s, s:s}", "share", share, "points_lost", lost,
                  "test", worst->item->name, "reason", cap_words[reason].word));
    double scale =
        member_number(report, "max_score") / member_number(report, "points");
    return points_rounded_down(best * share * scale);
}

static void add_provisional(const struct sheet *sheet, json_t *report)
{
    bool awaited[ACCEPT_UNDECIDED + 1] = {false};
    for (size_t i = 0; i < sheet->rubric->count; i++) {
        const struct mark *mark = &sheet->marks[i];
        awaited[ACCEPT_INAPPLICABLE] |= excuse_awaits_staff(sheet, mark);
        awaited[ACCEPT_BUDGET] |= mark->over_budget;
        awaited[ACCEPT_RACES] |= sheet_doubts(sheet, mark);
        awaited[ACCEPT_TEST_FAULT] |= mark_has_test_fault(mark);
        awaited[ACCEPT_UNDECIDED] |= sheet_awaits_decision(sheet, mark);
    }
    for (enum acceptance what = 0; acceptance_words[what]; what++) {
        if (awaited[what] && !standing_accepts(sheet->standing, what)) {
            json_object_update_missing_new(report,
                                           json_pack("{s:[]}", "provisional"));
            json_array_append_new(json_object_get(report, "provisional"),
                                  json_string(acceptance_words[what]));
        }
    }
}

/* Only the staff see these members, as a fault may quote a hidden test. */
static void add_undecided(const struct sheet *sheet, json_t *report)
{
    json_auto_t *faults = json_array();
    for (size_t i = 0; i < sheet->rubric->count; i++) {
        const json_t *details = sheet->marks[i].details;
        if (mark_has_test_fault(&sheet->marks[i])) {
            json_array_append(faults, json_object_get(details, "test_fault"));
        }
        if (json_object_get(details, "no_verdict")) {
            add(report, "no_verdict", member_number(details, "no_verdict"));
        }
        if (json_object_get(details, "replaced")) {
            add(report, "replaced", member_number(details, "replaced"));
        }
    }
    if (json_array_size(faults) > 0) {
        json_object_set(report, "test_faults", faults);
    }
}

static void add_time(json_t *object, time_t submitted)
{
    if (submitted == STANDING_ON_TIME) {
        json_object_set_new(object, "on_time", json_true());
    } else {
        member_set_text(object, "submitted", timestamp_text(submitted));
    }
}

static void add_standing(const struct sheet *sheet, json_t *report)
{
    const json_t *standing = sheet->standing;
    const json_t *parts = json_object_get(report, "parts");
    add_time(report, standing_get(standing, "submitted", ""));
    for (size_t i = 0; i < json_array_size(parts); i++) {
        json_t *part = json_array_get(parts, i);
        add_time(part, standing_get(standing, "submitted",
                                    member_text(part, "name")));
    }

    int days = standing_late_days(standing, sheet->rubric);
    if (days != NO_LATE_DAYS && !member_flag(standing, "members_differ")) {
        member_set_number(report, "late_days_used",
                          days - sheet->late_days_left);
        member_set_number(report, "late_days_left", sheet->late_days_left);
    }
    member_set_text(report, "student", member_text(standing, "student"));
}

/* The largest value is the best evidence. */
static void add_unexplained(json_t *report, const struct mark *mark)
{
    json_t *own = json_object_get(mark->details, "unexplained_value");
    const json_t *best = json_object_get(report, "unexplained_value");
    if (member_number(own, "bytes") > member_number(best, "bytes")) {
        json_object_set(report, "unexplained_value", own);
    }
}

char *sheet_unexplained(const json_t *report)
{
    const json_t *value = json_object_get(report, "unexplained_value");
    if (!value) {
        return NULL;
    }
    return text_of("check whether its servers share memory: in %s, the test "
                   "gave %.0f bytes to one server, and server %.0f reported "
                   "them after receiving only %.0f",
                   member_text(value, "test"), member_number(value, "bytes"),
                   member_number(value, "server"),
                   member_number(value, "bytes_received"));
}

/* A grade book has one maximum for all, whatever was not applicable. A test
 * that broke down counts as the rest of its part does, or else a student who
 * has finished only that part would lose points by it. */
static double score_of(const struct sheet *sheet, const json_t *report)
{
    double possible = member_number(report, "points");
    double earned = json_object_get(report, "safety_cap")
                        ? member_number(report, "points_earned")
                        : earned_in(sheet, NULL);
    double plain = possible == 0 ? 0 : earned / possible, most = 1;
    for (size_t i = 0; i < sheet->rubric->count; i++) {
        const struct mark *mark = &sheet->marks[i];
        const json_t *part = element_with(json_object_get(report, "parts"),
                                          "name", mark->item->part);
        double rest = member_number(part, "points");
        if (mark_has_test_fault(mark) && mark->possible == 0 && rest > 0) {
            possible += mark->item->points;
            earned +=
                mark->item->points * earned_in(sheet, mark->item->part) / rest;
        }
        if (cap_reason_of(sheet, mark) != CAP_NONE) {
            most = sheet->rubric->safety_cap;
        }
    }
    double by_part = possible == 0 ? 0 : fmin(most, earned / possible);
    return fmax(plain, by_part) * member_number(report, "max_score");
}

static json_t *report_of_marks(const struct sheet *sheet)
{
    json_t *parts = json_array(), *tests = json_array();
    json_t *report = json_pack("{s:o, s:o}", "parts", parts, "tests", tests);
    for (size_t i = 0; i < sheet->rubric->count; i++) {
        const struct mark *mark = &sheet->marks[i];
        json_array_append_new(tests, mark_row(mark));
        if (!mark->item->prerequisite) {
            json_t *part = part_named(parts, mark->item->part);
            add_mark(part, mark);
            set_earned(part, earned_in(sheet, mark->item->part));
        }
        add_mark(report, mark);
        add_unexplained(report, mark);
        if (item_runs_on_raft(mark->item)) {
            member_set_text(report, "raft_below", sheet->raft_below);
        }
        if (mark->item->deadline != 0 && sheet->late[i].submitted == 0) {
            json_object_set_new(report, "deadlines_ignored", json_true());
        }
    }
    set_earned(report, earned_in(sheet, NULL));
    excuse_report(sheet, report);
    double at_cap = apply_cap(sheet, report);
    add_provisional(sheet, report);
    add_undecided(sheet, report);
    member_set_number(report, "score",
                      points_rounded(fmax(at_cap, score_of(sheet, report))));
    return report;
}

/* The score of the items whose points the staff have not set. The cap, too,
 * applies only to those. */
static double score_of_unsettled(const struct sheet *sheet)
{
    struct rubric rubric = *sheet->rubric;
    struct sheet rest = *sheet;
    rest.rubric = &rubric;
    rubric.items = lab_xcalloc(rubric.count + 1, sizeof(struct item));
    rest.marks = lab_xcalloc(rubric.count + 1, sizeof(struct mark));

    for (size_t i = 0; i < rubric.count; i++) {
        rubric.items[i] = sheet->rubric->items[i];
        rest.marks[i] = sheet->marks[i];
        rest.marks[i].item = &rubric.items[i];
        if (standing_settles(sheet->standing, sheet->rubric,
                             sheet->marks[i].item)) {
            rubric.items[i].points = rest.marks[i].possible =
                rest.marks[i].earned = 0;
        }
    }

    json_auto_t *report = report_of_marks(&rest);
    double score = member_number(report, "score");
    free(rest.marks);
    free(rubric.items);
    return score;
}

json_t *sheet_report(const struct sheet *sheet)
{
    json_t *report = report_of_marks(sheet);
    member_set_text(report, "title", sheet->rubric->title);
    add_standing(sheet, report);
    bool is_corrected = json_object_get(sheet->standing, "corrections");
    standing_correct_with(sheet->standing, report,
                          is_corrected ? score_of_unsettled(sheet) : 0);
    return report;
}

void sheet_restore(struct sheet *sheet, const json_t *report)
{
    for (size_t i = 0; i < sheet->rubric->count; i++) {
        struct mark *mark = &sheet->marks[i];
        const json_t *row = element_with(json_object_get(report, "tests"),
                                         "name", mark->item->name);
        if (!row || member_flag(row, "lacks_runs")) {
            sheet_skip(mark, MARK_NOT_RUN,
                       "the staff no longer have these sources, so this test "
                       "cannot run, and is not in the total");
            json_object_set_new(mark->details, "lacks_runs", json_true());
            mark->holds = true;
            mark->possible = 0;
            continue;
        }

        mark_restore(mark, row);
        mark->waived = (uint64_t)member_number(row, "waived");
        mark->over_budget = member_flag(row, "over_budget");
        mark->lacks_code = member_flag(row, "lacks_code");

        if (member_is(row, "verdict", states[MARK_NOT_RUN])) {
            sheet_skip(mark, MARK_NOT_RUN, member_text(row, "why"));
            mark->blocker = json_object_get(row, "blocked_by")
                                ? sheet_blocker(sheet, mark->item->needs)
                                : NULL;
        } else if (member_is(row, "verdict", states[MARK_NOT_CHECKED])) {
            sheet_skip(mark, MARK_NOT_CHECKED, member_text(row, "why"));
        } else {
            sheet_settle(sheet, mark);
        }
    }
}

json_t *sheet_rescored(const struct rubric *rubric, const json_t *standing,
                       const json_t *report)
{
    if (!json_object_get(report, "tests")) {
        json_t *bare = json_object();
        standing_correct(standing, bare);
        return bare;
    }

    struct sheet sheet;
    LAB_ASSERT(json_array_size(json_object_get(report, "tests")) ==
               rubric->count);
    sheet_init(&sheet, rubric, standing);
    sheet.opts_out = standing_is_awaited(report, ACCEPT_RACES);
    sheet_restore(&sheet, report);

    json_t *rescored = sheet_report(&sheet);
    sheet_free(&sheet);
    return rescored;
}
