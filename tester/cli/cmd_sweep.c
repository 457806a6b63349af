/* cmd_sweep.c - raftlab sweep: plug-ins x tests x seeds x policies, in shards.
 * Layer: tester/cli. docs/hunt.md is the manual.
 *
 * The result files are the only state, and no engine is asked whether a shard
 * has succeeded. Each round hands the driver the shards that have no file, so
 * retrying, resuming and beginning are the same thing. */
#include "tester/cli/cmd.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "tester/run/report/progress.h"
#include "tester/run/setup/interrupt.h"
#include "tester/suite/sweep/driver.h"
#include "tester/suite/sweep/sweep_folder.h"
#include "tester/suite/sweep/sweep_report.h"
#include "tester/suite/sweep/sweep_shard.h"
#include "tester/util/program_path.h"

enum { SHARD_TIMEOUT_S = 3600, FRUITLESS_ROUNDS = 2 };

struct sweep {
    const struct options *options;
    const char *folder;
    struct plan plan;
    struct merge merge;
    struct driver driver;
    struct progress progress; /* of the runs that were missing at the start */
    const volatile sig_atomic_t *interrupted;
    bool refused;                  /* a result is foreign: there is no report */
    char error[SWEEP_ERROR_BYTES]; /* why it cannot go on; "": it can */
};

/* With a few blocks left, all shards would run and then fail to write. */
static bool disk_is_full(const char *folder)
{
    enum { RESERVE_BYTES = 1 << 20 };
    struct statvfs disk;
    return statvfs(folder, &disk) == 0 && disk.f_blocks > 0 &&
           disk.f_bavail * disk.f_frsize < RESERVE_BYTES;
}

static void collect(struct sweep *sweep)
{
    if (!merge_folder(&sweep->merge, sweep->folder, sweep->error)) {
        sweep->refused = true;
    } else if (sweep->merge.missing > 0 && disk_is_full(sweep->folder)) {
        sweep_fail(sweep->error, "the disk of %s is full; make room and resume",
                   sweep->folder);
    }
}

static bool must_stop(const struct sweep *sweep)
{
    int seconds = sweep->options->search.seconds;
    return *sweep->interrupted || sweep->error[0] != '\0' ||
           (sweep->options->fail_fast && sweep->merge.total.failed > 0) ||
           (seconds > 0 && progress_elapsed_s(&sweep->progress) >= seconds);
}

static void run_round(struct sweep *sweep)
{
    struct progress *progress = &sweep->progress;
    if (!driver_start(&sweep->driver, &sweep->merge)) {
        sweep_fail(sweep->error, "cannot start the driver: %s",
                   strerror(errno));
        return;
    }
    while (!must_stop(sweep) && !driver_wait(&sweep->driver)) {
        collect(sweep);
        uint64_t done = progress->total - merge_missing_runs(&sweep->merge);
        progress_show(progress, done, sweep->merge.total.failed);
        progress_log(progress, done, sweep->merge.total.failed);
    }
    progress_clear(progress);
    driver_stop(&sweep->driver);
    if (sweep->driver.failed) {
        sweep_fail(sweep->error, "the driver %s has failed",
                   sweep->driver.script);
    }
    collect(sweep);
}

static void run_rounds(struct sweep *sweep)
{
    struct look look = look_now(sweep->options);
    const struct merge *merge = &sweep->merge;
    int rounds = 0, fruitless = 0;
    collect(sweep);
    progress_init(&sweep->progress, &look, merge_missing_runs(merge));
    while (merge->missing > 0 && fruitless < FRUITLESS_ROUNDS &&
           !must_stop(sweep)) {
        size_t before = merge->missing;
        if (rounds++ > 0 || before < sweep->plan.shard_count) {
            printf("%s %zu of %zu shards\n",
                   rounds > 1 ? "retrying" : "resuming with", before,
                   sweep->plan.shard_count);
        }
        run_round(sweep);
        fruitless = merge->missing == before ? fruitless + 1 : 0;
    }
}

static int run_sweep(struct sweep *sweep)
{
    int status = STATUS_USAGE;
    merge_init(&sweep->merge, &sweep->plan);
    run_rounds(sweep);
    if (sweep->error[0] != '\0') {
        complain("%s", sweep->error);
    }
    if (!sweep->refused) {
        status = sweep_report(sweep->options, sweep->folder, &sweep->merge);
    }
    merge_release(&sweep->merge);
    return sweep->error[0] != '\0' ? STATUS_USAGE : status;
}

/* ---- The command line ---------------------------------------------------*/

static bool find_driver(const struct options *options, char script[PATH_MAX])
{
    char path[PATH_MAX];
    const char *hosts = options->sweep.hosts, *name = options->sweep.driver;
    name = name ? name : hosts ? "parallel" : "local";
    bool own = strchr(name, '/') != NULL;
    char *root = program_root();
    snprintf(path, sizeof(path), "%s/tester/suite/sweep/drivers/%s.sh", root,
             name);
    free(root);
    if (!realpath(own ? name : path, script) || access(script, X_OK) != 0) {
        complain("--driver '%s': must be local, parallel, slurm or the path of "
                 "a script (%s: %s)",
                 name, own ? name : path, strerror(errno));
        return false;
    }
    if (!own && (strcmp(name, "parallel") == 0) != (hosts != NULL)) {
        complain("--driver %s %s --hosts", name, hosts ? "takes no" : "needs");
        return false;
    }
    return true;
}

static bool check_usage(const struct options *options)
{
    bool plans = options->seed_given || options->seeds != 1 ||
                 options->policy_given || options->settings.time_limit_s != 0 ||
                 options->settings.race || options->judge ||
                 options->sweep.shard_seeds != 0;
    if (!options->output_path) {
        complain("sweep needs a folder for its results: -o FOLDER");
    } else if (options->sweep.one_shard && (plans || options->name_count > 0)) {
        complain("--shard takes only -o: the plan there says what to run");
    } else if (plans && options->name_count == 0) {
        complain("name the tests to begin a sweep; to resume one, leave out "
                 "the options that its plan fixes (see --help)");
    } else {
        return true;
    }
    return false;
}

static void print_plan(const struct plan *plan)
{
    printf("sweep %.8s: %" PRIu64 " run%s in %zu shard%s\n", plan->hash.text,
           plan_runs(plan), plan_runs(plan) == 1 ? "" : "s", plan->shard_count,
           plan->shard_count == 1 ? "" : "s");
}

static int cmd_sweep(const struct options *options)
{
    char script[PATH_MAX];
    int timeout_s = options->sweep.timeout_s;
    struct sweep sweep = {
        .options = options,
        .folder = options->output_path,
        .driver = {.script = script,
                   .folder = options->output_path,
                   .hosts = options->sweep.hosts,
                   .jobs = options->sweep.jobs,
                   .timeout_s = timeout_s > 0 ? timeout_s : SHARD_TIMEOUT_S},
        .interrupted = interrupt_watch(),
    };
    int status = STATUS_USAGE;
    if (!check_usage(options)) {
        return status;
    }
    if (options->sweep.one_shard) {
        return sweep_shard_main(options);
    }
    if (find_driver(options, script) &&
        sweep_folder_open(options, &sweep.plan)) {
        /* Only now do the files exist that a new folder gets. */
        if (sweep_report_claim(options, sweep.folder)) {
            print_plan(&sweep.plan);
            status =
                options->sweep.plan_only ? STATUS_PASSED : run_sweep(&sweep);
        }
        plan_release(&sweep.plan);
    }
    return *sweep.interrupted ? STATUS_INTERRUPTED : status;
}

static bool store_policies(const struct option_row *row, const char *text,
                           struct options *options)
{
    do {
        char word[64];
        size_t length = strcspn(text, ",");
        snprintf(word, sizeof(word), "%.*s", (int)length, text);
        if (!store_policy(row, word, options)) {
            return false;
        }
        unsigned bit = options->mixed ? SIM_POLICIES : options->settings.policy;
        options->sweep.policies |= 1u << bit;
        text += length;
    } while (*text++ == ',');
    return true;
}

static const struct option_row option_rows[] = OPT_LIST(
    OPT_TEXT("--lab", "LAB", grade.lab, "use the tests of this lab"),
    OPT_OUTPUT_FOLDER("FOLDER",
                      "the folder for the results, and for copies of the "
                      "program and the plug-ins"),
    OPT_SEED("the first seed (default 1)"),
    OPT_NUMBER("--seeds", "K", seeds, 1, PLAN_SEEDS_MAX,
               "the number of seeds (default 1)"),
    OPT_CUSTOM("--policy", "A,B,...", store_policies,
               "a list of scheduling policies (default mixed)"),
    OPT_FLAG("--race", settings.race, "detect data races"),
    OPT_FLAG("--judge", judge, "confirm each pass, as a grade does"),
    OPT_SECONDS("--time-limit", settings.time_limit_s,
                "limit each run to S virtual seconds"),
    OPT_NUMBER("--shard-seeds", "N", sweep.shard_seeds, 1, PLAN_SHARD_SEEDS_MAX,
               "seeds per shard (default: about 1000 runs)"),
    OPT_TEXT("--driver", "NAME", sweep.driver,
             "local (the default), parallel, slurm or a script"),
    OPT_TEXT("--hosts", "A,B,...", sweep.hosts,
             "run on these hosts, with GNU parallel and ssh"),
    OPT_NUMBER("-j", "N", sweep.jobs, 1, OPTIONS_PARALLEL_MAX,
               "shards at a time on each machine, or in total on Slurm "
               "(default: one per processor)"),
    OPT_NUMBER("--shard", "N", sweep.shard, 0, PLAN_SHARDS_MAX - 1,
               "run only this shard; the first is 0",
               OPT_GIVEN(sweep.one_shard)),
    OPT_SECONDS("--shard-timeout", sweep.timeout_s,
                "kill a shard after S real seconds (default 3600)"),
    OPT_SECONDS("--seconds", search.seconds,
                "stop the sweep after S real seconds"),
    OPT_FLAG("--fail-fast", fail_fast,
             "stop after the first shard with a failure"),
    OPT_FLAG("--plan-only", sweep.plan_only,
             "create the folder, but run nothing"),
    OPT_WRITES_FILE("--json", "PATH", json_path, report_kind,
                    "write the report there"),
    OPT_FLAG("--verbose", verbose, "list all causes of failures"));

const struct command command_sweep = {
    .summary = "run many plug-ins and seeds, here or on a cluster",
    .usage = "sweep TESTS... [PLUG-IN.so...] -o FOLDER [OPTIONS]\n"
             "sweep -o FOLDER [OPTIONS]",
    .about =
        "Runs each test with each plug-in (by default the reference), seed and "
        "policy, divided into shards (docs/hunt.md). The second form resumes "
        "a sweep; the options from --seed to --shard-seeds are then fixed. The "
        "exit status is 3 if no run applied, or if none failed but shards are "
        "missing.\n\n"
        "Example:\n"
        "  raftlab sweep 2 class/*.so --seeds 1000 -o night",
    .options = option_rows,
    .subject = SUBJECT_NAMES,
    .run = cmd_sweep,
};
