/* cmd_selftest.c - raftlab selftest: can this machine grade, and how fast?
 * Layer: tester/cli. It grades a right solution, and measures that. */
#include "tester/cli/cmd.h"

#include <sys/resource.h>

#include "tester/grade/candidate.h"
#include "tester/grade/grading.h"
#include "tester/run/intake/packing.h"
#include "tester/run/rubric/course.h"
#include "tester/run/setup/checkup.h"
#include "tester/util/text.h"

enum { PLATFORM_MINUTES = 10 }; /* Gradescope's default, on half a core */

/* The reference is compiled already. This source is no Raft, so it gets as far
 * as the loader if compiler, headers and cage work. */
static bool can_compile(struct terms terms)
{
    struct candidate holder = {.terms = &terms}, trial = holder;
    terms.rubric.files = NULL;
    terms.options.impl = candidate_scratch(&holder);
    bool works =
        terms.options.impl &&
        file_write(terms.options.impl, "trial.c",
                   bytes_of_text("#include \"raftapi/raftapi.h\"\n")) &&
        candidate_open(&trial, &terms) && trial.plugin_hash.hex[0];
    if (!works && trial.plain.status) {
        fputs(trial.plain.problem, stderr);
    }
    candidate_close(&trial);
    candidate_close(&holder);
    return works;
}

static bool check(bool holds, const char *what)
{
    printf("%-4s %s\n", holds ? "ok" : "NO", what);
    return holds;
}

static double minutes(struct timeval time)
{
    return ((double)time.tv_sec + (double)time.tv_usec / 1e6) / 60;
}

/* What all processes that have ended so far have used. */
static double cpu_minutes(struct rusage *used)
{
    getrusage(RUSAGE_CHILDREN, used);
    return minutes(used->ru_utime) + minutes(used->ru_stime);
}

/* A scenario that the reference cannot play is most likely mistyped, and would
 * test nobody. Another solution may need the excuses of the rubric. */
static bool all_apply(const struct terms *terms, const json_t *report)
{
    const json_t *name, *all = json_object_get(report, "inapplicable");
    if (!all || (terms->options.impl && !member_flag(all, "for_staff"))) {
        return true;
    }
    for (size_t i = 0; (name = member_at(all, "tests", i)) != NULL; i++) {
        printf("NO   %s cannot be played on %s\n", json_string_value(name),
               terms->options.impl ? "this solution" : "the reference");
    }
    return false;
}

/* A failure does not depend on the machine, so a test that the reference fails
 * is at fault itself. Returns their names for the caller to free, or NULL. */
static char *unfair_tests(const struct terms *terms, const json_t *report)
{
    char *names = NULL;
    for (size_t i = 0; !terms->options.impl && i < terms->rubric.count; i++) {
        const struct item *item = &terms->rubric.items[i];
        if (item->kind <= ITEM_SCENARIO &&
            member_is(member_at(report, "tests", i), "verdict", "fail")) {
            text_add(&names, "%s%s", names ? ", " : "", item->name);
        }
    }
    return names;
}

static bool assess(const struct terms *terms, const json_t *report,
                   double cpu_before)
{
    struct rusage used;
    int parallel = terms->options.parallel;
    double cpu = cpu_minutes(&used) - cpu_before;
    printf(
        "\none submission: %.1f minutes with -j %d; %.1f minutes of CPU time; "
        "largest process %ld MiB\n"
        "100 submissions: %.1f minutes on %d idle core%s\n",
        member_number(report, "wall_s") / 60, parallel, cpu,
        used.ru_maxrss / 1024, 100 * cpu / parallel, parallel,
        parallel > 1 ? "s" : "");
    if (!terms->options.impl) {
        puts("the reference is faster than most solutions; --impl measures "
             "another");
    }
    bool applies = all_apply(terms, report);
    char *unfair = unfair_tests(terms, report);
    bool good = unfair || check(grading_runs_passed(report) &&
                                    member_number(report, "passed") > 0,
                                "the solution passes in the cage");
    good &= check(can_compile(*terms), "sources compile in the cage");
    good &= check(packing_load(), "archives can be read");
    struct checkup cxx = checkup_cxx(&terms->options);
    if (!check(cxx.works, "C++ compiles, too")) { /* a course may not need it */
        printf("     %s\n", cxx.why);
    }
    good &= check(2 * cpu <= PLATFORM_MINUTES,
                  "half a core grades a submission in 10 minutes");
    if (!applies) {
        puts("this rubric is not ready; the table above names the steps that "
             "could not be played");
    }
    if (json_object_get(report, "test_faults")) {
        puts("this rubric is not ready; correct the tests that broke down");
        applies = false;
    }
    if (unfair) {
        printf("this rubric is not ready; the reference fails %s\n", unfair);
        applies = false;
        free(unfair);
    }
    if (applies || !good) {
        puts(!good ? "this machine is not ready; 'raftlab doctor' says more"
             : cxx.works ? "this machine can grade"
                         : "this machine can grade C, but not C++; 'raftlab "
                           "doctor' says more");
    }
    return good && applies;
}

static int test_rubric(const struct options *options)
{
    struct terms terms;
    struct rusage used;
    double cpu_before = cpu_minutes(&used);
    json_t *report =
        terms_open(&terms, options) ? grading_run(&terms, NULL, NULL) : NULL;
    int status = grading_status(report);
    if (report && !assess(&terms, report, cpu_before)) {
        status = STATUS_FAILED;
    }
    json_decref(report);
    terms_close(&terms);
    return status;
}

/* Every lab in turn, until one fails. */
static int test_course(const struct options *given)
{
    struct options options = *given;
    struct course course;
    json_t *changes;
    int status = STATUS_PASSED;
    if (!course_open(&course, given->grade.course)) {
        complain("%s", course.error);
        status = STATUS_USAGE;
    }
    json_object_foreach(course.labs, options.grade.lab, changes)
    {
        if (status == STATUS_PASSED) {
            printf("==== lab %s\n", options.grade.lab);
            fflush(stdout);
            status = test_rubric(&options);
        }
    }
    course_free(&course);
    return status;
}

static int cmd_selftest(const struct options *options)
{
    bool narrowed = options->grade.lab || options->grade.rubric ||
                    options->impl || options->name_count > 0;
    return options->grade.course && !narrowed ? test_course(options)
                                              : test_rubric(options);
}

static const struct option_row option_rows[] =
    OPT_LIST(OPT_ALSO(impl_option), OPT_ALSO(terms_options));

const struct command command_selftest = {
    .summary = "check that this machine can grade, and how fast",
    .usage = "selftest [NAMES] [OPTIONS]",
    .about =
        "Grades a correct solution, then says whether the sandbox, the "
        "compiler and the libraries work, and how long a class would take. It "
        "also fails if a test of the rubric cannot be played on the reference. "
        "With --course, it tests each lab of the course in turn, unless you "
        "name a lab, tests or a solution.",
    .options = option_rows,
    .defaults = {.mixed = true},
    .output = OUTPUT_WRAPPED,
    .subject = SUBJECT_NAMES,
    .run = cmd_selftest,
};
