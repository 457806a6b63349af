/* cmd_run.c - raftlab run: plays a scenario, from a file or from options.
 * Layer: tester/cli. It says what the steps do; the rest is `raftlab test`. */
#include "tester/cli/cmd.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tester/cluster/scenario/steered/premise.h"
#include "tester/labs/registry.h"
#include "tester/run/report/print_replay.h"
#include "tester/run/setup/implementation.h"
#include "tester/run/setup/interrupt.h"
#include "tester/run/setup/kept_scenario.h"
#include "tester/run/setup/policy.h"
#include "tester/run/setup/selection.h"
#include "tester/suite/timeline_rows.h"
#include "tester/util/text.h"

/* ---- Playing a file ------------------------------------------------------*/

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

/* ---- Faults without a file -----------------------------------------------*/

/* The first of them on the command line; NULL: there is none. */
static const char *fault_option_given(void)
{
    for (const struct given_option *at = command_given(); at->row; at++) {
        if (is_fault_word(at->row->name)) {
            return at->row->name;
        }
    }
    return NULL;
}

static const char only_some_labs[] =
    "options can describe faults only for raft, fullraft, kvraft and kvraft1; "
    "for another lab, write a scenario with \"like\" "
    "(docs/scenario-reference.md)";

/* False: one line was printed. */
static bool find_named_lab(const char *name, enum fault_lab *lab)
{
    static const char *const names[FAULT_LABS] = {[FOR_RAFT] = "raft",
                                                  [FOR_FULLRAFT] = "fullraft",
                                                  [FOR_KVRAFT] = "kvraft",
                                                  [FOR_KVRAFT1] = "kvraft1"};
    for (*lab = 0; *lab < FAULT_LABS; ++*lab) {
        if (strcmp(name, names[*lab]) == 0) {
            return true;
        }
    }
    complain("--lab '%s': %s", name, only_some_labs);
    return false;
}

/* A service comes before the Raft below it. False: one line was printed. */
static bool infer_lab(const char *path, unsigned roles, enum fault_lab *lab)
{
    if (!(roles & (ROLE_KV | ROLE_KVRAFT1 | ROLE_RAFT))) {
        complain("--impl '%s' is %s, but %s", path,
                 role_info(roles & -roles)->what, only_some_labs);
        return false;
    }

    *lab = roles & ROLE_KV        ? FOR_KVRAFT
           : roles & ROLE_KVRAFT1 ? FOR_KVRAFT1
                                  : FOR_RAFT;
    return true;
}

/* A lower limit could fail a correct solution. False: one line was printed. */
static bool check_time_limit(int limit_s, const struct scenario *scenario)
{
    sim_ns end = (sim_ns)scenario->steps[scenario->count - 1].at_ns;
    int needed_s = (int)(end / SIM_SECOND) + PREMISE_S + DEMAND_S;
    if (limit_s > 0 && limit_s < needed_s) {
        complain("--time-limit '%d': these faults and the recovery may need %d "
                 "s; raise it, or leave it out",
                 limit_s, needed_s);
        return false;
    }
    return true;
}

/* The file has the seed and the policy, and the command adds what it lacks. */
static bool save(struct options *options, struct scenario *scenario)
{
    const char *path = options->output_path;
    if (!text_ends_with(path, ".json")) {
        complain("-o '%s': the name must end in .json", path);
        return false;
    }

    scenario->seed = options->seed;
    scenario->policy = (int)policy_of_run(options, options->seed);
    if (!scenario_save(scenario, path)) {
        return false;
    }

    char *line = NULL;
    FILE *to = text_stream(&line, NULL);
    fputs("saved: ", to);
    print_command(options, "run", path, &options->seed, to);
    fputc('\n', to);
    fclose(to);

    fputs(line, stdout);
    options->rows_above = timeline_height(line);
    free(line);
    return true;
}

/* Even without -o the scenario becomes a file, because the commands that repeat
 * a failure need a name for it. */
static int run_in_lab(const struct options *given, enum fault_lab lab)
{
    struct options options = *given;
    struct scenario scenario;
    char error[SCENARIO_ERROR_BYTES];

    if (!scenario_from_options(&options.faults, lab, &scenario, error)) {
        complain("%s", error);
        return STATUS_USAGE;
    }

    char kept[KEPT_NAME_BYTES];
    bool is_written =
        check_time_limit(options.settings.time_limit_s, &scenario) &&
        (options.output_path ? save(&options, &scenario)
                             : scenario_keep(&scenario, kept));
    scenario_release(&scenario);
    if (!is_written) {
        return STATUS_USAGE;
    }

    const char *name = options.output_path ? options.output_path : kept;
    options.names = &name;
    options.name_count = 1;
    options.seed_given = options.policy_given = true;
    return run_file(&options);
}

static int run_faults(const struct options *given)
{
    enum fault_lab lab = FOR_RAFT;
    if (given->grade.lab && !find_named_lab(given->grade.lab, &lab)) {
        return STATUS_USAGE;
    }
    if (given->grade.lab || !given->impl) {
        return run_in_lab(given, lab);
    }

    struct options options = *given;
    struct implementation impl;
    const volatile sig_atomic_t *stop = interrupt_watch();
    if (!implementation_open(&options, &impl)) {
        return *stop ? STATUS_INTERRUPTED : STATUS_USAGE;
    }

    options.opened = &impl;
    int status = infer_lab(options.impl, impl.roles, &lab)
                     ? run_in_lab(&options, lab)
                     : STATUS_USAGE;
    implementation_close(&impl);
    return status;
}

/* ---- The command ---------------------------------------------------------*/

static int cmd_run(const struct options *options)
{
    const char *fault = fault_option_given();
    if (options->name_count > 0 && (fault || options->output_path)) {
        complain("%s is for a run without a file; leave out either %s or %s",
                 fault ? fault : "-o", fault ? fault : "-o", options->names[0]);
        return STATUS_USAGE;
    }
    if (fault) {
        return run_faults(options);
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
