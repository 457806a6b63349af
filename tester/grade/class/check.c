/* check.c - shows the problems of a class's submissions before grading.
 * Layer: tester/grade/class. See batch.h. */
#include "tester/grade/class/batch.h"

#include "base/owned.h"
#include "tester/grade/candidate.h"
#include "tester/grade/class/review.h"
#include "tester/grade/class/summary.h"
#include "tester/grade/class/workforce.h"
#include "tester/grade/grading.h"
#include "tester/grade/status.h"
#include "tester/run/intake/account.h"
#include "tester/run/intake/submission.h"
#include "tester/util/text.h"

struct check {
    struct terms *terms;
    const struct roster *roster;
};

static json_t *check_one(void *context, size_t number)
{
    const struct check *check = context;
    struct terms *terms = check->terms;
    struct candidate candidate = {.terms = terms};
    unsigned wanted = assignment_of(&terms->rubric).roles;
    terms->options.impl = check->roster->students[number]->path;
    terms->options.grade.out = NULL;
    terms->options.parallel = 1;
    bool opened = candidate_open_plain(&candidate, terms);
    const struct build *build = &candidate.plain;
    unsigned lacking = build->status ? 0 : wanted & ~build->roles;
    json_t *report = json_object();
    grade_status_set(report, build->status ? build->status : GRADE_OK);
    member_set_text(report, "problem", build->status ? build->problem : NULL);
    if (lacking) {
        grade_status_set(report, GRADE_INCOMPLETE);
        member_set_text(
            report, "problem",
            text_of("it lacks %s", role_info(lacking & -lacking)->what));
    }
    json_t *summary = summary_of(report);
    member_set_text(summary, "files", account_text(build->account));
    candidate_close(&candidate);
    return opened ? summary : NULL;
}

static bool print_one(void *context, size_t number, const json_t *result)
{
    const struct check *check = context;
    const char *note = member_text(result, "note");
    printf("%-16s  %s%s%s\n",
           result ? member_text(result, "status") : "not checked",
           check->roster->students[number]->name, note[0] ? ": " : "", note);
    text_print_lines("                    ", member_text(result, "files"),
                     stdout);
    return true;
}

int batch_check(struct terms *terms, const struct records *records)
{
    const struct roster *roster = &records->roster;
    struct check check = {terms, roster};
    json_auto_t *results = workforce_run(&(struct workforce){
        roster->student_count, (size_t)terms->options.parallel, &check,
        check_one, print_one});
    size_t good = 0, unclear = 0, count = json_array_size(results);
    if (!results) {
        return grading_status(NULL);
    }
    for (size_t i = 0; i < count; i++) {
        const json_t *result = json_array_get(results, i);
        good += grade_status_of(result) == GRADE_OK;
        unclear +=
            json_is_null(result) || grade_status_of(result) == GRADE_REFUSED;
    }
    review_missing(roster);
    printf(
        "%zu ready, %zu with errors in their code, %zu for the staff to look "
        "at\n",
        good, count - good - unclear, unclear);
    return unclear > 0    ? STATUS_USAGE
           : good < count ? STATUS_FAILED
                          : STATUS_PASSED;
}

/* ---- The wrong download ---------------------------------------------------*/

/* Count those of every so many submissions that lack the lab's code and have
 * another's. *lab becomes the name of such a lab, for the caller to free. */
static size_t count_strays(const struct terms *terms,
                           const struct roster *roster, size_t step, char **lab)
{
    struct assignment assignment = assignment_of(&terms->rubric);
    size_t count = 0;
    for (size_t i = 0; i < roster->student_count; i += step) {
        struct submission submission;
        if (submission_read(&submission, roster->students[i]->path,
                            &assignment) &&
            json_object_get(submission.account, "other_lab")) {
            free(*lab);
            *lab = lab_xstrdup(member_text(submission.account, "other_lab"));
            count++;
        }
        submission_free(&submission);
    }
    return count;
}

/* Reading a large class takes seconds, so a sample comes first. */
bool batch_is_of_lab(const struct terms *terms, const struct roster *roster,
                     const char *path)
{
    enum { SAMPLE = 16 };
    OWNED char *lab = NULL;
    size_t step = 1 + roster->student_count / SAMPLE;
    size_t count = count_strays(terms, roster, step, &lab);
    count =
        count > 0 && step > 1 ? count_strays(terms, roster, 1, &lab) : count;

    bool is = 2 * count <= roster->student_count;
    if (!is) {
        complain("%zu of the %zu uploads in %s have no code of this lab, but "
                 "some of the lab %s; %s",
                 count, roster->student_count, path, lab,
                 terms->options.term.deadline
                     ? "move that download to the folder of its own deadline"
                     : "name their lab with --lab");
    }
    return is;
}
