/* cmd_grade.c - raftlab grade: points for one submission, by a rubric.
 * Layer: tester/grade. docs/grading.md. */
#include "tester/cli/cmd.h"

#include "tester/grade/grading.h"

int cmd_grade(const struct options *options)
{
    struct terms terms;
    time_t submitted;
    json_t *report = NULL;
    if (terms_open(&terms, options) && terms_submitted(&terms, &submitted)) {
        if (!options->json_path && !options->grade.out) {
            terms.options.json_path = "report.json";
        }
        report = grading_run(&terms, submitted);
    }
    int status = grading_status(report);
    json_decref(report);
    terms_close(&terms);
    return status;
}
