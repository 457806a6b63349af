/* retry.c - grade --failed-first: tries what failed last before a whole grade.
 * Layer: tester/grade. See retry.h.
 *
 * It tries the seeds of an item until one fails, and not only the one that did.
 * Most edits change the schedule, so that a bug which is still there moves to
 * another seed. */
#include "tester/grade/retry.h"

#include <string.h>
#include <sys/stat.h>

#include "base/assert.h"
#include "tester/grade/exam.h"
#include "tester/grade/print_sheet.h"
#include "tester/run/setup/interrupt.h"
#include "tester/run/setup/last_failure.h"
#include "tester/util/text.h"

/* The row of the most expensive cause that is a failed run, or NULL. */
static const json_t *costliest_failure(const json_t *report)
{
    const json_t *rows = json_object_get(report, "tests");
    const json_t *cause;

    for (size_t i = 0; (cause = member_at(report, "causes", i)); i++) {
        const json_t *row =
            element_with(rows, "name", member_text(cause, "first"));
        if (member_number(row, "failed") > 0) {
            return row;
        }
    }
    return NULL;
}

/* A check for races has many slow tests. Keep only this one, if it has it. */
static void narrow_to_test(struct item *item, const char *test)
{
    for (size_t i = 0; i < item->test_count; i++) {
        if (strcmp(item->tests[i]->name, test) == 0) {
            item->tests[0] = item->tests[i];
            item->test_count = 1;
        }
    }
}

static bool go_on(struct exam *exam, const struct mark *mark)
{
    (void)exam;
    (void)mark;
    return true;
}

static int examine_alone(const struct terms *alone, double budget_s)
{
    LAB_ASSERT(alone->rubric.count == 1);

    struct exam exam = {.budget = budget_begin(0),
                        .situations = json_object(),
                        .marked = go_on,
                        .fails_fast = true};
    exam.budget.seconds = budget_s;
    exam.candidate.budget = &exam.budget;
    sheet_init(&exam.sheet, &alone->rubric, NULL);

    bool has_run = candidate_open(&exam.candidate, alone) && exam_run(&exam);

    int status = STATUS_PASSED;
    if (*interrupt_watch()) {
        complain("interrupted, so there is no score; no report was written");
        status = STATUS_INTERRUPTED;
    } else if (!has_run) {
        status = STATUS_USAGE;
    } else if (exam.sheet.marks[0].failed > 0) {
        print_sheet_retried(alone, &exam.sheet.marks[0]);
        status = STATUS_FAILED;
    }

    json_decref(exam.situations);
    sheet_free(&exam.sheet);
    candidate_close(&exam.candidate);
    return status;
}

/* An item that these terms lack is not run. */
static int retry_item(const struct terms *terms, const char *name,
                      const char *test)
{
    const struct item *named = rubric_item_named(&terms->rubric, name);
    if (!named) {
        return STATUS_PASSED;
    }

    struct item item = *named;
    narrow_to_test(&item, test);

    /* This copy borrows everything, so it is not closed. */
    struct terms alone = *terms;
    alone.rubric.items = &item;
    alone.rubric.count = 1;
    alone.runs_hashes = &terms->runs_hashes[named - terms->rubric.items];

    return examine_alone(&alone, terms_budget_s(terms));
}

int retry_failed(const struct terms *terms)
{
    LAB_ASSERT(terms->options.json_path);
    interrupt_watch();

    /* Reading a pipe or a terminal, such as /dev/stdout, would wait forever. */
    const char *path = terms->options.json_path;
    struct stat file;
    bool is_file = stat(path, &file) == 0 && S_ISREG(file.st_mode);
    json_t *report = is_file ? json_load_file(path, 0, NULL) : NULL;

    const json_t *row = costliest_failure(report);
    const char *name = member_text(row, "name");
    const char *test = member_text(json_object_get(row, "failure"), "test");
    int status = retry_item(terms, name, test);

    /* A grade that was interrupted has left a last failure, but no report. */
    char *last_test = last_failure_test();
    if (status == STATUS_PASSED && strcmp(last_test, name) != 0) {
        status = retry_item(terms, last_test, last_test);
    }

    free(last_test);
    json_decref(report);
    return status;
}
