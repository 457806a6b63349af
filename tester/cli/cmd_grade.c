/* cmd_grade.c - raftlab grade: points for one submission, by a rubric.
 * Layer: tester/cli. docs/grading.md. */
#include "tester/cli/cmd.h"

#include "tester/grade/class/records.h"
#include "tester/grade/grade_folder.h"
#include "tester/grade/grading.h"
#include "tester/grade/retry.h"
#include "tester/run/setup/last_failure.h"
#include "tester/util/text.h"

static const char usual_report[] = "report.json";

static int grade_all(struct terms *terms, const json_t *standing)
{
    last_failure_forget();
    json_t *report = grading_run(terms, standing, NULL);

    int status = grading_status(report);
    if (status == STATUS_PASSED && member_number(report, "passed") == 0) {
        complain("no run has passed or failed, so nothing was tested");
        status = STATUS_NOT_APPLICABLE;
    }

    json_decref(report);
    return status;
}

static int cmd_grade(const struct options *options)
{
    if (options->grade.failed_first && options->grade.out) {
        complain("--failed-first may end without a grade, so it cannot be "
                 "combined with --out; drop one of them");
        return STATUS_USAGE;
    }

    bool names_no_report = !options->json_path && !options->grade.out;
    if (names_no_report &&
        !outputs_claim(usual_report, &report_kind, "--report")) {
        return STATUS_USAGE;
    }

    struct terms terms;
    struct records records = {.roster = {.layout = LAYOUT_PLAIN}};
    const struct student *student = records_add_path(&records, options->impl);
    int status;

    if (terms_open(&terms, options) &&
        records_read_one(&records, &terms, student) &&
        (!options->grade.out ||
         grade_folder_is_usable(options->grade.out, &terms.rubric))) {
        if (names_no_report) {
            terms.options.json_path = usual_report;
        }
        terms.remembers = true;

        status =
            options->grade.failed_first ? retry_failed(&terms) : STATUS_PASSED;
        if (status == STATUS_PASSED) {
            status = grade_all(&terms, student->standing);
        }
    } else {
        status = grading_status(NULL);
    }

    records_free(&records);
    terms_close(&terms);
    return status;
}

static const struct option_row option_rows[] = OPT_LIST(
    OPT_ALSO(impl_option),
    OPT_TEXT("--race-impl", "PATH", race_impl,
             "if --impl is a plug-in: its sources or an instrumented build, "
             "for the check for races"),
    OPT_WRITES_FOLDER(
        "-o", "FOLDER", grade.out,
        "write all reports there; FOLDER/student is what the student may "
        "see. Only the files of an earlier grade are replaced. Without this, "
        "the report is report.json",
        .alias = "--out"),
    OPT_ALSO(deadline_option), OPT_ALSO(records_options),
    OPT_TEXT("--seal", "KEY", grade.key,
             "sign reports and cases with this file of 32 random bytes"),
    OPT_FLAG("--no-judge", unjudged,
             "do not confirm passes, which saves time on your own code "
             "(docs/judge.md); the report says so, and cannot be sealed"),
    OPT_FLAG("--failed-first", grade.failed_first,
             "begin with the test that failed last time; if it fails again, "
             "stop without a score or a new report"),
    OPT_FLAG("--brief", brief,
             "omit passes, and end with the most expensive failure"),
    OPT_FLAG("--verbose", verbose,
             "list every test even on a terminal, with a failure and a "
             "confidence interval"),
    OPT_ALSO(report_options), OPT_ALSO(terms_options), OPT_ALSO(color_option));

const struct command command_grade = {
    .summary = "award points to one submission",
    .usage = "grade [NAMES] [OPTIONS]",
    .about =
        "Grades a submission by a rubric (docs/grading.md). NAMES select parts "
        "or tests; selecting a part also selects the tests that depend on it. "
        "The output includes hidden tests and ends with the causes of lost "
        "points. The exit status is 3 if none of the tests applied.\n\n"
        "Examples:\n"
        "  raftlab grade --impl raft.c\n"
        "  raftlab grade 2A 2B --impl ada.zip --rubric course.json --out ada",
    .notes = {about_verdicts},
    .options = option_rows,
    .defaults = {.mixed = true},
    .subject = SUBJECT_NAMES,
    .output = OUTPUT_WRAPPED,
    .run = cmd_grade,
};
