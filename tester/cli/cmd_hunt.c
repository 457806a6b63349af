/* cmd_hunt.c - raftlab hunt: looks for bugs in a Raft library or a protocol.
 * Layer: tester/cli. */
#include "tester/cli/cmd.h"

#include "tester/suite/hunt/hunt.h"

static int cmd_hunt(const struct options *options)
{
    const char *fault = fault_option_given();
    if (fault && options->name_count > 0) {
        complain("%s is for a hunt without a file; leave out either %s or %s",
                 fault, fault, options->names[0]);
    } else if (options->seeds_given && options->search.seconds > 0) {
        complain("hunt takes either --seconds or --seeds");
    } else if (options->seed > INT64_MAX) {
        complain("--seed: hunt counts up from it, so it must be below 2^63");
    } else {
        return fault ? faults_play(options, NULL, hunt_main)
                     : hunt_main(options);
    }
    return STATUS_USAGE;
}

static bool store_known(const struct option_row *row, const char *text,
                        struct options *options)
{
    if (options->hunt.known_count == OPTIONS_KNOWN_MAX) {
        complain("%s may be given at most %d times; merge the files in several "
                 "hunts",
                 row->name, OPTIONS_KNOWN_MAX);
        return false;
    }
    options->hunt.known[options->hunt.known_count++] = text;
    return true;
}

static const struct file_kind junit_kind = {
    "a JUnit report", .begins = "<?xml *<testsuite name=\"raftlab hunt\"*"};

static const struct option_row option_rows[] = OPT_LIST(
    OPT_TEXT("--impl", "PATH", impl,
             "the Raft or the solution: a plug-in, or its sources"),
    OPT_ALSO(std_option),
    OPT_SECONDS(
        "--seconds", search.seconds,
        "start no more runs after S real seconds (default 60 for a Raft)"),
    OPT_SEEDS("instead, do a fixed amount of work: K seeds of each random "
              "test, and directed tests and searches in proportion"),
    OPT_SEED("the first seed (default 1)"),
    OPT_CUSTOM("--known", "FILE", store_known,
               "the findings.json of an earlier hunt: report only what is new "
               "or gone. Repeat it to merge files",
               .repeats = true),
    OPT_NUMBER(
        "--shrink-seconds", "S", hunt.shrink_s, 0, OPTIONS_TIME_LIMIT_S_MAX,
        "the time for shrinking all findings (default 30, or 120 in a lab)"),
    OPT_FLAG("--no-by-kind", hunt.no_by_kind,
             "in a lab, play only the rounds that its tests ask for"),
    OPT_WRITES_FILE("--junit", "FILE", hunt.junit, junit_kind,
                    "also write JUnit XML"),
    OPT_OUTPUT_FOLDER("DIR",
                      "a new or empty folder for the results (default hunt-1, "
                      "hunt-2, ...)"),
    OPT_ALSO(state_option), OPT_ALSO(own_tests_option), OPT_ALSO(jobs_option),
    OPT_ALSO(fault_options));

const struct command command_hunt = {
    .summary = "look for bugs in a Raft or a protocol, and explain each",
    .usage = "hunt --impl PATH [OPTIONS]\n"
             "hunt --lab LAB [--course DIR] [--impl PATH] [OPTIONS]\n"
             "hunt STORY.json [--impl PATH] [OPTIONS]\n"
             "hunt --partition WHO@WHEN --drop RATE ... [OPTIONS]",
    .about =
        "Spends its time on the directed tests, the search, the swarm, "
        "episodes and churn (docs/hunt.md). It reports wrong "
        "results, crashes, hangs and long stalls, but not the labs' "
        "budgets or pace. It groups the failures, and then shrinks and "
        "draws one of each group. The report ends with what could not be "
        "tested.\n\n"
        "For a lab on labapi/, such as paxos or your own, it runs that "
        "lab's tests at many seeds instead, and every broken rule is a "
        "finding. By default it then works for about a minute of CPU time, "
        "or stops early with a finding.\n\n"
        "Given a timed scenario, or the fault options that 'raftlab help run' "
        "explains, it plays that story as told, and ten drawn variations for "
        "each seed (docs/scenarios.md). Whatever fails 'run' is a finding. It "
        "works for as long as in a lab.\n\n"
        "The exit status is 1 if there is a new finding, or if no run has "
        "reached one of the lab's goals. Otherwise it is "
        "0, or 3 if no run passed.",
    .options = option_rows,
    .defaults =
        {.mixed = true,
         .hunt = {.shrink_s = -1},
         .search = {.servers = 3, .depth = 7, .commands = 2, .faults = 1}},
    .subject = SUBJECT_RAFT,
    .output = OUTPUT_WRAPPED,
    .run = cmd_hunt,
};
