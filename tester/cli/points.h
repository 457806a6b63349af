/* points.h - what each test is worth, and what a submission has earned.
 * Layer: tester/cli. docs/grading.md. */
#ifndef TESTER_CLI_POINTS_H
#define TESTER_CLI_POINTS_H

#include "tester/cli/results.h"

struct worth {
    int points;
    const char *belongs; /* to this part of the labs; NULL: it is a lab test
                            itself, or not graded */
    uint64_t seeds;      /* the most that grade runs; 0: all */
};

/* classic: only the tests of the labs have points. */
struct worth worth_of(const struct lab_test *test, bool classic);

struct score {
    int earned, possible;
};

/* Of one test; the part that it belongs to must have ended. */
struct score score_of(const struct results *results,
                      const struct tally *result);

/* Of a check that has run. */
struct score score_of_check(const struct results *results,
                            const struct check *check);

/* Of the tests of a part; NULL: of all tests and checks. */
struct score score_of_part(const struct results *results, const char *part);

/* Has no test of this part failed, or been left without a verdict? */
bool part_holds(const struct results *results, const char *part);

/* Could no seed of the test be played? */
bool result_is_not_applicable(const struct tally *result);

#endif
