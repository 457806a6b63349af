/* cmd_search.c - raftlab search: looks for a schedule that breaks a rule.
 * Layer: tester/cli. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cli/cmd.h"
#include "tester/cluster/scenario/scenario_test.h"
#include "tester/debug/search/searching.h"
#include "tester/debug/shrink/shrunk_files.h"
#include "tester/debug/view/picture.h"
#include "tester/run/report/print_replay.h"
#include "tester/run/setup/last_failure.h"
#include "tester/run/setup/policy.h"
#include "tester/util/new_file.h"

#define USUAL_STEM "found"

/* Remember and draw the file that was written, so that both name its lines. */
static void keep(const struct searching *search, const struct outcome *failed,
                 const char *path, const char *again)
{
    char page[PATH_MAX], error[SCENARIO_ERROR_BYTES];
    struct scenario scenario;
    if (!scenario_read(path, &scenario, error)) {
        complain("%s", error);
        return;
    }
    struct runner_job job = {.test = scenario_test(path, path, &scenario),
                             .run = search->run};
    job.run.seed = failed->seed;

    struct options repeating = options_to_repeat(search->options, failed);
    last_failure_save(&repeating, job.test, failed->seed, "",
                      failed->failure->broken->code);

    /* With fewer seeds, each run takes long. */
    if (search->finding.seeds < CONFIRM_SEEDS) {
        return;
    }
    picture_path(path, ".json", page);
    if (picture_take(job, search->impl_path, again, search->options, page)) {
        printf("picture: %s\n", page);
    } else {
        complain("cannot write %s: %s", page, strerror(errno));
    }
}

static int report(struct searching *search, struct new_file *file,
                  const char *path, int status)
{
    const struct options *options = search->options;
    const struct outcome *failed =
        status == STATUS_FAILED ? searching_diagnose(search) : NULL;
    searching_print(search);
    code_ran_print(options, &search->code);
    if (!failed || search->finding.failed == 0) {
        return code_ran_left_out(&search->code) ? STATUS_NOT_APPLICABLE
                                                : status;
    }
    bool is_regular = file->temporary != NULL;
    char *text = searching_scenario(search);
    fputs(text, file->stream);
    free(text);
    if (new_file_keep(file) != LAB_OK) {
        complain("cannot write %s: %s", path, strerror(errno));
        return STATUS_USAGE;
    }
    char again[3 * PATH_MAX] = "";
    FILE *to = fmemopen(again, sizeof(again) - 1, "w");
    LAB_ASSERT(to);
    print_command(options, "run", path, NULL, to);
    fclose(to);
    if (is_regular) {
        keep(search, failed, path, again);
    }
    printf("again: %s\n", again);
    return STATUS_FAILED;
}

static bool claim_files(const char *path)
{
    char page[PATH_MAX];
    picture_path(path, ".json", page);
    return outputs_claim(path, &scenario_kind, "-o") &&
           outputs_claim(page, &page_kind, "-o");
}

/* The file is opened first: nobody wants to hear after an hour that it cannot
 * be written. */
static int cmd_search(const struct options *options)
{
    static struct searching search;
    const char *path =
        options->output_path ? options->output_path : USUAL_STEM ".json";
    struct look look = look_now(options);
    struct implementation impl;
    struct new_file file;
    if (options->settings.policy > SIM_STALL) {
        complain("--policy %s: search takes random, fifo or pct",
                 policy_text(options->settings.policy));
        return STATUS_USAGE;
    }
    if (!claim_files(path) || !implementation_open(options, &impl)) {
        return STATUS_USAGE;
    }
    int status = STATUS_USAGE;
    if (new_file_open(&file, path) != LAB_OK) {
        complain("cannot write %s: %s", path, strerror(errno));
    } else {
        status = searching_run(&search, options, &look, &impl);
        if (status == STATUS_PASSED || status == STATUS_FAILED ||
            status == STATUS_NOT_APPLICABLE) {
            struct shrunk_backup backup = {.stem = NULL};
            bool is_safe = options->output_path || search.finding.failed == 0 ||
                           shrunk_backup_begin(&backup, USUAL_STEM);
            status =
                is_safe ? report(&search, &file, path, status) : STATUS_USAGE;
            shrunk_backup_end(&backup);
        }
        new_file_drop(&file);
    }
    implementation_close(&impl);
    return status;
}

static const struct option_row option_rows[] = OPT_LIST(
    OPT_ALSO(impl_option), OPT_ALSO(own_tests_option),
    OPT_OUTPUT("FILE.json", scenario_kind,
               "the scenario to write (default found.json, and an earlier one "
               "is kept as found-1.json); its picture is FILE.html"),
    OPT_NUMBER("--depth", "N", search.depth, 1, OPTIONS_DEPTH_MAX,
               "the maximum number of steps (default 7)",
               OPT_GIVEN(search.depth_given)),
    OPT_NUMBER("--servers", "N", search.servers, 1, 5,
               "the size of the cluster, 1 to 5 (default 3)",
               OPT_GIVEN(search.servers_given)),
    OPT_NUMBER("--commands", "N", search.commands, 0, 26,
               "the maximum number of commands (default 2)"),
    OPT_NUMBER("--faults", "N", search.faults, 0, OPTIONS_DEPTH_MAX,
               "the maximum number of crashes and restarts (default 1)"),
    OPT_FLAG("--messages", search.messages,
             "also hold messages and release them later"),
    OPT_FLAG("--members", search.members,
             "try elections and membership changes, by default with 4 servers "
             "and 5 steps"),
    OPT_TEXT("--only", "KINDS", search.only,
             "a list of elect, stand, lead, submit, release, crash, crash_at, "
             "restart, snapshot, append, get, change, transfer and read_index "
             "(default elect,submit,restart; "
             "for a service elect,lead,append,get)"),
    OPT_NUMBER("--states", "N", search.states, 1, OPTIONS_STATES_MAX,
               "stop after judging N steps (default 100000)",
               OPT_GIVEN(search.states_given)),
    OPT_SECONDS(
        "--seconds", search.seconds,
        "stop after S real seconds; the result then depends on the machine"),
    OPT_SEED("the seed of the cluster (default 1)"),
    OPT_CUSTOM("--policy", "POLICY", store_policy,
               "random (the default), fifo or pct"),
    OPT_FLAG("--no-diagnosis", no_diagnosis,
             "do not repeat the finding to diagnose it (docs/diagnosis.md)"),
    OPT_ALSO(state_option), OPT_ALSO(jobs_option), OPT_ALSO(color_option));

const struct command command_search = {
    .summary = "look for a short schedule that breaks a rule",
    .usage = "search [OPTIONS]",
    .about = "Plays the schedules of a few steps, the shortest first and with "
             "one numbering of the servers, until one breaks a rule. It "
             "confirms the finding with 20 seeds, "
             "shortens it and writes it as a scenario for 'raftlab run'. For a "
             "key/value service, the steps include clerk calls. docs/faults.md "
             "says what a search can miss.",
    .options = option_rows,
    .defaults = {.interactive = true,
                 .search = {.servers = 3,
                            .depth = 7,
                            .commands = 2,
                            .faults = 1,
                            .states = 100000}},
    .subject = SUBJECT_RAFT,
    .output = OUTPUT_WRAPPED,
    .run = cmd_search,
};
