/* cmd_run.c - raftlab run: plays a scenario.
 * Layer: tester/cli. It says what the steps do; the rest is `raftlab test`. */
#include "tester/cli/cmd.h"

#include <inttypes.h>
#include <stdio.h>

#include "tester/labs/registry.h"
#include "tester/run/setup/selection.h"

static void print_scenario(const struct lab_test *test)
{
    const struct scenario *scenario = test->scenario;
    puts(test->title);
    for (size_t i = 0; i < scenario->count; i++) {
        step_print(&scenario->steps[i], i + 1, stdout);
    }
    fflush(stdout);
}

static int cmd_run(const struct options *given)
{
    struct options options = *given;
    if (options.name_count != 1) {
        complain("run takes one scenario, as in: raftlab run figure8.json");
        return STATUS_USAGE;
    }
    if (!selection_read(options.names[0])) {
        return STATUS_USAGE;
    }
    const struct lab_test *test = lab_test_find(options.names[0]);
    if (!test->scenario) {
        complain("%s is no scenario: its steps are C; use 'raftlab test %s'",
                 test->name, test->name);
        return STATUS_USAGE;
    }
    if (!options.seed_given && test->scenario->seed > 0) {
        options.seed = test->scenario->seed;
    }
    if (!options.policy_given) {
        options.policy = (enum sim_policy)test->scenario->policy;
    }
    uint64_t needed = (uint64_t)test->scenario->seeds;
    if (!options.seeds_given && !given->seed_given && needed > 0) {
        options.seeds = needed;
    }
    print_scenario(test);
    int status = cmd_test(&options);
    if (status == STATUS_PASSED && options.seeds < needed) {
        printf("this pass proves little, because the scenario needs %" PRIu64
               " seeds to fail reliably\n",
               needed);
    }
    return status;
}

static void print_steps(void)
{
    puts("\nSteps, with their keys (those in brackets are optional):");
    steps_print(stdout);
}

const struct command command_run = {
    .summary = "play a scenario",
    .usage = "run FILE.json [OPTIONS]",
    .about = "Describes the steps of a scenario (docs/scenarios.md), plays "
             "them and judges the run. You can also name a directed test that "
             "is a scenario, such as TestStrictFigure8. A seed, a number of "
             "seeds or a policy in "
             "the file replaces the default.\n\n"
             "A run is 'not applicable' if a step cannot be played, for "
             "example because a server loses its election. That is not a "
             "failure; the exit status is 3 if it happens with every seed.",
    .print_more = print_steps,
    .options = suite_options,
    .defaults = {.must_apply = true},
    .subject = SUBJECT_NAMES,
    .output = OUTPUT_WRAPPED,
    .run = cmd_run,
};
