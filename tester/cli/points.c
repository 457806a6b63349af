/* points.c - what each test is worth, and what a submission has earned.
 * Layer: tester/cli. See points.h. */
#include "tester/cli/points.h"

#include <fnmatch.h>
#include <string.h>

/* A script plays the same schedule at each seed, so few seeds do. */
enum { SCRIPT = 4, ALL = 0 };

/* The first row that matches holds. Lab tests state their own points. */
static const struct {
    const char *names;
    struct worth worth;
} table[] = {
    {"TestSwarmUnordered", {0, NULL, ALL}},
    {"TestSwarmService", {10, "3A", ALL}},
    {"TestSwarmServiceSnapshots", {10, "3B", ALL}},
    {"TestSwarmWholeLogs", {6, "2C", ALL}},
    {"TestSwarm*", {6, "2D", ALL}},
    {"TestStrict*Get*", {3, "3A", SCRIPT}},
    {"TestStrictRetryAfterSnapshot", {4, "3B", SCRIPT}},
    {"TestStrictUneven*", {2, "2D", ALL}},
    {"TestStrict*Snapshot*", {2, "2D", SCRIPT}},
    {"TestStrictCrashAtEachSave", {2, "2D", SCRIPT}},
    {"TestStrictRefusedVote", {2, "2A", SCRIPT}},
    {"TestStrictOldHeartbeat", {2, "2A", SCRIPT}},
    {"TestStrictStaleVoteReply", {2, "2A", SCRIPT}},
    {"TestStrictVoterCountsOnce", {2, "2A", SCRIPT}},
    {"TestStrictFigure8Small", {2, "2B", SCRIPT}},
    {"TestStrict*Leader*", {2, "2B", SCRIPT}},
    {"TestStrictLateAppend", {2, "2B", SCRIPT}},
    {"TestStrictStaleAppendReply", {2, "2B", SCRIPT}},
    {"TestStrictCommitBehindRequest", {2, "2B", SCRIPT}},
    {"TestStrict*", {2, "2C", SCRIPT}},
    {"TestContractSubmitBehindSnapshot", {2, "RSM", SCRIPT}},
    {"TestContractClockDrift", {2, "3A", SCRIPT}},
    {"TestContractTimeouts", {2, "2A", SCRIPT}},
    {"TestContractCommands", {2, "2C", SCRIPT}},
    {"TestContractRestart", {2, "2C", SCRIPT}},
    {"TestContractIdleCatchUp", {2, "2D", SCRIPT}},
    {"TestContractLongLog", {2, "2D", 1}},
    {"TestContract*", {2, "2B", SCRIPT}},
    {"TestOrderlyEnd", {2, "2B", SCRIPT}},
};

enum { CHECK_POINTS = 10 }; /* each: the search; races and memory */

struct worth worth_of(const struct lab_test *test, bool classic)
{
    for (size_t i = 0; !classic && i < sizeof(table) / sizeof(table[0]); i++) {
        if (fnmatch(table[i].names, test->name, 0) == 0) {
            return table[i].worth;
        }
    }
    return (struct worth){test->points, NULL, ALL};
}

static bool holds(const struct tally *result)
{
    return result->passed + result->not_applicable == result->seeds;
}

bool part_holds(const struct results *results, const char *part)
{
    for (size_t i = 0; i < results->test_count; i++) {
        const struct tally *result = &results->tests[i];
        if (strcmp(result->test->part, part) == 0 && !holds(result)) {
            return false;
        }
    }
    return true;
}

bool result_is_not_applicable(const struct tally *result)
{
    return result->not_applicable == result->seeds;
}

/* A Raft that does nothing breaks no rule of safety, and can be steered by no
 * script. So it has to pass the part of the labs first. */
struct score score_of(const struct results *results, const struct tally *result)
{
    struct worth worth = worth_of(result->test, results->classic);
    if (!worth.belongs) {
        return (struct score){
            result->passed == result->seeds ? worth.points : 0, worth.points};
    }
    if (!holds(result) || !part_holds(results, worth.belongs)) {
        return (struct score){0, worth.points};
    }
    int points = result_is_not_applicable(result) ? 0 : worth.points;
    return (struct score){points, points};
}

struct score score_of_check(const struct results *results,
                            const struct check *check)
{
    int points = results->classic ? 0 : CHECK_POINTS;
    bool earned = check->passed && part_holds(results, check->belongs);
    return (struct score){earned ? points : 0, points};
}

static void add(struct score *sum, struct score score)
{
    sum->earned += score.earned;
    sum->possible += score.possible;
}

struct score score_of_part(const struct results *results, const char *part)
{
    struct score sum = {0, 0};
    for (size_t i = 0; i < results->test_count; i++) {
        if (!part || strcmp(results->tests[i].test->part, part) == 0) {
            add(&sum, score_of(results, &results->tests[i]));
        }
    }
    for (size_t i = 0; !part && i < results->check_count; i++) {
        add(&sum, score_of_check(results, &results->checks[i]));
    }
    return sum;
}
