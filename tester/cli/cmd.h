/* cmd.h - the commands of raftlab.
 * Layer: tester/cli. Command X is cmd_X() in cmd_X.c, which main.c calls; it
 * returns the exit status. Those that grade are in tester/grade. */
#ifndef TESTER_CLI_CMD_H
#define TESTER_CLI_CMD_H

#include "tester/cli/options.h"

enum {
    STATUS_PASSED = 0,
    STATUS_FAILED = 1,
    STATUS_USAGE = 2,          /* wrong usage or set-up; one line was printed */
    STATUS_NOT_APPLICABLE = 3, /* run: no seed could play the scenario */
    STATUS_INCOMPLETE = 3,     /* sweep, merge: shards are missing */
    STATUS_INTERRUPTED = 130,
};

int cmd_list(const struct options *options);
int cmd_test(const struct options *options);
int cmd_run(const struct options *options);
int cmd_replay(const struct options *options);
int cmd_grade(const struct options *options);
int cmd_batch(const struct options *options);
int cmd_rubric(const struct options *options);
int cmd_appeal(const struct options *options);
int cmd_selftest(const struct options *options);
int cmd_view(const struct options *options);
int cmd_new(const struct options *options);
int cmd_explain(const struct options *options);
int cmd_flags(const struct options *options);
int cmd_build(const struct options *options);
int cmd_doctor(const struct options *options);
int cmd_debug(const struct options *options);
int cmd_search(const struct options *options);
int cmd_sweep(const struct options *options);
int cmd_merge(const struct options *options);
int cmd_shrink(const struct options *options);
int cmd_why(const struct options *options);
int cmd_similar(const struct options *options);
int cmd_lincheck(const struct options *options);
int cmd_bench(const struct options *options);
int cmd_datadriven(const struct options *options);
int cmd_mutants(const struct options *options);
int cmd_help(const struct options *options);

/* Not for people: a worker of the grader (tester/grade/worker.h). */
#define CMD_TASK_NAME "grade-task"
int cmd_task(int argc, char **argv);

#endif
