/* print_replay.h - the command that repeats a run.
 * Layer: tester/run/report. */
#ifndef TESTER_RUN_REPORT_PRINT_REPLAY_H
#define TESTER_RUN_REPORT_PRINT_REPLAY_H

#include <stdio.h>

#include "tester/cluster/harness/test.h"
#include "tester/run/report/results.h"
#include "tester/run/setup/options.h"

/* Print a word, quoted as a shell needs it. */
void print_word(const char *word, FILE *to);

/* The options that repeat one run of those that `options` have started. They
 * borrow from both arguments. */
struct options options_to_repeat(const struct options *options,
                                 const struct outcome *outcome);

/* Keep only the settings and checks that a failure by this rule needs. */
void options_keep_needed(struct options *options, const struct rule *broken);

/* Print "raftlab COMMAND NAME --seed N ...", to be pasted into a shell. Without
 * a seed, NAME is a scenario that has its own seed, policy and time limit. */
void print_command(const struct options *options, const char *command,
                   const char *name, const uint64_t *seed, FILE *to);

/* The same as a text, which the caller frees. */
char *command_text(const struct options *options, const char *command,
                   const char *name, const uint64_t *seed);

/* In a lab's folder, print " RAFT=NAME" if the code under test is not the Raft
 * that make builds by default. */
void print_other_raft(const struct options *options, FILE *to);

/* Print "make TARGET TEST=NAME SEED=N ...", which repeats the run of
 * options->seed in a lab's folder. The target becomes "race" if the run needs
 * that build, and "replay" if it needs a check that the target lacks. */
void print_make(const struct options *options, const char *target,
                const char *name, FILE *to);

/* Print, without a newline, the command that fails until the failure of this
 * test at options->seed is fixed. In a lab's folder it is one for make. */
void print_after_fix(const struct options *options, const char *name, FILE *to);

/* The line of a failure that leads to its rule, which may be a course's. */
void print_explain(const struct options *options, const char *code);

/* A replay as a line of a failure, with the log. */
void print_replay(const struct options *options, const struct lab_test *test,
                  uint64_t seed);

#endif
