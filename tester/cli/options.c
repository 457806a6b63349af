/* options.c - parses the command line.
 * Layer: tester/cli. Every mistake leads to one line that names the option, the
 * value and what is allowed. */
#include "tester/cli/options.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/bytes.h"
#include "tester/cli/option_values.h"
#include "tester/cli/policy.h"
#include "tester/run/clean_text.h"
#include "tester/run/setup_error.h"

/* ---- Words --------------------------------------------------------------*/

void complain(const char *format, ...)
{
    char text[16384];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    /* A submission chooses the names of its files, libraries and functions. */
    clean_text(text, sizeof(text));
    fflush(stdout);
    fprintf(stderr, "raftlab: %s\n", text);
}

void complain_of_runs(int error)
{
    if (error == ELIBBAD) {
        complain("the dynamic linker crashed or hung: the plug-in is damaged");
        return;
    }
    complain("cannot run a process: %s ('raftlab doctor' checks this machine)",
             error == SETUP_ERRNO ? setup_error()
             : error == ECHILD ? "the one that starts all others was killed; "
                                 "the system may have run out of memory"
                               : strerror(error));
}

static int least(int a, int b, int c)
{
    int less = a < b ? a : b;
    return less < c ? less : c;
}

/* The Levenshtein distance, computed row by row. */
int edit_distance(const char *a, const char *b)
{
    size_t columns = strlen(b) + 1;
    int *row = lab_xcalloc(columns, sizeof(*row));
    for (size_t j = 0; j < columns; j++) {
        row[j] = (int)j;
    }
    for (size_t i = 0; a[i] != '\0'; i++) {
        int diagonal = row[0];
        row[0] = (int)i + 1;
        for (size_t j = 1; j < columns; j++) {
            int above = row[j];
            bool same = tolower((unsigned char)a[i]) ==
                        tolower((unsigned char)b[j - 1]);
            row[j] = least(above + 1, row[j - 1] + 1, diagonal + !same);
            diagonal = above;
        }
    }
    int distance = row[columns - 1];
    free(row);
    return distance;
}

bool options_number(const char *text, uint64_t *number)
{
    uint64_t value = 0;
    if (text[0] == '\0') {
        return false;
    }
    for (size_t i = 0; text[i] != '\0'; i++) {
        if (text[i] < '0' || text[i] > '9') {
            return false;
        }
        uint64_t digit = (uint64_t)(text[i] - '0');
        if (value > (UINT64_MAX - digit) / 10) {
            return false;
        }
        value = value * 10 + digit;
    }
    *number = value;
    return true;
}

/* ---- Commands -----------------------------------------------------------*/

static const struct {
    const char *name;
    enum command command;
} commands[] = {
    {"list", COMMAND_LIST},         {"test", COMMAND_TEST},
    {"replay", COMMAND_REPLAY},     {"grade", COMMAND_GRADE},
    {"debug", COMMAND_DEBUG},       {"new", COMMAND_NEW},
    {"explain", COMMAND_EXPLAIN},   {"flags", COMMAND_FLAGS},
    {"lincheck", COMMAND_LINCHECK}, {"datadriven", COMMAND_DATADRIVEN},
    {"run", COMMAND_RUN},           {"build", COMMAND_BUILD},
    {"search", COMMAND_SEARCH},     {"bench", COMMAND_BENCH},
    {"doctor", COMMAND_DOCTOR},     {"help", COMMAND_HELP},
    {"--help", COMMAND_HELP},       {"-h", COMMAND_HELP},
    {"view", COMMAND_VIEW},         {"mutants", COMMAND_MUTANTS},
    {"sweep", COMMAND_SWEEP},       {"merge", COMMAND_MERGE},
    {"shrink", COMMAND_SHRINK},     {"why", COMMAND_WHY},
    {"batch", COMMAND_BATCH},       {"rubric", COMMAND_RUBRIC},
    {"appeal", COMMAND_APPEAL},     {"selftest", COMMAND_SELFTEST},
    {"version", COMMAND_VERSION},   {"--version", COMMAND_VERSION},
    {"similar", COMMAND_SIMILAR},
};
enum { COMMANDS = sizeof(commands) / sizeof(commands[0]) };

bool options_command(const char *word, enum command *command)
{
    size_t nearest = 0;
    for (size_t i = 0; i < COMMANDS; i++) {
        if (strcmp(word, commands[i].name) == 0) {
            *command = commands[i].command;
            return true;
        }
        if (edit_distance(word, commands[i].name) <
            edit_distance(word, commands[nearest].name)) {
            nearest = i;
        }
    }
    complain("there is no command '%s'; nearest: %s ('raftlab help' lists "
             "all)",
             word, commands[nearest].name);
    return false;
}

/* ---- Options ------------------------------------------------------------*/

enum {
    TELLS = COMMAND_SHRINK | COMMAND_WHY,
    RUNS = TELLS | COMMAND_TEST | COMMAND_REPLAY | COMMAND_GRADE |
           COMMAND_DEBUG | COMMAND_RUN,
    PLAYS = RUNS | COMMAND_SEARCH,
    MANY = COMMAND_TEST | COMMAND_GRADE | COMMAND_RUN,
    GRADES = COMMAND_GRADE | COMMAND_BATCH | COMMAND_APPEAL | COMMAND_SELFTEST,
};

static const struct option {
    const char *name; /* option_values.c says what it sets */
    int commands;
    bool has_value;
} table[] = {
    {"--impl", PLAYS | COMMAND_APPEAL | COMMAND_SELFTEST | COMMAND_BENCH, true},
    {"--seed", GRADES | PLAYS | COMMAND_MUTANTS | COMMAND_BENCH | COMMAND_SWEEP,
     true},
    {"--seeds", GRADES | MANY | COMMAND_MUTANTS | COMMAND_BENCH | COMMAND_SWEEP,
     true},
    {"-j",
     GRADES | MANY | TELLS | COMMAND_SEARCH | COMMAND_BENCH | COMMAND_SWEEP,
     true},
    {"--depth", COMMAND_SEARCH, true},
    {"--servers", COMMAND_SEARCH, true},
    {"--commands", COMMAND_SEARCH, true},
    {"--faults", COMMAND_SEARCH, true},
    {"--states", COMMAND_SEARCH, true},
    {"--seconds", COMMAND_SEARCH | TELLS | COMMAND_SWEEP, true},
    {"--explain", MANY, true},
    {"--only", COMMAND_SEARCH, true},
    {"--messages", COMMAND_SEARCH, false},
    {"--search", GRADES, true},
    {"--policy", GRADES | PLAYS | COMMAND_SWEEP, true},
    {"--time-limit", GRADES | RUNS | COMMAND_LINCHECK | COMMAND_SWEEP, true},
    {"--json", MANY | COMMAND_SWEEP | COMMAND_MERGE, true},
    {"--json", COMMAND_LIST | COMMAND_LINCHECK, false},
    {"--report", MANY, true},
    {"--tape", COMMAND_TEST | COMMAND_REPLAY | COMMAND_RUN, true},
    {"--trace", COMMAND_TEST | COMMAND_REPLAY | COMMAND_RUN, true},
    {"--log", COMMAND_TEST | COMMAND_REPLAY | COMMAND_RUN, true},
    {"--verify", GRADES | MANY | COMMAND_REPLAY, false},
    {"--real", COMMAND_TEST, false},
    {"--judge", COMMAND_TEST | COMMAND_REPLAY | COMMAND_RUN | COMMAND_SWEEP,
     false},
    {"--lab-state", PLAYS & ~COMMAND_GRADE, true},
    {"--every-access", GRADES | RUNS, false},
    {"--race", GRADES | RUNS | COMMAND_FLAGS | COMMAND_BUILD | COMMAND_SWEEP,
     false},
    {"-o", TELLS | COMMAND_BUILD | COMMAND_SEARCH | COMMAND_SWEEP, true},
    {"--points", GRADES, true},
    {"--race-impl", COMMAND_GRADE | COMMAND_APPEAL, true},
    {"--lab", GRADES | COMMAND_LIST | COMMAND_RUBRIC, true},
    {"--rubric", GRADES | COMMAND_LIST, true},
    {"--out", COMMAND_GRADE | COMMAND_BATCH, true},
    {"--seal", GRADES & ~COMMAND_SELFTEST, true},
    {"--public-key", COMMAND_APPEAL, true},
    {"--submitted", GRADES & ~COMMAND_SELFTEST, true},
    {"--coverage", MANY, false},
    {"--explore", COMMAND_TEST, false},
    {"--branch", COMMAND_REPLAY | TELLS, true},
    {"-o", COMMAND_VIEW, true},
    {"--format", COMMAND_VIEW, true},
    {"--html", COMMAND_LINCHECK, true},
    {"--patch", COMMAND_MUTANTS, true},
    {"--cage", GRADES | COMMAND_BUILD, true},
    {"--driver", COMMAND_SWEEP, true},
    {"--hosts", COMMAND_SWEEP, true},
    {"--shard", COMMAND_SWEEP, true},
    {"--shard-seeds", COMMAND_SWEEP, true},
    {"--shard-timeout", COMMAND_SWEEP, true},
    {"--plan-only", COMMAND_SWEEP, false},
    {"--expand", COMMAND_RUBRIC, false},
    {"--against", COMMAND_SIMILAR, false},
    {"--base", COMMAND_SIMILAR, true},
    {"--whole", COMMAND_LINCHECK, false},
    {"--quiet", COMMAND_LINCHECK | COMMAND_DATADRIVEN, false},
    {"--rewrite", COMMAND_DATADRIVEN, false},
    {"--initial", COMMAND_LINCHECK, true},
    {"--steps", COMMAND_LINCHECK, true},
    {"--memory", COMMAND_LINCHECK, true},
    {"--verbose", MANY | COMMAND_REPLAY | COMMAND_SWEEP | COMMAND_MERGE, false},
    {"--fail-fast", COMMAND_TEST | COMMAND_RUN | COMMAND_SWEEP, false},
    {"--no-color", PLAYS | COMMAND_LINCHECK | COMMAND_DATADRIVEN, false},
    {"--help", -1, false},
    {"-h", -1, false},
};
enum { OPTIONS = sizeof(table) / sizeof(table[0]) };

/* Does the argument name the option, as "--name", "--name=value" or "-jN"? */
static bool names_option(const char *argument, const struct option *option)
{
    size_t length = strlen(option->name);
    if (strncmp(argument, option->name, length) != 0) {
        return false;
    }
    if (argument[length] == '\0' || argument[length] == '=') {
        return true;
    }
    return option->name[1] != '-' && option->has_value;
}

static const struct option *find(enum command command, const char *argument)
{
    const struct option *elsewhere = NULL;
    const struct option *nearest = NULL;
    for (size_t i = 0; i < OPTIONS; i++) {
        const struct option *option = &table[i];
        bool here = (option->commands & (int)command) != 0;
        if (names_option(argument, option)) {
            if (here) {
                return option;
            }
            elsewhere = option;
        }
        if (here && (!nearest || edit_distance(argument, option->name) <
                                     edit_distance(argument, nearest->name))) {
            nearest = option;
        }
    }
    if (elsewhere) {
        complain("option %s does not belong to this command (see its --help)",
                 elsewhere->name);
    } else {
        complain("there is no option '%s'; nearest: %s", argument,
                 nearest ? nearest->name : "--help");
    }
    return NULL;
}

/* The value of the option argv[*i]: behind its "=", or the next argument. */
static const char *value_of(const struct option *option, int argc, char **argv,
                            int *i)
{
    const char *rest = argv[*i] + strlen(option->name);
    if (rest[0] == '=') {
        return rest + 1;
    }
    if (rest[0] != '\0') {
        return rest; /* -j4 */
    }
    if (*i + 1 >= argc || strncmp(argv[*i + 1], "--", 2) == 0) {
        complain("option %s needs a value", option->name);
        return NULL;
    }
    *i += 1;
    return argv[*i];
}

static bool parse_option(struct options *options, int argc, char **argv, int *i)
{
    const struct option *option = find(options->command, argv[*i]);
    if (!option) {
        return false;
    }
    if (!option->has_value) {
        if (argv[*i][strlen(option->name)] == '=') {
            complain("option %s takes no value", option->name);
            return false;
        }
        option_store_flag(option->name, options);
        return true;
    }
    const char *value = value_of(option, argc, argv, i);
    return value && option_store(option->name, value, options);
}

/* ---- The command line ---------------------------------------------------*/

static void set_defaults(struct options *options)
{
    long cpus = sysconf(_SC_NPROCESSORS_ONLN);
    options->seed = 1;
    options->seeds = 1;
    options->search.servers = 3;
    options->search.depth = 7;
    options->search.commands = 2;
    options->search.faults = 1;
    options->search.states = 100000;
    options->parallel = cpus > 0 ? (int)cpus : 1;
    if (options->parallel > OPTIONS_PARALLEL_MAX) {
        options->parallel = OPTIONS_PARALLEL_MAX;
    }
    if (options->command & (COMMAND_BENCH | COMMAND_MUTANTS)) {
        options->seeds = OPTIONS_MANY_SEEDS;
    }
    options->mixed = (options->command & GRADES) != 0;
}

static bool check_real(const struct options *options)
{
    const struct {
        bool given;
        const char *name, *why;
    } others[] = {
        {options->policy_given, "--policy",
         "the system schedules real threads"},
        {options->verify, "--verify", "real threads run differently each time"},
        {options->every_access, "--every-access",
         "the system schedules real threads"},
        {options->explain_path != NULL, "--explain",
         "real threads run differently each time"},
        {options->judge, "--judge", "real threads run differently each time"},
        {options->race, "--race", "it observes simulated threads"},
    };
    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        if (options->real && others[i].given) {
            complain("--real cannot be combined with %s: %s", others[i].name,
                     others[i].why);
            return false;
        }
    }
    if (!options->real && (options->command & RUNS) && sim_only_real()) {
        complain("this program was built for the thread sanitizer: it can only "
                 "run 'test --real'");
        return false;
    }
    return true;
}

/* A run would ignore all from the first number on that does not rise. */
static bool is_branch(const char *path)
{
    uint64_t before = 0;
    while (*path >= '1' && *path <= '9') {
        char *end;
        uint64_t number = strtoull(path, &end, 10);
        if (number <= before || number == UINT64_MAX) {
            return false;
        }
        if (*end != '.') {
            return *end == '\0';
        }
        before = number;
        path = end + 1;
    }
    return false;
}

static bool check_branches(const struct options *options)
{
    const char *path = options->branch;
    if (path && (!is_branch(path) || options->verify)) {
        complain("--branch '%s': must be numbers and dots, as 'test --explore' "
                 "prints them, and without --verify",
                 path);
        return false;
    }
    if (options->judge && (options->explore || path)) {
        complain("--judge cannot be combined with --explore or --branch: a "
                 "judge follows one run from its seed");
        return false;
    }
    if (options->explore &&
        (options->real || options->verify || options->log_topics ||
         options->tape_path || options->trace_path)) {
        complain("--explore is for sweeps, without --real, --verify, --log, "
                 "--tape and --trace: replay the branch that fails");
        return false;
    }
    return true;
}

static bool check_together(const struct options *options)
{
    if (!check_real(options) || !check_branches(options)) {
        return false;
    }
    if (options->command == COMMAND_SEARCH && options->policy > SIM_STALL) {
        complain("--policy %s: search takes random, fifo or pct",
                 policy_text(options->policy));
        return false;
    }
    if (options->seed > UINT64_MAX - (options->seeds - 1)) {
        complain("--seed %" PRIu64 " --seeds %" PRIu64
                 ": the last seed would exceed %" PRIu64,
                 options->seed, options->seeds, UINT64_MAX);
        return false;
    }
    return true;
}

bool options_parse(struct options *options, int argc, char **argv)
{
    bool only_names = false;
    *options = (struct options){.program = argc > 0 ? argv[0] : "raftlab"};
    if (argc < 2) {
        complain("a command is needed: new, list, test, run, replay, view, "
                 "grade, debug, explain, build, flags, doctor, lincheck, "
                 "datadriven, "
                 "bench or help");
        return false;
    }
    if (!options_command(argv[1], &options->command)) {
        return false;
    }
    set_defaults(options);
    options->names = (const char *const *)(argv + 2);
    for (int i = 2; i < argc; i++) {
        if (!only_names && strcmp(argv[i], "--") == 0) {
            only_names = true;
        } else if (only_names || argv[i][0] != '-' || argv[i][1] == '\0') {
            argv[2 + options->name_count++] = argv[i];
        } else if (!parse_option(options, argc, argv, &i)) {
            return false;
        }
    }
    return check_together(options);
}
