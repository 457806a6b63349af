/* cmd_grade.c - raftlab grade: complete labs, many seeds, points, a report.
 * Layer: tester/cli. */
#include "tester/cli/cmd.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tester/cage/survey.h"
#include "tester/cli/causes.h"
#include "tester/cli/coverage.h"
#include "tester/cli/grade_checks.h"
#include "tester/cli/points.h"
#include "tester/cli/print_failure.h"
#include "tester/cli/suite.h"
#include "tester/labs/registry.h"

static void heading(struct suite *suite)
{
    table_test_heading(&suite->table, true);
}

static void test_ended(struct suite *suite, const struct tally *result)
{
    table_test(&suite->table, &suite->results, result, true);
}

/* One for each cause, and short, so that the table stays visible: the report
 * has the rest, and a replay prints it. */
static void print_failures(struct suite *suite)
{
    struct cause *causes;
    size_t count = causes_find(&suite->results, &causes);
    for (size_t i = 0; i < count; i++) {
        print_failure(&suite->look, suite->options, causes[i].first->test,
                      causes[i].outcome, DETAIL_SENTENCE, true);
        if (causes[i].tests > 1) {
            printf("  %zu tests fail for this reason\n", causes[i].tests);
        }
    }
    free(causes);
}

static void print_score(const char *kind, const char *name, struct score score)
{
    printf("%s%-*s %4d of %3d points\n", kind, 13 - (int)strlen(kind), name,
           score.earned, score.possible);
}

/* Say why tests that have passed earn nothing. */
static void print_withheld(const struct results *results, const char *part)
{
    for (size_t i = 0; i < results->test_count; i++) {
        const char *belongs =
            worth_of(results->tests[i].test, results->classic).belongs;
        if (belongs && strcmp(belongs, part) == 0) {
            puts("  what belongs to this part earns points when all of its "
                 "tests pass");
            return;
        }
    }
}

static void print_points(const struct results *results)
{
    const char *part = "";
    for (size_t i = 0; i < results->test_count; i++) {
        if (strcmp(part, results->tests[i].test->part) != 0) {
            part = results->tests[i].test->part;
            print_score("part ", lab_part_name(part),
                        score_of_part(results, part));
            if (!part_holds(results, part)) {
                print_withheld(results, part);
            }
        }
    }
    for (size_t i = 0; i < results->check_count; i++) {
        const struct check *check = &results->checks[i];
        print_score("", check->name, score_of_check(results, check));
    }
    print_score("", "total", score_of_part(results, NULL));
}

static bool is_excused(const struct results *results,
                       const struct tally *result)
{
    return result_is_not_applicable(result) &&
           score_of(results, result).possible == 0;
}

/* A leader that begins with an empty entry is excused from two scripts. A Raft
 * that no script can steer may be dodging them. */
static void print_excused(const struct results *results)
{
    size_t count = 0;
    for (size_t i = 0; i < results->test_count; i++) {
        count += is_excused(results, &results->tests[i]);
    }
    if (count <= 2) {
        return;
    }
    printf("for the instructor: %zu tests were not applicable, and are not in "
           "the total:\n",
           count);
    for (size_t i = 0; i < results->test_count; i++) {
        if (is_excused(results, &results->tests[i])) {
            printf("  %s\n", results->tests[i].test->name);
        }
    }
}

static void all_ended(struct suite *suite)
{
    print_failures(suite);
    if (!grade_checks_run(suite)) {
        return;
    }
    putchar('\n');
    print_points(&suite->results);
    print_excused(&suite->results);
    coverage_print(&suite->results, suite->options->coverage);
    printf("%" PRIu64 " seeds from %" PRIu64 ", policy %s, %.1f s; report in "
           "%s\n",
           suite->results.seed_count, suite->results.first_seed,
           suite->results.policy, suite->results.wall_s,
           suite->options->json_path);
}

/* Only the filter of system calls keeps a Raft from the files of who grades it.
 */
static bool cage_suffices(const struct options *options)
{
    size_t count;
    if (options->weak_cage || cage_has(CAGE_SECCOMP)) {
        return true;
    }
    complain("there is no filter of system calls here (seccomp: %s), so a "
             "Raft could read and delete your files; to grade one that you "
             "trust, add --cage=weak ('raftlab doctor' says more)",
             cage_survey(&count)[CAGE_SECCOMP].why);
    return false;
}

int cmd_grade(const struct options *options)
{
    static const struct suite_style style = {
        .command = "grade",
        .graded = true,
        .heading = heading,
        .test_ended = test_ended,
        .all_ended = all_ended,
    };
    return cage_suffices(options) && grade_checks_prepare(options)
               ? suite_main(options, &style)
               : STATUS_USAGE;
}
