/* cmd_help.c - raftlab help: explains the command line.
 * Layer: tester/cli. */
#include "tester/cli/cmd.h"

#include <stdio.h>

#include "scenario/scenario.h"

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
    "  view     show the events of a recorded run\n"
    "  grade    run complete labs with 20 seeds; give points, write a report\n"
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

static const char about_names[] =
    "\n"
    "NAMES select tests: a name (TestBackup2B; also TestBackup3B, as in 2024\n"
    "and later), a part (2A, 2B, 2C, 2D of Raft; 3A, 3B of the key/value\n"
    "service; rsm; strict; unordered), a lab (2, 3), the beginning of a name\n"
    "(TestSnapshot) or a pattern ('TestSnapshot*'). Without NAMES: the labs\n"
    "that the plug-in is for. Two parts are not graded. 'strict' has directed\n"
    "tests: scripts that arrange schedules which random runs rarely reach.\n"
    "'unordered' has tests of services that execute commands out of order.\n";

static const char about_search[] =
    "usage: raftlab search [OPTIONS]\n"
    "\n"
    "Plays all schedules of a few steps with a Raft, shorter ones first, "
    "until\n"
    "one breaks a rule: who is elected by whom, which servers a command\n"
    "reaches, who restarts. The finding is tried with 20 seeds, made as short\n"
    "as it can be, printed in sentences, and written as a scenario for "
    "'raftlab\n"
    "run'. With a key/value service it plays calls of clerks, whose answers\n"
    "must be linearizable. docs/search.md says what is found how fast, and "
    "what\n"
    "a search can miss.\n"
    "\n"
    "  --impl PATH.so       the Raft or service to search (default: the\n"
    "                       reference)\n"
    "  -o FILE.json         the scenario to write (default found.json)\n"
    "  --depth N            the most steps (default 7)\n"
    "  --servers N          1 to 5 (default 3)\n"
    "  --commands N         the most commands (default 2)\n"
    "  --faults N           the most crashes; a restart counts as one "
    "(default\n"
    "                       1)\n"
    "  --messages           also hold single messages, and release them later\n"
    "  --only KINDS         the kinds of steps, as in elect,submit; of those\n"
    "                       that 'raftlab help run' lists: elect, stand, "
    "lead,\n"
    "                       submit, release, crash, crash_at, restart,\n"
    "                       snapshot, append, get (default: elect, submit,\n"
    "                       restart; of a service elect, lead, append, get)\n"
    "  --states N           judge at most N steps (default 100000): the same\n"
    "                       search each time\n"
    "  --seconds S          stop after S real seconds: the result depends on\n"
    "                       the machine\n"
    "  -j N                 processors to use (default: all)\n"
    "  --seed N             the seed of the cluster (default 1)\n"
    "  --policy P           random (default), fifo or pct\n"
    "  --no-color           no colours, even on a terminal\n"
    "\n"
    "exit status: 0 nothing was found, 1 a rule was broken, 2 wrong usage or\n"
    "             set-up, 130 interrupted\n"
    "\n"
    "  raftlab search --impl ./mine.so\n";

static const char about_lincheck[] =
    "usage: raftlab lincheck FILE... [OPTIONS]\n"
    "\n"
    "Checks whether histories are linearizable: does each operation have a\n"
    "linearization point between its call and its return? Prints a line for\n"
    "each file, 'FILE: linearizable', 'not-linearizable' or 'unknown' (a\n"
    "budget was used up); then, for those that are not linearizable, which\n"
    "operation has no linearization point, and why. FILE may be - for\n"
    "standard input. Formats: what Jepsen, Knossos, Maelstrom and Porcupine\n"
    "write (history.edn, history.txt, logs, JSON), and raftlab's own JSON\n"
    "(docs/lincheck.md).\n"
    "\n"
    "  --json               print verdicts and explanations as one JSON\n"
    "                       document\n"
    "  --quiet              print no explanations\n"
    "  --initial VALUE      what registers hold before the first operation; a\n"
    "                       read that returned nil then fits any value\n"
    "  --whole              check all keys together (slower, same verdict)\n"
    "  --steps N            budget for each key (default 200000000)\n"
    "  --memory MIB         budget in MiB (default 2048)\n"
    "  --time-limit S       give up after S real seconds (default: never)\n"
    "  --no-color           no colours, even on a terminal\n"
    "\n"
    "exit status: 0 all are linearizable, 1 one is not or is unknown, 2 wrong\n"
    "             usage or a file that cannot be read\n"
    "\n"
    "  raftlab lincheck history.json\n";

static const char about_datadriven[] =
    "usage: raftlab datadriven FILE... [OPTIONS]\n"
    "\n"
    "Runs data-driven test files, in the format of etcd's Raft, against\n"
    "raftcore: executes each directive and compares its output with the\n"
    "output that the file expects. Prints a line for each file; for each\n"
    "directive that differs, the expected (-) and the actual (+) output; then\n"
    "the number of files that passed.\n"
    "\n"
    "There are three kinds of files: interaction, quorum and confchange. The\n"
    "name of the folder tells the kind, else the first directive.\n"
    "\n"
    "  --rewrite            replace the expected output in the files by the\n"
    "                       actual output\n"
    "  --quiet              print no differences\n"
    "  --no-color           no colours, even on a terminal\n"
    "\n"
    "exit status: 0 all passed, 1 one differs, 2 wrong usage or a file that\n"
    "             cannot be read or written\n"
    "\n"
    "  raftlab datadriven scenarios/interaction/*.txt\n";

static const char about_list[] =
    "usage: raftlab list [NAMES] [--json]\n"
    "\n"
    "Lists tests: name, part, number of servers, points and title.\n"
    "\n"
    "  --json   print them as a JSON array of objects\n";

static const char about_test[] =
    "usage: raftlab test [NAMES] [OPTIONS]\n"
    "\n"
    "Runs tests. With one seed it prints a line for each test: verdict,\n"
    "virtual and real time, servers, RPCs, bytes of RPCs, commits, seed and\n"
    "hash. With many seeds it prints how many passed, and which failed. A\n"
    "failure names the rule that was broken, the place, the servers, and the\n"
    "commands that repeat the run and explain the rule. Tests that fail for\n"
    "the same reason as an earlier one only say so. The last line is 'N\n"
    "passed, N failed', in runs.\n"
    "\n"
    "  --impl PATH.so       the Raft to test (default: the reference)\n"
    "  --seed N             the first seed (default 1)\n"
    "  --seeds K            number of seeds, 1 to 100000 (default 1)\n"
    "  -j N                 runs at a time, 1 to 512 (default: processors)\n"
    "  --policy POLICY      how threads are scheduled: random (the default),\n"
    "                       fifo, pct (priorities that change at random\n"
    "                       points), pos or surw (even chances for orders at\n"
    "                       locks), stall (as random, but now and then\n"
    "                       threads stall for up to 10 ms), stall-long\n"
    "                       (up to 2 s) or mixed (they take turns by the\n"
    "                       seed); see docs/schedules.md\n"
    "  --time-limit S       limit of each run in virtual seconds (default:\n"
    "                       the test's, 120 or 300); with --real in real\n"
    "                       seconds\n"
    "  --fail-fast          stop after the first failure\n"
    "  --coverage           list the situations, reached or not\n"
    "  --explore            branch where a run reaches a new situation;\n"
    "                       'replay --branch PATH' repeats a branch\n"
    "  --verify             run each seed also in a freshly executed process,\n"
    "                       with other addresses and another environment, and\n"
    "                       compare: a difference is 'nondeterministic'\n"
    "  --real               use real threads and real time. No two such runs\n"
    "                       are equal, and there is no hash. A deadlock of\n"
    "                       all threads is reported after 1 s, one of some\n"
    "                       threads after the time limit. Not with --policy,\n"
    "                       --verify or --race\n"
    "  --race               detect data races in a plug-in that was compiled\n"
    "                       as 'raftlab help flags' says\n"
    "  --every-access       in such a plug-in, switch threads at any access\n"
    "                       to memory; a race fails only by what it leads to\n"
    "  --json PATH          write a report\n"
    "  --log TOPICS         print what happens, such as net,state or all (see\n"
    "                       'raftlab help replay'): live for one run, else\n"
    "                       for failures\n"
    "  --tape PATH          record every event of the run (one test, one\n"
    "                       seed)\n"
    "  --trace PATH         the same as lines of JSON\n"
    "  --verbose            print every detail of each failure: every\n"
    "                       server and thread, and what the code printed\n"
    "  --no-color           no colours on a terminal (also if NO_COLOR is\n"
    "                       set)\n"
    "\n"
    "examples:\n"
    "  raftlab test 2A\n"
    "  raftlab test 2A 2B 2C 2D --seeds 400 -j 2\n"
    "  raftlab test TestFigure8 --impl ./mine.so --seed 8000 --seeds 1000\n";

static const char about_run[] =
    "usage: raftlab run FILE.json [OPTIONS]\n"
    "\n"
    "Plays a scenario (docs/scenarios.md): says in sentences what its steps\n"
    "do, plays them, and judges the run as 'raftlab test' does. Messages and\n"
    "time follow the steps, so that a scenario which shows a bug shows it at\n"
    "every seed. FILE.json may also be the name of a directed test that is a\n"
    "scenario, such as TestStrictFigure8.\n"
    "\n"
    "  --impl PATH.so       the Raft to run (default: the reference)\n"
    "  --seeds K            number of seeds (default 1)\n"
    "  --seed N             the first seed (default: that of the file, or 1)\n"
    "  --log TOPICS         print what happens, see 'raftlab help replay'\n"
    "\n"
    "and the other options of 'raftlab test', but not --real.\n"
    "\n"
    "'not applicable': a step could not be played, for example because the\n"
    "server did not win its election. That is not a failure of the Raft.\n"
    "\n"
    "exit status: 0 passed, 1 a seed failed, 2 wrong usage or a wrong file,\n"
    "             3 no seed could play all steps\n"
    "\n"
    "example:\n"
    "  raftlab run figure8.json --impl ./mine.so --seeds 20\n"
    "\n"
    "steps, with their keys ([ ]: may be left out):\n";

static const char about_verdicts[] =
    "\n"
    "verdicts:\n"
    "  pass\n"
    "  not applicable    the script of a directed test does not work with\n"
    "                    this Raft; neither passed nor failed\n"
    "  fail              a rule was broken\n"
    "  unknown           a check could not decide\n"
    "  misuse            an API was used against its contract\n"
    "  data race         with --race\n"
    "  memory error      double free, overflow, use after free\n"
    "  crash             fatal signal or failed assertion\n"
    "  exit              the code called exit()\n"
    "  memory            more than 1 GiB\n"
    "  deadlock          threads wait for each other for ever\n"
    "  livelock          busy without progress\n"
    "  timeout           virtual time limit\n"
    "  not judged        stopped after 300 s of CPU time, which says nothing\n"
    "                    about the code; grade repeats the run once, alone\n"
    "  not run           left out after livelocks or runs not judged: in test\n"
    "                    after the third, in grade a test's other seeds\n"
    "  nondeterministic  with --verify\n"
    "  internal          a bug of raftlab\n";

static const char about_replay[] =
    "usage: raftlab replay TEST --seed N [OPTIONS]\n"
    "       raftlab replay FILE.tape [OPTIONS]\n"
    "       raftlab replay [OPTIONS]\n"
    "\n"
    "Repeats one run: the same execution, event for event, if the\n"
    "implementation is the same. Prints what happens, and your lines of\n"
    "lab_log(), as\n"
    "\n"
    "  [  1.234567] S2 vote    text\n"
    "\n"
    "with virtual seconds, server and topic; on a terminal of at least 100\n"
    "columns every server has a column of its own. Then it prints the\n"
    "failure, if any, and the line of the run with its hash.\n"
    "\n"
    "FILE.tape is a run that --tape has recorded (docs/tape.md). What its "
    "test\n"
    "did is played from there, with its seed and policy, and compared.\n"
    "\n"
    "Without TEST it repeats the last failure, with the plug-in as it is now.\n"
    "raftlab remembers it in ~/.local/state/raftlab (XDG_STATE_HOME).\n"
    "\n"
    "  --impl PATH.so       the Raft to run (default: the reference)\n"
    "  --policy POLICY      as in the run to be repeated (default random)\n"
    "  --time-limit S       likewise\n"
    "  --race               likewise\n"
    "  --every-access       likewise\n"
    "  --log TOPICS         topics to print, such as net,state or all\n"
    "  --verify             run it twice, see 'raftlab help test'\n"
    "  --tape PATH          record every event of the run\n"
    "  --trace PATH         the same as lines of JSON\n"
    "  --verbose            print every detail of a failure\n"
    "  --no-color           no colours on a terminal\n"
    "\n"
    "topics, besides your own:\n"
    "  net      messages, with their fields and what becomes of them\n"
    "  state    role, term, commit index and last index, when one changes\n"
    "  save     what servers save\n"
    "  apply    what the service takes from Raft\n"
    "  calls    calls of your functions by tests and clients\n"
    "  faults   what the test does: crash, start, disconnect, partition, ...\n"
    "\n"
    "example:\n"
    "  raftlab replay TestFigure8Unreliable2C --seed 8231 --log vote,append\n";

static const char about_view[] =
    "usage: raftlab view FILE.tape\n"
    "\n"
    "Prints a tape (docs/tape.md) as lines of JSON: first which run it has "
    "and\n"
    "how that ended, then each event with its virtual time in nanoseconds.\n"
    "\n"
    "example:\n"
    "  raftlab test TestBackup2B --tape run.tape\n"
    "  raftlab view run.tape | grep AppendEntries\n";

static const char about_grade[] =
    "usage: raftlab grade [NAMES] [OPTIONS]\n"
    "\n"
    "Runs the tests of the labs with many seeds, and with each complete part\n"
    "the directed, contract and swarm tests that belong to it; then a check\n"
    "for data races and a search (docs/grading.md). A test earns its points\n"
    "if all of its seeds passed. Prints a table and writes a report (JSON);\n"
    "the last line is 'N passed, N failed', in runs.\n"
    "\n"
    "  --impl PATH.so       the Raft to grade (default: the reference)\n"
    "  --seeds K            seeds for each test (default 20)\n"
    "  --seed N             the first of them (default 1)\n"
    "  -j N                 runs at a time (default: processors)\n"
    "  --policy POLICY      how threads are scheduled (default mixed), see\n"
    "                       'raftlab help test'\n"
    "  --time-limit S       limit of each run in virtual seconds\n"
    "  --verify             run each seed twice, see 'raftlab help test'\n"
    "  --race               detect data races, see 'raftlab help test'\n"
    "  --every-access       switch threads at any access, see there\n"
    "  --cage weak          grade even where the kernel offers no filter of\n"
    "                       system calls (see 'raftlab doctor'): then the\n"
    "                       Raft can do what you can do, such as delete files\n"
    "  --points classic     only the tests of the labs: 100 points for Raft\n"
    "  --race-impl PATH     the same code for the check for data races: built\n"
    "                       with 'raftlab flags --race', or its sources\n"
    "  --search STEPS       steps that the search judges (default 20000)\n"
    "  --coverage           list the situations, reached or not\n"
    "  --report PATH        the file of the report (default report.json);\n"
    "                       replaced only when the new report is complete\n"
    "  --verbose            print every detail of each failure\n"
    "  --no-color           no colours on a terminal\n"
    "\n"
    "example:\n"
    "  raftlab grade --impl ./mine.so --seeds 100 --report mine.json\n";

static const char about_debug[] =
    "usage: raftlab debug TEST --seed N [OPTIONS]\n"
    "\n"
    "Starts gdb on one run. It stops where the run fails, or at its end; all\n"
    "threads and variables are as they were at that point. Additional\n"
    "commands of gdb (docs/gdb.md):\n"
    "\n"
    "  fibers      list all simulated threads, and what they wait for\n"
    "  fiber N     select one of them: then backtrace, info locals, ...\n"
    "  servers N   list the threads of a server, and where each of them is\n"
    "\n"
    "  --impl PATH.so       the Raft to run (default: the reference)\n"
    "  --policy POLICY      as in the run to be repeated (default random)\n"
    "  --time-limit S       likewise\n"
    "  --race               likewise\n"
    "  --every-access       likewise\n"
    "\n"
    "example:\n"
    "  raftlab debug TestBackup2B --seed 7 --impl ./mine.so\n";

static const char about_new[] =
    "usage: raftlab new FOLDER\n"
    "\n"
    "Makes a folder in which to write a Raft, with\n"
    "\n"
    "  raft.c       the functions to write; compiles, and fails part 2A\n"
    "  election.c   an example: the smallest Raft that passes part 2A\n"
    "  what-if.json an example of a scenario, for 'raftlab run'\n"
    "  Makefile     make 2A, make 2B, ..., make race, make replay, make debug\n"
    "  .gitignore   for the files that make builds\n"
    "\n"
    "FOLDER must be new or empty.\n"
    "\n"
    "example:\n"
    "  raftlab new mine && cd mine && make 2A\n";

static const char about_flags[] =
    "usage: raftlab flags [--race]\n"
    "\n"
    "Prints the compiler flags for a Raft as a plug-in:\n"
    "\n"
    "  cc $(raftlab flags) -o mine.so raft.c\n"
    "\n"
    "A pointer to the wrong record and a call of an undeclared function are\n"
    "errors; a function that writes beyond the end of a local array is named\n"
    "when it returns.\n"
    "\n"
    "With --race: the flags for a plug-in in which 'raftlab test --race' can\n"
    "detect data races. They instrument its memory accesses\n"
    "(-fsanitize=thread) and do not link the library of the thread sanitizer,\n"
    "which raftlab replaces:\n"
    "\n"
    "  cc $(raftlab flags --race) -O1 -o mine-race.so raft.c\n"
    "  raftlab test --race --impl ./mine-race.so\n";

static const char about_explain[] =
    "usage: raftlab explain [CODE | NAME | all]\n"
    "\n"
    "Each failure and most warnings end with a code, such as E103. Says which\n"
    "rule it stands for, where that is written, what usually breaks it, and\n"
    "what to look at. Without an argument: lists the codes.\n"
    "\n"
    "examples:\n"
    "  raftlab explain E103\n"
    "  raftlab explain state machine safety\n";

static const char about_build[] =
    "usage: raftlab build FOLDER|FILE.c -o FILE.so [--race]\n"
    "\n"
    "Compiles a Raft with the flags of 'raftlab flags', as 'cc' does, but the\n"
    "compiler sees only these sources, the headers of raftlab and its own\n"
    "files. So a source that somebody else wrote cannot include other files\n"
    "of this machine, and cannot fill its memory or disk.\n"
    "\n"
    "FOLDER: compiles all .c files in it; they may include the .c, .h, .inc\n"
    "and .def files in it and in its subfolders. Symbolic links are left out,\n"
    "and so is the example of 'raftlab new', if it was not changed.\n"
    "FILE.c: compiles this file, which sees no other file of its folder.\n"
    "\n"
    "  -o FILE.so           the plug-in; replaced only when the new one is\n"
    "                       complete\n"
    "  --race               compile for 'raftlab test --race'\n"
    "\n"
    "The environment variable CC names the compiler, one of /usr/bin (cc if\n"
    "it is not set). The last line says what the cage was made of.\n"
    "\n"
    "exit status: 0 compiled, 1 the sources do not compile, 2 wrong usage or\n"
    "             set-up, 130 interrupted\n"
    "\n"
    "example:\n"
    "  raftlab build submissions/ada -o ada.so\n";

static const char about_bench[] =
    "usage: raftlab bench traft [OPTIONS]\n"
    "\n"
    "Measures, in virtual time and on the same lossy networks, how long a\n"
    "command takes with a Raft of the labs, with raftcore, and with traft, in\n"
    "order and not (docs/traft.md). A cell shows the mean in ms, its 95 %\n"
    "confidence interval, and the 99th percentile. Takes about a minute.\n"
    "\n"
    "  --impl PATH.so       the Raft of the labs (default: the reference)\n"
    "  --seeds K            runs for each cell (default 20)\n"
    "  --seed N             the first of their seeds (default 1)\n"
    "  -j N                 runs at a time (default: processors)\n";

static const char about_mutants[] =
    "usage: raftlab mutants --patch FILE [--seed N] [--seeds K]\n"
    "\n"
    "Builds raft/, kvraft/ or the compact Raft with a patch ('git diff') and\n"
    "without assertions. Says at which of K seeds (default 20) the standard,\n"
    "the directed and the swarm tests first fail it (docs/kill-matrix.md).\n"
    "Exit status: 0 killed, 1 survived, 2 it cannot be built.\n";

static const char about_doctor[] =
    "usage: raftlab doctor\n"
    "\n"
    "Checks what raftlab needs on this machine, says what is missing,\n"
    "and what to do: the compiler, gdb, memory, limits of the shell, and the\n"
    "parts of the cage that keeps a Raft from your files (docs/cage.md).\n"
    "\n"
    "exit status: 0 everything needed is there, 1 something is missing\n";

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
