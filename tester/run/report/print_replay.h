/* print_replay.h - the command that repeats a run.
 * Layer: tester/run/report. */
#ifndef TESTER_RUN_REPORT_PRINT_REPLAY_H
#define TESTER_RUN_REPORT_PRINT_REPLAY_H

#include <stdio.h>

#include "tester/cluster/harness/test.h"
#include "tester/run/setup/options.h"

/* Print a word, quoted as a shell needs it. */
void print_word(const char *word, FILE *to);

/* Print "raftlab COMMAND NAME --seed N ...", to be pasted into a shell. Without
 * a seed, the file of that name has it, and the policy. */
void print_command(const struct options *options, const char *command,
                   const char *name, const uint64_t *seed, FILE *to);

/* The line of a failure that leads to its rule, which may be a course's. */
void print_explain(const struct options *options, const char *code);

/* A replay as a line of a failure, with the log. */
void print_replay(const struct options *options, const struct lab_test *test,
                  uint64_t seed);

#endif
