/* cmd_help.c - raftlab help: explains the command line.
 * Layer: tester/cli. */
#include "tester/cli/cmd.h"

#include <stdio.h>

#include "scenario/scenario.h"
#include "tester/cli/help_grading.def"
#include "tester/cli/help_runs.def"
#include "tester/cli/help_sweeps.def"
#include "tester/cli/help_tools.def"

static const char overview[] =
    "raftlab - run and grade a Raft for the 6.824 labs, deterministically\n"
    "\n"
    "usage: raftlab COMMAND [NAMES] [OPTIONS]\n"
    "\n"
#ifndef RAFTLAB_HANDOUT /* course/handout/absent.c */
    "  new      make a folder in which to write a Raft\n"
#endif
    "  list     list the tests\n"
    "  test     run tests with one seed or many\n"
    "  run      play a scenario: a schedule that you wrote, or that was found\n"
    "  search   look for a schedule that breaks a rule\n"
    "  replay   repeat one run, and show its log\n"
    "  view     draw a recorded run as a page, or export it\n"
    "  grade    give points to a submission by a rubric; write reports\n"
    "  batch    grade a folder of submissions\n"
    "  rubric   print a built-in rubric, or check your own\n"
    "  appeal   check a report or one failure, and repeat it from sources\n"
    "  selftest check that this machine can grade, and measure how fast\n"
    "  sweep    run many plug-ins and seeds in shards, here or on a cluster\n"
    "  merge    add up the shards of a sweep in one report\n"
    "  shrink   make a failing run a story of a few steps, and draw it\n"
    "  why      find the choice and the moment that decide a failing run\n"
    "  debug    run one test in gdb, stopped where it fails\n"
    "  explain  say what the code of a failure means, and its usual causes\n"
    "  lincheck check histories of operations for linearizability\n"
#ifndef RAFTLAB_HANDOUT
    "  datadriven\n"
    "           run scenario files against raftcore, the Raft library\n"
    "  bench    measure replicated logs on a lossy network\n"
    "  mutants  plant a bug, and see which tests catch it\n"
#endif
    "  build    compile an untrusted submission in a sandbox\n"
    "  similar  rank pairs of submissions by the code that they share\n"
    "  flags    print the compiler flags for a plug-in\n"
    "  doctor   check that this machine has what raftlab needs\n"
    "  help     print this, or 'raftlab help COMMAND' about one command\n"
    "\n"
    "A Raft is a shared object with the functions of raftapi/raftapi.h:\n"
    "\n"
    "  cc $(raftlab flags) -o mine.so raft.c\n"
    "  raftlab test 2A --impl ./mine.so\n"
    "\n"
    "The same program and seed give the same run, event for event; the hash\n"
    "in its line proves it. Each run starts in a new or rewound process, so\n"
    "it cannot affect the next.\n"
    "\n"
    "exit status: 0 all passed, 1 some failed, 2 wrong usage or set-up,\n"
    "             130 interrupted; run: 3 the scenario cannot be played\n";

/* The help of a command is all of its rows. */
static const struct {
    enum command command;
    const char *text;
} texts[] = {
    {COMMAND_LIST, about_list},         {COMMAND_LIST, about_names},
    {COMMAND_TEST, about_test},         {COMMAND_TEST, about_names},
    {COMMAND_TEST, about_verdicts},     {COMMAND_RUN, about_run},
    {COMMAND_REPLAY, about_replay},     {COMMAND_VIEW, about_view},
    {COMMAND_GRADE, about_grade},       {COMMAND_GRADE, about_terms},
    {COMMAND_GRADE, about_verdicts},    {COMMAND_BATCH, about_batch},
    {COMMAND_BATCH, about_terms},       {COMMAND_APPEAL, about_appeal},
    {COMMAND_APPEAL, about_terms},      {COMMAND_SELFTEST, about_selftest},
    {COMMAND_SELFTEST, about_terms},    {COMMAND_RUBRIC, about_rubric},
    {COMMAND_DEBUG, about_debug},       {COMMAND_SEARCH, about_search},
    {COMMAND_SWEEP, about_sweep},       {COMMAND_MERGE, about_merge},
    {COMMAND_SHRINK, about_shrink},     {COMMAND_SHRINK, about_failing_run},
    {COMMAND_WHY, about_why},           {COMMAND_WHY, about_failing_run},
    {COMMAND_LINCHECK, about_lincheck},
#ifndef RAFTLAB_HANDOUT
    {COMMAND_BENCH, about_bench},       {COMMAND_DATADRIVEN, about_datadriven},
    {COMMAND_NEW, about_new},           {COMMAND_MUTANTS, about_mutants},
#endif
    {COMMAND_EXPLAIN, about_explain},   {COMMAND_BUILD, about_build},
    {COMMAND_SIMILAR, about_similar},   {COMMAND_DOCTOR, about_doctor},
    {COMMAND_FLAGS, about_flags},       {COMMAND_HELP, overview},
    {COMMAND_VERSION, overview},
};

static void help_about(enum command command)
{
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        if (texts[i].command == command) {
            fputs(texts[i].text, stdout);
        }
    }
    if (command == COMMAND_RUN) {
        steps_print(stdout);
    }
}

int cmd_help(const struct options *options)
{
    enum command about = options->command;
    if (options->command == COMMAND_HELP && options->name_count > 0 &&
        !options_command(options->names[0], &about)) {
        return STATUS_USAGE;
    }
    help_about(about);
    return STATUS_PASSED;
}
