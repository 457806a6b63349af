/* summary.c - the little of a report that the outputs for a class need.
 * Layer: tester/grade/class. See summary.h. */
#include "tester/grade/class/summary.h"

#include <math.h>
#include <string.h>

#include "base/bytes.h"
#include "base/owned.h"
#include "tester/grade/cap.h"
#include "tester/grade/class/troubles.h"
#include "tester/grade/compiler_remarks.h"
#include "tester/grade/points.h"
#include "tester/grade/sheet.h"
#include "tester/grade/status.h"
#include "tester/run/report/findings.h"
#include "tester/run/report/rules.h"
#include "tester/util/system_header.h"
#include "tester/util/text.h"

/* The caller frees the text. */
static char *reason_of(const json_t *test)
{
    const json_t *failure = json_object_get(test, "failure");
    const struct mistake_kind *kind =
        findings_kind(json_object_get(failure, "diagnosis"));
    return lab_xstrdup(kind ? kind->says
                       : failure
                           ? rule_as_broken(member_text(failure, "rule")).text
                           : member_text(test, "why"));
}

static const char *start_of_line(const char *text, const char *at)
{
    while (at > text && at[-1] != '\n') {
        at--;
    }
    return at;
}

/* The compiler's first error, or else the first line. The linker says what is
 * wrong on the line before its "error". For an error in a template of the
 * library, g++ names the user's line earlier. */
static char *line_of_problem(const char *problem)
{
    enum { LONGEST = 300 };
    const char *line = strstr(problem, "multiple definition of");
    line = line ? line : strstr(problem, "error: ");
    line = line ? start_of_line(problem, line) : problem;
    const char *user = strstr(problem, ":   required from here");
    char *file = text_of("%.*s", (int)strcspn(line, ":"), line);
    bool is_of_library = is_system_header(file);
    free(file);
    if (user && user < line && is_of_library) {
        const char *place = start_of_line(problem, user);
        return text_of("%.*s: error in a template of the library",
                       (int)(user - place), place);
    }
    size_t length = strcspn(line, "\n");
    while (length > LONGEST || (line[length] & 0xc0) == 0x80) {
        length--; /* to the beginning of a character */
    }
    return text_of("%.*s", (int)length, line);
}

static void add_inapplicable(char **note, const json_t *all)
{
    enum { NAMED = 3 };
    size_t count = json_array_size(json_object_get(all, "tests"));
    text_add(note, "%s%zu test%s not applicable (", *note ? "; " : "", count,
             count == 1 ? "" : "s");
    for (size_t i = 0; i < count && i < NAMED; i++) {
        text_add(note, "%s%s", i > 0 ? ", " : "",
                 json_string_value(member_at(all, "tests", i)));
    }
    text_add(note, "%s)", count > NAMED ? ", ..." : "");
    if (member_number(all, "unexcused") > 0) {
        text_add(note, ": %.9g points not excused",
                 member_number(all, "points"));
    }
}

/* The lab of which an upload that loads has no file, or "". */
static const char *missing_lab(const json_t *report)
{
    return grade_status_of(report) == GRADE_GRADED &&
                   member_number(report, "score") == 0
               ? member_text(json_object_get(report, "intake"), "missing_lab")
               : "";
}

/* The two counts overlap. */
static double runs_without_verdict(const json_t *report)
{
    if (standing_accepts(report, ACCEPT_UNDECIDED)) {
        return 0;
    }
    return fmax(member_number(report, "no_verdict"),
                standing_is_awaited(report, ACCEPT_UNDECIDED)
                    ? member_number(report, "not_judged")
                    : 0);
}

static void add_undecided(char **note, const json_t *report)
{
    size_t faults = json_array_size(json_object_get(report, "test_faults"));
    double runs = runs_without_verdict(report);
    if (faults > 0) {
        text_add(note, "%s%zu test%s of the course broke down",
                 *note ? "; " : "", faults, faults == 1 ? "" : "s");
    }
    if (runs > 0) {
        text_add(note, "%s%.0f run%s no verdict", *note ? "; " : "", runs,
                 runs == 1 ? " has" : "s have");
    }
}

/* A cause without a code is no failure, even if its test had failed runs. */
static char *note_on_cause(const json_t *report, const json_t *cause)
{
    const char *name = member_text(cause, "first");
    const json_t *test =
        element_with(json_object_get(report, "tests"), "name", name);
    OWNED char *reason = json_object_get(cause, "code")
                             ? reason_of(test)
                             : lab_xstrdup(member_text(cause, "cause"));
    return text_of("%s: %s", name, reason);
}

/* Corrections, untested parts and the cap come first: without them, the columns
 * would not add up. */
static char *note_of(const json_t *report)
{
    const json_t *row, *cap = json_object_get(report, "safety_cap");
    const json_t *over = json_object_get(report, "over_budget");
    const json_t *inapplicable = json_object_get(report, "inapplicable");
    char *note = json_object_get(report, "provisional")
                     ? lab_xstrdup("provisional")
                     : NULL;
    for (size_t i = 0; (row = member_at(report, "corrections", i)) != NULL;
         i++) {
        text_add(&note, "%s%s%s", note ? "; " : "",
                 json_object_get(row, "accept") ? "accepted: "
                 : i == 0                       ? "corrected: "
                                                : "",
                 member_text(row, "reason"));
    }
    if (member_flag(inapplicable, "for_staff")) {
        add_inapplicable(&note, inapplicable);
    }
    if (standing_is_awaited(report, ACCEPT_RACES)) {
        const json_t *place =
            json_object_get(json_object_get(report, "intake"), "race_opt_out");
        text_add(&note, "; nothing for races, since %s:%.0f names %s",
                 member_text(place, "file"), member_number(place, "line"),
                 member_text(place, "name"));
    }
    if (over) {
        text_add(&note, "%s%.9g points not run: over the budget of %.0f s",
                 note ? "; " : "", member_number(over, "points"),
                 member_number(over, "budget_s"));
    }
    if (cap) {
        text_add(&note, "%s%s %s: capped at %.9g %%", note ? "; " : "",
                 member_text(cap, "test"), cap_words_of(cap)->staff,
                 100 * member_number(cap, "share"));
    }
    add_undecided(&note, report);
    if (missing_lab(report)[0] != '\0') {
        const char *other =
            member_text(json_object_get(report, "intake"), "other_lab");
        text_add(
            &note,
            "%sno file of the lab %s was found, so it may be meant for %s%s",
            note ? "; " : "", missing_lab(report),
            other[0] ? "the lab " : "another lab", other);
    }
    char *unexplained = sheet_unexplained(report);
    if (unexplained) {
        text_add(&note, "%s%s", note ? "; " : "", unexplained);
        free(unexplained);
    }
    const char *problem = member_text(report, "problem");
    if (note && grade_status_of(report) == GRADE_DOES_NOT_COMPILE) {
        OWNED char *line = line_of_problem(problem);
        text_add(&note, "; %s", line);
    }
    if (member_flag(report, "other_dialect")) {
        text_add(&note, "%s%.*s", note ? "; " : "", (int)strcspn(problem, "\n"),
                 problem);
    }
    if (note) {
        return note;
    }
    if (!problem[0] &&
        member_flag(json_object_get(report, "intake"), "unchanged")) {
        return lab_xstrdup("it is an unchanged skeleton or example");
    }
    const json_t *cause = member_at(report, "losses", 0);
    return cause && !problem[0] ? note_on_cause(report, cause)
                                : line_of_problem(problem);
}

static bool is_for_staff(const json_t *report)
{
    return json_object_get(report, "provisional") ||
           runs_without_verdict(report) > 0 ||
           json_object_get(report, "unexplained_value") ||
           member_flag(json_object_get(report, "inapplicable"), "for_staff") ||
           (json_object_get(report, "over_budget") &&
            !standing_accepts(report, ACCEPT_BUDGET));
}

static void add_not_passed(json_t *summary, const json_t *report)
{
    const json_t *row;
    OWNED char *names = NULL;
    bool any_passed = false;
    for (size_t i = 0; (row = member_at(report, "tests", i)) != NULL; i++) {
        bool is_blocked = json_object_get(row, "blocked_by") != NULL;
        if (member_is(row, "verdict", "pass") && !is_blocked) {
            any_passed = true;
        } else if (is_blocked || !member_is(row, "verdict", "not applicable")) {
            text_add(&names, "%s%s", names ? SUMMARY_SEPARATOR : "",
                     member_text(row, "name"));
        }
    }

    member_set_text(summary, "not_passed", any_passed ? names : NOT_PASSED_ALL);
}

/* Without these, a score would differ from the sum of its parts, or from that
 * of the same upload by somebody else, for no visible reason. */
static void note_adjustments(json_t *summary, const json_t *report)
{
    const json_t *row;
    double late = 0;
    for (size_t i = 0; (row = member_at(report, "tests", i)); i++) {
        late += member_number(row, "points") * member_number(row, "late_share");
    }
    if (late > 0) {
        OWNED char *reason =
            text_of("lateness costs %.9g of its points", points_rounded(late));
        summary_add_item(summary, "note", reason);
    }

    if (json_object_get(report, "score") && json_object_get(report, "points") &&
        member_number(report, "points") != member_number(report, "max_score")) {
        OWNED char *reason =
            text_of("scaled from %.9g points, because some tests are "
                    "not in the total",
                    member_number(report, "points"));
        summary_add_item(summary, "note", reason);
    }
}

json_t *summary_of(const json_t *report)
{
    static const char *const names[] = {"status",
                                        "score",
                                        "score_before_corrections",
                                        "parts",
                                        "not_applicable",
                                        "not_judged",
                                        "raft_below",
                                        "late_days_left",
                                        "over_budget",
                                        "provisional",
                                        "inapplicable",
                                        "points",
                                        "not_passed",
                                        "test_faults",
                                        "unexplained_value",
                                        "sources_hash",
                                        "difference",
                                        "max_score",
                                        NULL};
    const json_t *row;
    json_t *failed = json_object();
    json_t *summary = json_pack("{s:o}", "failed", failed);
    OWNED char *note = note_of(report);
    members_copy(summary, report, names);
    compiler_remarks_prepare(summary, report);
    if (!json_object_get(report, "mistakes")) { /* it is no summary already */
        add_not_passed(summary, report);
    }
    member_set_text(summary, "note", note);
    note_adjustments(summary, report);
    json_object_set_new(summary, "for_staff",
                        json_boolean(is_for_staff(report)));
    const json_t *intake = json_object_get(report, "intake");
    members_copy(
        summary, intake,
        (const char *[]){"alternative", "missing_lab", "other_lab", NULL});
    for (size_t i = 0; (row = member_at(report, "tests", i)) != NULL; i++) {
        if (member_is(row, "verdict", "fail") &&
            json_object_get(row, "failure")) {
            OWNED char *reason = reason_of(row);
            member_set_text(failed, member_text(row, "name"), reason);
        }
    }
    troubles_add(summary, report);
    return summary;
}

void summary_add_item(json_t *object, const char *member, const char *text)
{
    const char *before = member_text(object, member);
    OWNED char *all = text_of(
        "%s%s%s", before, before[0] && text[0] ? SUMMARY_SEPARATOR : "", text);
    member_set_text(object, member, all);
}
