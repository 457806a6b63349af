/* told_faults.c - turns the fault options of a command into a scenario's file.
 * Layer: tester/cli. See cmd.h. */
#include "tester/cli/cmd.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tester/cluster/scenario/steered/premise.h"
#include "tester/run/report/print_replay.h"
#include "tester/run/setup/implementation.h"
#include "tester/run/setup/interrupt.h"
#include "tester/run/setup/kept_scenario.h"
#include "tester/run/setup/policy.h"
#include "tester/suite/timeline_rows.h"
#include "tester/util/text.h"

const char *fault_option_given(void)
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
static bool save(struct options *options, struct scenario *scenario,
                 const char *path)
{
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
static int play_in_lab(const struct options *given, enum fault_lab lab,
                       const char *path, int (*play)(const struct options *))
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
        (path ? save(&options, &scenario, path)
              : scenario_keep(&scenario, kept));
    scenario_release(&scenario);
    if (!is_written) {
        return STATUS_USAGE;
    }

    const char *name = path ? path : kept;
    options.names = &name;
    options.name_count = 1;
    options.seed_given = options.policy_given = true;
    return play(&options);
}

int faults_play(const struct options *given, const char *path,
                int (*play)(const struct options *))
{
    enum fault_lab lab = FOR_RAFT;
    if (given->grade.lab && !find_named_lab(given->grade.lab, &lab)) {
        return STATUS_USAGE;
    }
    if (given->grade.lab || !given->impl) {
        return play_in_lab(given, lab, path, play);
    }

    struct options options = *given;
    struct implementation impl;
    const volatile sig_atomic_t *stop = interrupt_watch();
    if (!implementation_open(&options, &impl)) {
        return *stop ? STATUS_INTERRUPTED : STATUS_USAGE;
    }

    options.opened = &impl;
    int status = infer_lab(options.impl, impl.roles, &lab)
                     ? play_in_lab(&options, lab, path, play)
                     : STATUS_USAGE;
    implementation_close(&impl);
    return status;
}
