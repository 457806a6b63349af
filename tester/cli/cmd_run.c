/* cmd_run.c - raftlab run: plays a scenario, from a file or from options.
 * Layer: tester/cli. It says what the steps do; the rest is `raftlab test`. */
#include "tester/cli/cmd.h"

#include <inttypes.h>
#include <stdio.h>

#include "tester/labs/registry.h"
#include "tester/run/setup/selection.h"

static int run_file(const struct options *given)
{
    struct options options = *given;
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
        options.settings.policy = (enum sim_policy)test->scenario->policy;
    }
    uint64_t needed = (uint64_t)test->scenario->seeds;
    if (!options.seeds_given && !given->seed_given && needed > 0) {
        options.seeds = needed;
    }

    options.timeline = test->scenario->form == SCENARIO_TIMED &&
                       (scenario_has(test->scenario, DO_LOAD) ||
                        scenario_has(test->scenario, DO_DEMAND)) &&
                       !options.log_topics;
    options.lists_steps = !options.timeline || options.seeds > 1;
    int status = cmd_test(&options);
    if (status == STATUS_PASSED && options.seeds < needed) {
        printf("this pass proves little, because the scenario needs %" PRIu64
               " seeds to fail reliably\n",
               needed);
    }
    return status;
}

static int cmd_run(const struct options *options)
{
    const char *fault = fault_option_given();
    if (options->name_count > 0 && (fault || options->output_path)) {
        complain("%s is for a run without a file; leave out either %s or %s",
                 fault ? fault : "-o", fault ? fault : "-o", options->names[0]);
        return STATUS_USAGE;
    }
    if (fault) {
        return faults_play(options, options->output_path, run_file);
    }
    if (options->name_count != 1) {
        complain("run takes one scenario, as in: raftlab run figure8.json; or "
                 "faults, as in: raftlab run --drop 20%%");
        return STATUS_USAGE;
    }
    return run_file(options);
}

static const struct option_row option_rows[] = OPT_LIST(
    OPT_ALSO(fault_options),
    OPT_OUTPUT("FILE.json", scenario_kind, "save the scenario of these faults"),
    OPT_ALSO(suite_options));

static const char about_files[] =
    "With a file, 'run' plays the steps of that scenario (docs/scenarios.md); "
    "'raftlab help steps' lists them. You can also name a directed test that "
    "is a scenario, such as TestStrictFigure8. A seed, a number of seeds or a "
    "policy in the file replaces the default. A run is 'not applicable' if a "
    "step cannot be played, for example because it names the leader while "
    "nobody leads. The exit status is 3 if that happens with every seed.";

const struct command command_run = {
    .summary = "play a scenario, or drops, delays, partitions and crashes",
    .usage = "run --partition WHO@WHEN --drop RATE ... [OPTIONS]\n"
             "run FILE.json [OPTIONS]",
    .about = about_faults,
    .notes = {about_files},
    .options = option_rows,
    .defaults = {.must_apply = true},
    .subject = SUBJECT_NAMES,
    .output = OUTPUT_WRAPPED,
    .run = cmd_run,
};
