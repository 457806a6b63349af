/* appeal.c - repeats the case or the grade that a student disputes.
 * Layer: tester/cli. See appeal.h. */
#include "tester/cli/appeal.h"

#include <stdcountof.h>
#include <string.h>

#include "tester/cli/cmd.h"
#include "tester/grade/graded_code.h"
#include "tester/grade/grading.h"
#include "tester/grade/status.h"
#include "tester/grade/term/appealed.h"
#include "tester/run/intake/submission.h"
#include "tester/util/clean_text.h"
#include "tester/util/text.h"

void appeal_say(const char *format, ...)
{
    char line[1024];
    FORMAT_INTO(line, format);
    clean_line(line, sizeof(line));
    puts(line);
}

void appeal_quote(const char *text)
{
    while (*text != '\0') {
        int length = (int)strcspn(text, "\n");
        appeal_say("  | %.*s", length, text);
        text += length + (text[length] == '\n');
    }
}

/* ---- Again --------------------------------------------------------------*/

static bool agree(const json_t *a, const json_t *b, const char *name)
{
    return member_is(a, name, member_text(b, name));
}

/* Version 0.1 chose the files of a submission in another way. */
static void restate_hash(const struct appeal *appeal, json_t *now)
{
    struct submission submission = {.refusal = ""};
    struct assignment assignment = assignment_of(&appeal->terms.rubric);
    const char *path = appeal->terms.options.impl;
    if (!member_is(appeal->claim, "program", "raftlab 0.1") ||
        submission_is_plugin(path)) {
        return;
    }
    if (grade_status_of(appeal->claim) == GRADE_REFUSED) { /* it has no hash */
        json_object_del(now, "sources_hash");
        json_object_del(now, "plugin_hash");
    } else if (submission_read(&submission, path, &assignment) &&
               member_is(appeal->claim, "sources_hash",
                         submission.first_hash.hex)) {
        member_set_text(now, "sources_hash", submission.first_hash.hex);
    }
    submission_free(&submission);
}

/* False: this is other code than was graded. */
static bool compare_stamps(const struct appeal *appeal, json_t *now)
{
    const json_t *claim = appeal->claim;
    static const char *const stamps[][2] = {
        {"sources_hash", "sources"},
        {"plugin_hash", "plug-in"},
        {"rubric_hash", "rubric and options"},
        {"build", "raftlab"}};
    restate_hash(appeal, now);
    for (size_t i = 0; i < countof(stamps); i++) {
        if (json_object_get(now, stamps[i][0]) ||
            json_object_get(claim, stamps[i][0])) {
            appeal_say("%s: %s", stamps[i][1],
                       agree(claim, now, stamps[i][0]) ? "the same"
                                                       : "NOT the same");
        }
    }
    return agree(claim, now,
                 json_object_get(now, "sources_hash") ? "sources_hash"
                                                      : "plugin_hash");
}

/* What a repetition has in common with the claim. */
struct likeness {
    bool code, result, times;
};

static int conclude(const struct appeal *appeal, struct likeness same)
{
    const json_t *claim = appeal->claim;
    if (same.code && !same.result &&
        !member_is(claim, "build", appeal->terms.build)) {
        appeal_say(
            "cannot decide: graded by %.32s, build %.40s, whose tests may "
            "differ; repeat the appeal with that program (%s)",
            member_text(claim, "program"), member_text(claim, "build"),
            appeal->terms.options.term.deadline
                ? "a term keeps it in record/programs"
                : "batch keeps it in OUT/programs");
        return STATUS_USAGE;
    }

    if (!same.code) {
        appeal_say("not confirmed: this is not the code that was graded");
    } else if (same.result) {
        appeal_say("confirmed");
    } else if (!same.times) {
        appeal_say("not confirmed: the result differs, and so does the time of "
                   "submission");
    } else {
        appeal_say(
            "not confirmed: the result, the rubric%s or a correction differs",
            appeal->files.count > 0 ? "" : ", a part's time, an extension");
    }
    return same.code && same.result ? STATUS_PASSED : STATUS_FAILED;
}

int appeal_repeat_case(struct appeal *appeal, struct candidate *candidate)
{
    const json_t *claim = appeal->claim;
    bool race = member_is(claim, "kind", "races") && !candidate->plain.status;
    const struct build *build = race ? &candidate->race : &candidate->plain;
    if (build->roles == 0) {
        complain("--impl: %s",
                 build->status ? build->problem
                               : "a case of races needs the sources, and the "
                                 "rubric that has this check");
        return STATUS_USAGE;
    }
    json_auto_t *result = case_repeat(
        candidate, claim, files_text(&appeal->files, "scenario.json"), NULL);
    if (!result) {
        return grading_status(NULL);
    }
    const json_t *failure = json_object_get(result, "failure");
    bool same = failure && agree(claim, failure, "verdict") &&
                agree(claim, failure, "code");
    candidate_stamp(candidate, result);
    bool same_code = compare_stamps(appeal, result);
    if (same && json_object_get(claim, "hash") &&
        agree(claim, failure, "hash")) {
        appeal_say("run: the same, event for event");
    } else {
        appeal_say("run: %s", same      ? "breaks the same rule"
                              : failure ? "fails in another way"
                                        : "does not fail");
        appeal_quote(member_text(failure, "message"));
    }

    struct code_ran code =
        graded_code_of_case(&appeal->terms, build->roles, claim);
    code_ran_print(&appeal->terms.options, &code);

    return conclude(
        appeal,
        (struct likeness){.code = same_code, .result = same, .times = true});
}

static bool compare_points(const json_t *claim, const json_t *report)
{
    const json_t *tests = json_object_get(report, "tests");
    bool same =
        member_number(claim, "score") == member_number(report, "score") &&
        member_number(claim, "max_score") ==
            member_number(report, "max_score") &&
        agree(claim, report, "rubric_hash");
    for (size_t i = 0;
         agree(claim, report, "rubric_hash") && i < json_array_size(tests);
         i++) {
        const json_t *test = json_array_get(tests, i);
        double here = member_number(test, "points_earned");
        double there =
            member_number(json_array_get(json_object_get(claim, "tests"), i),
                          "points_earned");
        if (here != there) {
            appeal_say("%s: %g points there, %g here",
                       member_text(test, "name"), there, here);
            same = false;
        }
    }
    appeal_say("score: %.9g there, %.9g here", member_number(claim, "score"),
               member_number(report, "score"));
    return same;
}

/* there, here: two reports, or their rows for one part. */
static bool compare_time(const char *part, const json_t *there,
                         const json_t *here)
{
    if (agree(there, here, "submitted")) {
        return true;
    }

    const char *was = member_text(there, "submitted");
    const char *is = member_text(here, "submitted");
    appeal_say("submitted%s%s: %.32s there, %s here", part ? " for " : "",
               part ? part : "", was[0] ? was : "no date",
               is[0] ? is : "no date");
    return false;
}

/* A student's report has no parts, so only its general time can be compared. */
static bool compare_times(const json_t *claim, const json_t *report)
{
    const json_t *here, *parts = json_object_get(claim, "parts");
    bool same = compare_time(NULL, claim, report);
    for (size_t i = 0; (here = member_at(report, "parts", i)); i++) {
        const char *name = member_text(here, "name");
        const json_t *there = element_with(parts, "name", name);
        same &= !there || compare_time(name, there, here);
    }
    return same;
}

int appeal_repeat_grading(struct appeal *appeal)
{
    const json_t *standing = appeal->student->standing;
    const char *claimed = member_text(appeal->claim, "submitted");
    if (!records_read_one(&appeal->records, &appeal->terms, appeal->student)) {
        return STATUS_USAGE;
    }
    if (!json_object_get(standing, "submitted") && claimed[0] != '\0') {
        complain(
            "the report says that it was submitted at %.32s; give the time "
            "from your own records: --submitted TIME or --submitted FILE",
            claimed);
        return STATUS_USAGE;
    }
    if (json_object_get(appeal->claim, "corrections") &&
        appeal->terms.options.grade.corrections.count == 0 &&
        !json_object_get(standing, "corrections")) {
        complain(
            "the report says that the staff corrected its score; give your "
            "own records: --corrections FILE");
        return STATUS_USAGE;
    }
    putchar('\n');
    json_auto_t *report = grading_run(&appeal->terms, standing, NULL);
    if (!report) {
        return grading_status(NULL);
    }
    putchar('\n');
    struct likeness same = {.code = compare_stamps(appeal, report)};
    same.result = compare_points(appeal->claim, report);
    same.times = compare_times(appeal->claim, report);
    return conclude(appeal, same);
}

/* ---- A grade of a term ---------------------------------------------------*/

static bool has_same_results(const json_t *kept, const json_t *report)
{
    const json_t *here, *rows = json_object_get(kept, "tests");
    bool same = json_array_size(rows) ==
                json_array_size(json_object_get(report, "tests"));
    for (size_t i = 0; (here = member_at(report, "tests", i)); i++) {
        const json_t *there =
            element_with(rows, "name", member_text(here, "name"));
        if (!agree(there, here, "verdict") ||
            !agree(there, here, "blocked_by") ||
            member_number(there, "partial_points") !=
                member_number(here, "partial_points")) {
            appeal_say("%s: %s with %g passed runs there, %s with %g here",
                       member_text(here, "name"), member_text(there, "verdict"),
                       member_number(there, "passed"),
                       member_text(here, "verdict"),
                       member_number(here, "passed"));
            same = false;
        }
    }
    return same &&
           json_equal(json_object_get(kept, "status"),
                      json_object_get(report, "status")) &&
           agree(json_object_get(kept, "safety_cap"),
                 json_object_get(report, "safety_cap"), "reason");
}

/* The kept report is the team's, so only the seal vouches for a member's score.
 */
static bool compare_member(const struct appeal *appeal, const json_t *kept)
{
    const struct options *options = &appeal->terms.options;
    const json_t *row, *rows = json_object_get(appeal->claim, "tests");
    bool same = options->grade.key || options->grade.public_key;
    for (size_t i = 0; (row = member_at(kept, "tests", i)); i++) {
        same &= agree(row, json_array_get(rows, i), "verdict");
    }

    appeal_say("tests: the same; the score of %.9g has the free days and "
               "corrections of %s alone",
               member_number(appeal->claim, "score"),
               member_text(appeal->claim, "member"));
    return same;
}

int appeal_repeat_tests(struct appeal *appeal)
{
    char *folder = NULL;
    const char *out = appeal->terms.options.grade.batch;
    json_auto_t *kept = appealed_report(out, appeal->claim, &folder);
    if (!kept) {
        appeal_say("not confirmed: %s has no such report", out);
        return STATUS_FAILED;
    }

    json_t *correction, *accepted = json_array();
    for (size_t i = 0; (correction = member_at(kept, "corrections", i)); i++) {
        if (json_object_get(correction, "accept")) {
            json_array_append(accepted, correction);
        }
    }
    json_auto_t *standing = json_pack("{s:o}", "corrections", accepted);
    if (json_array_size(accepted) == 0) {
        json_object_clear(standing);
    }
    /* Only the tests are repeated; the kept report has the lateness. */
    standing_set(standing, "submitted", "", STANDING_ON_TIME);

    putchar('\n');
    json_auto_t *report = grading_run(&appeal->terms, standing, NULL);
    int status = grading_status(NULL);
    if (report) {
        putchar('\n');
        struct likeness same = {compare_stamps(appeal, report), .times = true};
        same.result = has_same_results(kept, report);
        if (same.result && json_object_get(appeal->claim, "member")) {
            same.result = compare_member(appeal, kept);
        } else if (same.result) {
            appeal_say("tests: the same; lateness and corrections are those of "
                       "%s/report.json",
                       folder);
            same.result = compare_points(appeal->claim, kept);
        }
        status = conclude(appeal, same);
    }

    free(folder);
    return status;
}
