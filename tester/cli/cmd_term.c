/* cmd_term.c - raftlab term: brings all grades of a course up to date.
 * Layer: tester/cli. docs/instructor.md.
 *
 * A lab may need a program of its own, so each step of each lab runs in a
 * child, which may start this command again in that program. A variable in its
 * environment then says which step it is. */
#include "tester/cli/cmd.h"

#include <errno.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/owned.h"
#include "tester/grade/class/table_text.h"
#include "tester/grade/term/announce.h"
#include "tester/grade/term/aside.h"
#include "tester/grade/term/conversion.h"
#include "tester/grade/term/decisions.h"
#include "tester/grade/term/due_terms.h"
#include "tester/grade/term/import.h"
#include "tester/grade/term/intake.h"
#include "tester/grade/term/lab.h"
#include "tester/grade/term/publish.h"
#include "tester/grade/term/sharing.h"
#include "tester/grade/term/term_table.h"
#include "tester/grade/term/vanished.h"
#include "tester/run/cage/compile_enter.h"
#include "tester/run/intake/labs.h"
#include "tester/run/setup/course_start.h"
#include "tester/run/setup/interrupt.h"
#include "tester/run/setup/lab_program.h"
#include "tester/run/setup/selection.h"
#include "tester/util/advice.h"
#include "tester/util/child.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

/* Its value is "STEP LAB SCRATCH". */
#define STEP_VARIABLE "RAFTLAB_TERM_STEP"

enum lab_step { IMPORT, CONVERT, INTAKE, GRADE, STEPS };

/* ---- One step of one lab --------------------------------------------------*/

/* The steps themselves read the rubric quietly, once for each deadline. */
static bool warn_of_rubric(const struct term *term, const char *lab)
{
    struct options options = *term->options;
    struct rubric rubric = {.count = 0};
    options.grade.lab = lab;
    bool is_read = selection_rubric(&options, &rubric);
    rubric_free(&rubric);
    return is_read;
}

static int run_step(const struct options *options, enum lab_step step,
                    const char *lab, const char *scratch)
{
    static bool (*const steps[STEPS])(const struct term *,
                                      const char *) = {[IMPORT] = import_lab,
                                                       [CONVERT] = lab_grade,
                                                       [INTAKE] = intake_lab,
                                                       [GRADE] = lab_grade};
    if (!lab_program_enter(
            (struct subject){options->grade.course, .lab = lab})) {
        return STATUS_USAGE;
    }
    unsetenv(STEP_VARIABLE);
    labs_learn_skeletons(options->grade.course);

    /* The conversion is a silent preview of what the record alone gives. */
    struct options own = *options;
    own.grade.check |= step == CONVERT;
    own.term.rerun = step == CONVERT ? NULL : own.term.rerun;

    struct term term;
    bool ok = term_open(&term, &own, scratch);
    if (ok && step == CONVERT) {
        term_begin_conversion(&term);
        ok = freopen("/dev/null", "w", stdout) != NULL;
    }
    ok = ok && (step != GRADE || warn_of_rubric(&term, lab)) &&
         steps[step](&term, lab);
    term_close(&term);
    return ok                   ? STATUS_PASSED
           : *interrupt_watch() ? STATUS_INTERRUPTED
                                : STATUS_USAGE;
}

static int resume_step(const struct options *options, const char *value)
{
    char *copy = lab_xstrdup(value), *scratch = copy;
    const char *number = strsep(&scratch, " "), *lab = strsep(&scratch, " ");
    uint64_t step;
    int status = STATUS_USAGE;
    if (scratch && options_number(number, &step) && step < STEPS) {
        status = run_step(options, (enum lab_step)step, lab, scratch);
    } else {
        complain(STEP_VARIABLE " is for raftlab itself; unset it");
    }
    free(copy);
    return status;
}

static bool start_step(const struct term *term, enum lab_step step,
                       const char *lab)
{
    pid_t pid = child_start(SIGTERM);
    if (pid == 0) {
        char *value = text_of("%d %s %s", step, lab, term->scratch);
        int status = setenv(STEP_VARIABLE, value, 1) == 0
                         ? run_step(term->options, step, lab, term->scratch)
                         : STATUS_USAGE;
        _exit(fflush(NULL) == 0 ? status : STATUS_USAGE);
    }
    if (pid < 0) {
        complain_of_runs(errno);
        return false;
    }

    int status = 0;
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
        kill(pid, SIGTERM);
    }
    if (WIFSIGNALED(status) && !*interrupt_watch()) {
        complain(
            "the grading of %s was killed (%s); run the same command again",
            lab, strsignal(WTERMSIG(status)));
    }
    return status == 0 && !*interrupt_watch();
}

/* Run a step for each lab of a set, in the order of the course. It takes over
 * the set. */
static bool for_labs(const struct term *term, enum lab_step step, json_t *labs)
{
    const char *lab;
    json_t *changes;
    bool ok = true;
    json_object_foreach(term->course.labs, lab, changes)
    {
        ok = ok && (!json_object_get(labs, lab) || start_step(term, step, lab));
    }
    json_decref(labs);
    return ok;
}

/* ---- The whole term -------------------------------------------------------*/

static bool import(const struct options *options, const char *scratch)
{
    struct term term;
    json_t *labs = json_object();
    bool ok = term_open(&term, options, scratch) && import_begin(&term, labs);
    bool is_new = json_object_size(labs) > 0;
    ok = ok && for_labs(&term, IMPORT, json_incref(labs));
    term_close(&term);
    json_decref(labs);

    if (ok && is_new) {
        ok = term_open(&term, options, scratch) && import_finish(&term);
        term_close(&term);
    }
    return ok;
}

static bool check_name(const struct term *term, const char *place,
                       const char *name)
{
    if (term_find(term, name)) {
        return true;
    }

    OWNED char *advice = term_names_advice(term);
    complain("%s: there is no deadline '%s'; %s", place, name, advice);
    return false;
}

static bool check_settings(const struct term *term)
{
    const char *name = term->options->term.rerun;
    bool ok = !name || check_name(term, "--rerun", name);

    char *place = text_of("%s: .columns", term->course.path);
    json_t *heading, *columns = json_object_get(term->course.top, "columns");
    json_object_foreach(columns, name, heading)
    {
        ok = ok && check_name(term, place, name);
    }
    free(place);

    const char *encoding = member_text(term->course.top, "encoding");
    if (ok && encoding[0] != '\0' && !table_text_knows(encoding)) {
        complain("%s: .encoding: must be a name that 'iconv -l' lists, such as "
                 "windows-1250",
                 term->course.path);
        ok = false;
    }
    return ok;
}

/* The set of the labs that have uploads, or only news of them. */
static json_t *labs_of(const struct term *term, bool needs_news)
{
    json_t *labs = json_object();
    for (const struct due *due = term->dues; due < term->dues + term->count;
         due++) {
        if (needs_news ? intake_has_news(term, due) : due_is_graded(due)) {
            json_object_set_new(labs, due->lab, json_true());
        }
    }
    return labs;
}

static bool has_uploads(const struct term *term)
{
    json_auto_t *labs = labs_of(term, false);
    if (json_object_size(labs) > 0) {
        return true;
    }

    OWNED char *advice = term_names_advice(term);
    complain("there is nothing to grade; put a download into %s/" COURSE_UPLOADS
             "/DEADLINE/, where %s",
             term->course.folder, advice);
    return false;
}

static bool convert(const struct term *term)
{
    if (!conversion_is_pending(term)) {
        return true;
    }

    json_t *labs = json_object();
    for (size_t i = 0; i < term->count; i++) {
        if (term->dues[i].recorded) {
            json_object_set_new(labs, term->dues[i].lab, json_true());
        }
    }
    return for_labs(term, CONVERT, labs) && conversion_finish(term);
}

static int conclude(const struct term *term)
{
    double not_graded = 0;
    for (size_t i = 0; i < term->count; i++) {
        json_auto_t *results =
            term_take_over(term, &term->dues[i], STEP_RESULTS);
        not_graded += member_number(results, "not_graded");
    }

    putchar('\n');
    if (term->options->grade.check) {
        puts("this was a preview, so nothing has changed");
    } else if (!term_table_write(term) || !announce(term)) {
        return STATUS_USAGE;
    }

    if (not_graded > 0) {
        complain(
            "%.0f upload%s no score; see the lines \"for the staff\" above",
            not_graded, not_graded == 1 ? " has" : "s have");
    }
    return not_graded > 0 ? STATUS_USAGE : STATUS_PASSED;
}

static bool grade_labs(const struct term *term)
{
    return (term->options->grade.check || aside_damaged_copies(term)) &&
           for_labs(term, INTAKE, labs_of(term, true)) &&
           for_labs(term, GRADE, labs_of(term, false));
}

static int grade_term(const struct options *options, const char *scratch)
{
    struct term term;
    bool has_decisions;
    bool ok = term_open(&term, options, scratch) && check_settings(&term) &&
              publish_prepare(&term) && has_uploads(&term) &&
              vanished_check(&term) && decisions_check(&term, &has_decisions) &&
              convert(&term) && grade_labs(&term) &&
              (options->grade.check || vanished_remember(&term, has_decisions));

    int status = ok ? conclude(&term) : STATUS_USAGE;
    term_close(&term);
    return status;
}

/* A preview writes nothing into the course. Any other command needs its scratch
 * folder on the course's file system, and removes what a killed one has left.
 */
static char *make_scratch(const struct options *options)
{
    if (options->grade.check) {
        return folder_temporary("preview");
    }

    char *scratch = text_of("%s/" COURSE_SCRATCH, options->grade.course);
    remove_folder(scratch);
    return scratch;
}

static bool is_course(const char *folder)
{
    struct course course;
    bool is = course_open(&course, folder);
    if (!is) {
        complain("%s", course.error);
    }
    course_free(&course);
    return is;
}

static int cmd_term(const struct options *given)
{
    if (given->name_count == 0 ||
        given->term.imports != (given->name_count > 1)) {
        complain(
            "term needs the folder of a course; only --import takes further "
            "folders, and needs at least one");
        return STATUS_USAGE;
    }

    struct options options = *given;
    options.grade.course = options.names[0];
    advice_fit_to_term();
    due_terms_store = terms_option_store;
    sharing_set_umask(options.grade.course);
    interrupt_watch();
    if (getenv(STEP_VARIABLE)) {
        return resume_step(&options, getenv(STEP_VARIABLE));
    }

    if (!is_course(options.grade.course) ||
        !sharing_lock(options.grade.course, options.grade.check)) {
        return *interrupt_watch() ? STATUS_INTERRUPTED : STATUS_USAGE;
    }
    if (!options.grade.check) {
        sharing_hide_secrets(options.grade.course);
        sharing_open_to_group(options.grade.course);
    }

    char *scratch = make_scratch(&options);
    int status = scratch && (!options.term.imports || import(&options, scratch))
                     ? grade_term(&options, scratch)
                     : STATUS_USAGE;

    discard_folder(scratch);
    return *interrupt_watch() ? STATUS_INTERRUPTED : status;
}

static const struct option_row option_rows[] = OPT_LIST(
    OPT_FLAG("--check", grade.check,
             "change nothing, and only list the scores that would change"),
    OPT_TEXT("--rerun", "DEADLINE", term.rerun,
             "run the tests of a deadline, or of a whole lab, again if another "
             "raftlab or compiler has graded it"),
    OPT_FLAG("--import", term.imports,
             "first make the term from these folders, which 'raftlab batch' of "
             "any release has written"),
    OPT_ALSO(cage_option), OPT_ALSO(jobs_option));

const struct command command_term = {
    .summary = "grade a course's uploads, and update all scores",
    .usage = "term COURSE [--check] [OPTIONS]\n"
             "term COURSE --import DIR... [OPTIONS]",
    .about =
        "Grades what is new in COURSE/uploads, applies COURSE/decisions.csv, "
        "and "
        "writes COURSE/grades (docs/instructor.md). The same command follows a "
        "deadline, an extension, an appeal, a repaired rubric and an "
        "interruption. It lists each score that has changed, and the files to "
        "import.\n\n"
        "A folder in uploads has the name of the part or the lab that is due. "
        "It "
        "holds the download, and perhaps book.csv, times.csv and teams.csv. "
        "Each deadline scores only its own tests, and grades/term.csv shows "
        "them all. The term keeps all that it needs in COURSE/record.\n\n"
        "The exit status is 0 if every upload has a score, and 2 otherwise.",
    .options = option_rows,
    .defaults = {.mixed = true, .sources_only = true},
    .subject = SUBJECT_NONE,
    .output = OUTPUT_WRAPPED,
    .run = cmd_term,
};
