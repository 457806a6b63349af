/* cmd_replay.c - raftlab replay: repeats one run and prints its log live.
 * Layer: tester/cli. Then it prints the failure, and the line of the run with
 * its hash: equal hashes prove that it was the same execution. */
#include "tester/cli/cmd.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "tester/cluster/scenario/format/scenario.h"
#include "tester/debug/diagnose/callers.h"
#include "tester/debug/diagnose/diagnosis.h"
#include "tester/debug/shrink/failing_run.h"
#include "tester/debug/variables/variables.h"
#include "tester/run/process/runner.h"
#include "tester/run/report/logview.h"
#include "tester/run/report/print_failure.h"
#include "tester/run/report/print_replay.h"
#include "tester/run/report/print_table.h"
#include "tester/run/report/progress.h"
#include "tester/run/setup/implementation.h"
#include "tester/run/setup/interrupt.h"
#include "tester/run/setup/last_failure.h"
#include "tester/run/setup/policy.h"
#include "tester/run/setup/recording.h"
#include "tester/run/setup/selection.h"
#include "tester/run/setup/taped.h"
#include "tester/suite/fingerprint.h"
#include "tester/suite/fresh.h"
#include "tester/util/text.h"

struct replay {
    const struct options *options;
    struct look look;
    struct results results;
    const char *impl;          /* absolute path of the plug-in */
    const struct taped *taped; /* NULL: a test */
    bool has_diverged;         /* from that tape */
    struct fingerprint first;  /* --verify: of the fresh process */
    struct recording recording;
    struct recordable solution;
    struct progress progress;
};

static void run_test(const struct runner_job *job, struct verdict *verdict,
                     void *context)
{
    const struct replay *replay = context;
    logview_select(replay->options->log_topics, job->test->servers);
    recording_run(job, verdict, NULL);
}

/* For --verify: the same run in a freshly executed process. */
static void run_fresh(const struct runner_job *job, struct verdict *verdict,
                      void *context)
{
    const struct replay *replay = context;
    (void)verdict;
    fresh_execute(job, replay->impl);
}

/* The tape's actions were chosen and timed for another run. */
static void print_divergence(const struct replay *replay,
                             enum verdict_kind kind)
{
    const char *tape = replay->taped->test.tape;
    struct scenario scenario;
    char error[SCENARIO_ERROR_BYTES];
    if (kind == VERDICT_TIMEOUT) {
        puts("the tape's time limit has ended this run, which proves nothing "
             "about your code");
    } else if (verdict_passed(kind)) {
        puts("a pass proves nothing here: the tape's actions may now miss a "
             "bug");
    }
    if (!text_ends_with(tape, ".tape")) {
        return;
    }
    char *path =
        text_of("%.*s.json", (int)(strlen(tape) - strlen(".tape")), tape);
    if (scenario_read(path, &scenario, error)) {
        fputs("try the scenario: ", stdout);
        print_command(replay->options, "run", path, NULL, stdout);
        puts(scenario.seeds > 0 ? "" : " --seeds 20");
        scenario_release(&scenario);
    }
    free(path);
}

static void report(struct replay *replay, const struct runner_job *job,
                   struct verdict *verdict)
{
    struct tally *result = &replay->results.tests[0];
    struct table table = table_for(&replay->look, &replay->results);
    if (replay->options->verify) {
        fingerprint_compare(verdict, &replay->first);
    }
    result->outcomes[0].policy = job->run.settings.policy;
    results_add(&replay->results, result, &result->outcomes[0], verdict);
    replay->has_diverged =
        replay->taped && !taped_is_same(replay->taped, verdict->run.hash);
    if (replay->has_diverged && verdict->kind == VERDICT_TIMEOUT) {
        result->outcomes[0].kind = VERDICT_NOT_JUDGED;
    } else if (result->detailed) {
        callers_add(result->detailed, *job);
        diagnosis_of(*job, (struct diagnosis_options){
                               .outcome = result->detailed,
                               .with_place = replay->recording.events != NULL,
                               .solution = &replay->solution});
        struct options as_run =
            options_to_repeat(replay->options, result->detailed);
        if (!replay->taped) { /* the test at that seed may be another run */
            last_failure_save(&as_run, job->test, job->run.seed, replay->impl,
                              result->detailed->failure->broken->code);
        }
        print_failure(&replay->look, replay->options, job->test,
                      result->detailed, DETAIL_STATE, true);
    }
    recording_end(&replay->recording, job, verdict, tally_findings(result),
                  replay->impl);

    struct code_ran code = results_code(&replay->results);
    code_ran_print(replay->options, &code);
    table_run_heading(&table);
    table_run(&table, &replay->results, result);
    if (replay->taped) {
        taped_compare(replay->taped, verdict->run.hash, replay->impl);
    }
    if (replay->has_diverged) {
        print_divergence(replay, verdict->kind);
    }
}

static void offer_interrupt(void *context)
{
    struct replay *replay = context;
    progress_offer_interrupt(&replay->progress, 0);
}

static void describe_stopped(const struct runner_job *job,
                             const struct verdict *verdict, void *context)
{
    struct replay *replay = context;
    struct tally *result = &replay->results.tests[0];
    if (replay->progress.has_offered) {
        results_add(&replay->results, result, result->outcomes, verdict);
        print_screen(job->test, result->outcomes, 0);
    }
}

/* The tape of a run that was interrupted is not kept. */
static int end_replay(struct replay *replay)
{
    if (*interrupt_watch()) {
        complain("interrupted%s",
                 replay->recording.events ? "; no tape was written" : "");
        return STATUS_INTERRUPTED;
    }
    if (!recording_keep(&replay->recording)) {
        return STATUS_USAGE;
    }
    if (replay->results.failed + replay->results.not_judged > 0) {
        return STATUS_FAILED;
    }

    /* Another run than the one that failed does not show that the bug is gone.
     */
    struct code_ran code = results_code(&replay->results);
    bool has_missed = replay->has_diverged && !replay->taped->has_passed;
    return has_missed || replay->results.passed == 0 || code_ran_left_out(&code)
               ? STATUS_NOT_APPLICABLE
               : STATUS_PASSED;
}

static int run_replay(struct replay *replay, struct implementation *impl)
{
    const struct options *options = replay->options;
    const struct lab_test *test = replay->results.tests[0].test;
    struct runner_job job = {.test = test,
                             .run = run_of(options, impl, test, options->seed)};
    job.run.tape_fd = recording_fd(&replay->recording);
    struct runner_options run = {
        .show_output = true,
        .child = run_test,
        .judge = options->judge,
        .finishes = true,
        .copies = lab_test_copies(job.test),
        .stop = interrupt_watch(),
        .tick = offer_interrupt,
        .stopped = describe_stopped,
    };
    struct runner_options fresh = {
        .child = run_fresh, .finishes = true, .stop = interrupt_watch()};
    progress_init(&replay->progress, &replay->look, 1);
    logview_init(replay->look.columns, replay->look.colour);
    struct verdict *verdict =
        runner_run_one(options->verify ? fresh : run, &job, replay);
    if (verdict && options->verify) {
        replay->first = fingerprint_of(verdict);
        free(verdict);
        job.run.settings.policy = policy_of_run(options, options->seed);
        verdict = runner_run_one(run, &job, replay);
    }
    if (verdict) {
        replay->solution = recordable_of(options, impl);
        report(replay, &job, verdict);
        recordable_close(&replay->solution);
        free(verdict);
    } else if (!*interrupt_watch()) {
        complain_of_runs(errno);
        return STATUS_USAGE;
    }
    return end_replay(replay);
}

static int replay_one(struct options *options,
                      const struct lab_test *test, const struct taped *taped)
{
    struct implementation impl;
    int status = STATUS_USAGE;
    interrupt_watch();
    struct replay replay = {
        .options = options, .look = look_now(options), .taped = taped};
    if (!recording_open(&replay.recording, options, test)) {
        recording_drop(&replay.recording);
        return STATUS_USAGE;
    }
    if (implementation_open(options, &impl)) {
        replay.impl = implementation_path(&impl, test);
        results_init(&replay.results, &test, 1, options->seed, 1);
        replay.results.given = impl.code;
        if (implementation_has(&impl, test)) {
            failing_run_expose(options, &impl, test);
            status = run_replay(&replay, &impl);
        }
        results_release(&replay.results);
        implementation_close(&impl);
    } else if (*interrupt_watch()) {
        status = STATUS_INTERRUPTED;
    }
    recording_drop(&replay.recording);
    return status;
}

static int replay_tape(const struct options *given)
{
    struct taped taped;
    struct options options = *given;
    return taped_allows(given) && taped_open(given->names[0], &options, &taped)
               ? replay_one(&options, &taped.test, &taped)
               : STATUS_USAGE;
}

/* Say which run this is, as a command that can be typed. */
static bool choose_last(struct options *options)
{
    if (!last_failure_load(options)) {
        return false;
    }
    print_command(options, "replay", options->names[0], &options->seed, stdout);
    putchar('\n');
    fflush(stdout);
    return true;
}

/* "replay --tape sent.tape" reads like a request to play that tape. */
static bool records_over_tape(const struct options *options)
{
    struct stat old;
    const char *tape = options->tape_path;
    if (!tape || stat(tape, &old) != 0 || !S_ISREG(old.st_mode) ||
        old.st_size == 0) {
        return false;
    }

    char *quoted = text_for_shell(tape);
    complain("--tape would record the last failure over %s; to play that tape, "
             "type: raftlab replay %s; to replace it, remove it first",
             tape, quoted);
    free(quoted);
    return true;
}

static int cmd_replay(const struct options *given)
{
    struct selection selection;
    struct options last = *given;
    const struct options *options = &last;
    int status = STATUS_USAGE;
    if (options->name_count == 0 && !options->seed_given &&
        (records_over_tape(options) || !choose_last(&last))) {
        return STATUS_USAGE;
    }
    if (options->name_count != 1) {
        complain("replay needs the name of one test, such as: raftlab replay "
                 "TestBackup2B --seed 7");
        return STATUS_USAGE;
    }
    if (taped_is(options->names[0])) {
        return replay_tape(options);
    }
    if (!options->seed_given) {
        complain("replay needs the seed of the run: --seed N");
        return STATUS_USAGE;
    }
    if (!selection_make(options, &selection)) {
        return STATUS_USAGE;
    }
    if (selection.count == 1) {
        status = replay_one(&last, selection.tests[0], NULL);
    } else {
        complain("replay: '%s' selects %zu tests; replay takes one",
                 options->names[0], selection.count);
    }
    free(selection.tests);
    return status;
}

static const struct option_row option_rows[] = OPT_LIST(
    OPT_ALSO(run_options), OPT_ALSO(watch_options), OPT_ALSO(branch_option));

const struct command command_replay = {
    .summary = "repeat one run and show its log",
    .usage = "replay TEST --seed N [OPTIONS]\n"
             "replay FILE.tape [OPTIONS]\n"
             "replay [OPTIONS]",
    .about =
        "Repeats a run, event for event, as long as the code and the options "
        "are the same. Without arguments, it repeats the last failure with "
        "your code as it is now; raftlab remembers that failure in "
        "~/.local/state/raftlab (XDG_STATE_HOME). Given a tape "
        "(docs/reports.md), "
        "it repeats the recorded actions and compares the two runs.\n\n"
        "Each line of the log shows the virtual time, the server and the "
        "topic. On a terminal with at least 100 columns, each server gets its "
        "own column. Besides your own topics from lab_log(), there are:\n\n"
        "  net      messages, their fields and what happens to them\n"
        "  state    changes of role, term, commit index and last index\n"
        "  save     what servers save\n"
        "  apply    what the service takes from Raft\n"
        "  calls    calls of your functions by tests and clients\n"
        "  faults   the test's crashes, restarts and partitions\n\n"
        "Example:\n"
        "  raftlab replay TestFigure8Unreliable2C --seed 8231 --log net,state",
    .options = option_rows,
    .defaults = {.replaying = true},
    .subject = SUBJECT_NAMES,
    .output = OUTPUT_WRAPPED,
    .run = cmd_replay,
};
