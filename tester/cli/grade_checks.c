/* grade_checks.c - what grade does after its tests.
 * Layer: tester/cli. See grade_checks.h. */
#include "tester/cli/grade_checks.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "tester/cli/cmd.h"
#include "tester/cli/interrupt.h"
#include "tester/cli/print_failure.h"
#include "tester/cli/searching.h"
#include "tester/labs/registry.h"

enum { RACE_SEEDS = 2, RACE_TESTS_MOST = 12 };

/* The detector sees a race whether it happens or not, so it is enough that each
 * piece of code runs. The tests with long logs would take minutes. */
static const char *const race_tests[RACE_TESTS_MOST] = {
    "TestManyElections2A", "TestConcurrentStarts2B",
    "TestBackup2B",        "TestUnreliableAgree2C",
    "TestSwarmWholeLogs",  "TestSnapshotInstallUnCrash2D",
    "TestSwarmThree",      "TestUnreliableOneKey3A",
    "TestOnePartition3A",  "TestSwarmService",
    "TestSnapshotRPC3B",   "TestSwarmServiceSnapshots",
};

static struct options race_options;
static json_t *race_report;

static bool has_test(const struct results *results, const struct lab_test *test)
{
    for (size_t i = 0; i < results->test_count; i++) {
        if (results->tests[i].test == test) {
            return true;
        }
    }
    return false;
}

static bool has_part(const struct results *results, const char *part)
{
    size_t count;
    const struct lab_test *const *tests = lab_tests(&count);
    for (size_t i = 0; i < count; i++) {
        if (strcmp(tests[i]->part, part) == 0 && !has_test(results, tests[i])) {
            return false;
        }
    }
    return true;
}

/* ---- Races and memory ---------------------------------------------------*/

static bool is_source(const char *path)
{
    struct stat status;
    const char *dot = strrchr(path, '.');
    return (dot && strcmp(dot, ".c") == 0) ||
           (stat(path, &status) == 0 && S_ISDIR(status.st_mode));
}

/* The reference stands in for a role that a plug-in lacks, and would earn the
 * points for it. */
static bool has_graded_roles(const struct options *options, unsigned roles)
{
    struct implementation graded;
    if (!implementation_open_unprobed(options->impl, options->race, &graded)) {
        return false;
    }
    bool same = graded.roles == roles;
    implementation_close(&graded);
    if (!same) {
        complain("--race-impl %s is not for the same labs as --impl %s: build "
                 "both from the same sources",
                 options->race_impl, options->impl);
    }
    return same;
}

bool grade_checks_prepare(const struct options *options)
{
    static char built[4096];
    struct implementation impl = {.path = NULL};
    race_options = *options;
    race_options.impl = options->race_impl;
    race_options.race = race_options.classic = true;
    race_options.json_path = NULL;
    race_options.seeds =
        options->seeds < RACE_SEEDS ? options->seeds : RACE_SEEDS;
    if (!options->race_impl) {
        race_options.impl = options->race ? options->impl : NULL;
        return true;
    }
    if (!options->impl) {
        complain("--race-impl needs --impl: without it, all other points would "
                 "be those of the reference");
        return false;
    }
    if (is_source(options->race_impl)) {
        snprintf(built, sizeof(built), "%s.race.so", options->json_path);
        race_options.names = &options->race_impl;
        race_options.name_count = 1;
        race_options.impl = race_options.output_path = built;
        if (cmd_build(&race_options) != STATUS_PASSED) {
            return false;
        }
    }
    bool loads = implementation_open(&race_options, &impl) &&
                 has_graded_roles(options, impl.roles);
    implementation_close(&impl);
    return loads;
}

static void races_begin(struct suite *suite)
{
    (void)suite;
    puts("\nraces and memory:");
}

static void race_test_ended(struct suite *suite, const struct tally *result)
{
    table_test(&suite->table, &suite->results, result, false);
}

static void races_ended(struct suite *suite)
{
    race_report = report_json(&suite->results);
    for (size_t i = 0; i < suite->results.test_count; i++) {
        const struct tally *result = &suite->results.tests[i];
        if (result->detailed) {
            print_failure(&suite->look, suite->options, result->test,
                          result->detailed, DETAIL_SENTENCE, true);
            return;
        }
    }
}

static void check_races(struct suite *suite, const char *belongs)
{
    static const struct suite_style style = {
        .command = "grade",
        .graded = true,
        .nested = true,
        .heading = races_begin,
        .test_ended = race_test_ended,
        .all_ended = races_ended,
    };
    static const char *names[RACE_TESTS_MOST];
    if (suite->options->impl && !race_options.impl) {
        puts("\nraces and memory: not checked, and not in the total; see "
             "--race-impl");
        return;
    }
    race_options.names = names;
    race_options.name_count = 0;
    for (size_t i = 0; i < RACE_TESTS_MOST; i++) {
        if (has_test(&suite->results, lab_test_find(race_tests[i]))) {
            names[race_options.name_count++] = race_tests[i];
        }
    }
    bool passed = suite_main(&race_options, &style) == STATUS_PASSED;
    if (race_report) {
        results_add_check(&suite->results, (struct check){"races", belongs,
                                                          passed, race_report});
    }
}

/* ---- Search -------------------------------------------------------------*/

static void check_search(struct suite *suite, const char *belongs)
{
    static struct searching search;
    puts("\nsearch:");
    fflush(stdout);
    int status =
        searching_run(&search, suite->options, &suite->look, &suite->impl);
    if (status == STATUS_PASSED || status == STATUS_FAILED) {
        searching_print(&search);
        suite->results.wall_s += search.wall_s;
        results_add_check(&suite->results,
                          (struct check){"search", belongs,
                                         status == STATUS_PASSED,
                                         searching_json(&search)});
    }
}

bool grade_checks_run(struct suite *suite)
{
    const struct options *options = suite->options;
    const struct results *results = &suite->results;
    const volatile sig_atomic_t *stop = interrupt_watch();
    const char *races = has_part(results, "2B") ? "2B" : "3A";
    const char *search = has_part(results, "2C") ? "2C" : "3A";
    if (has_part(results, races) && (!options->classic || options->race_impl)) {
        check_races(suite, races);
    }
    if (!*stop && (options->search.wanted ||
                   (has_part(results, search) && !options->classic))) {
        check_search(suite, search);
    }
    return !*stop;
}
