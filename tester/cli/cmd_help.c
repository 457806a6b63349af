/* cmd_help.c - raftlab help: explains the command line.
 * Layer: tester/cli. */
#include "tester/cli/cmd.h"

#include <stdio.h>

#include "scenario/scenario.h"
#include "tester/cli/help_runs.def"
#include "tester/cli/help_tools.def"

static const char overview[] =
    "raftlab - run and grade a Raft for the 6.824 labs, deterministically\n"
    "\n"
    "usage: raftlab COMMAND [NAMES] [OPTIONS]\n"
    "\n"
    "  new      make a folder in which to write a Raft\n"
    "  list     list the tests\n"
    "  test     run tests with one seed or many\n"
    "  run      play a scenario: a schedule that you wrote, or that was found\n"
    "  search   look for a schedule that breaks a rule\n"
    "  replay   repeat one run, and show its log\n"
    "  view     draw a recorded run as a page, or export it\n"
    "  grade    run complete labs with 20 seeds; give points, write a report\n"
    "  shrink   make a failing run a story of a few steps, and draw it\n"
    "  why      find the choice and the moment that decide a failing run\n"
    "  debug    run one test in gdb, stopped where it fails\n"
    "  explain  say what the code of a failure means, and its usual causes\n"
    "  lincheck check histories of operations for linearizability\n"
    "  datadriven\n"
    "           run scenario files against raftcore, the Raft library\n"
    "  bench    measure replicated logs on a lossy network\n"
    "  build    compile an untrusted submission in a sandbox\n"
    "  mutants  plant a bug, and see which tests catch it\n"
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
    "in its line proves it. Each run is a process of its own and does not\n"
    "affect the next.\n"
    "\n"
    "exit status: 0 all passed, 1 some failed, 2 wrong usage or set-up,\n"
    "             130 interrupted; run: 3 the scenario cannot be played\n";

static void help_about(enum command command)
{
    switch (command) {
    case COMMAND_LIST:
        fputs(about_list, stdout);
        fputs(about_names, stdout);
        break;
    case COMMAND_TEST:
        fputs(about_test, stdout);
        fputs(about_names, stdout);
        fputs(about_verdicts, stdout);
        break;
    case COMMAND_RUN:
        fputs(about_run, stdout);
        steps_print(stdout);
        break;
    case COMMAND_REPLAY:
        fputs(about_replay, stdout);
        break;
    case COMMAND_VIEW:
        fputs(about_view, stdout);
        break;
    case COMMAND_GRADE:
        fputs(about_grade, stdout);
        fputs(about_verdicts, stdout);
        break;
    case COMMAND_DEBUG:
        fputs(about_debug, stdout);
        break;
    case COMMAND_SEARCH:
        fputs(about_search, stdout);
        break;
    case COMMAND_SHRINK:
        fputs(about_shrink, stdout);
        fputs(about_failing_run, stdout);
        break;
    case COMMAND_WHY:
        fputs(about_why, stdout);
        fputs(about_failing_run, stdout);
        break;
    case COMMAND_LINCHECK:
        fputs(about_lincheck, stdout);
        break;
    case COMMAND_BENCH:
        fputs(about_bench, stdout);
        break;
    case COMMAND_DATADRIVEN:
        fputs(about_datadriven, stdout);
        break;
    case COMMAND_NEW:
        fputs(about_new, stdout);
        break;
    case COMMAND_EXPLAIN:
        fputs(about_explain, stdout);
        break;
    case COMMAND_BUILD:
        fputs(about_build, stdout);
        break;
    case COMMAND_MUTANTS:
        fputs(about_mutants, stdout);
        break;
    case COMMAND_DOCTOR:
        fputs(about_doctor, stdout);
        break;
    case COMMAND_FLAGS:
        fputs(about_flags, stdout);
        break;
    case COMMAND_HELP:
    case COMMAND_VERSION:
        fputs(overview, stdout);
        break;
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
