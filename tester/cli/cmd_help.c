/* cmd_help.c - raftlab help and raftlab version.
 * Layer: tester/cli. All help comes from the descriptors of cmd.h. */
#include "tester/cli/cmd.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tester/util/program_path.h"
#include "tester/util/terminal.h"
#include "tester/util/text.h"

enum { WIDTH = 79, HELP_COLUMN = 24 };

static void print_section(const char *text)
{
    if (text) {
        print_wrapped(WIDTH, text_of("\n%s%s", text,
                                     text_ends_with(text, "\n") ? "" : "\n"));
    }
}

void command_print_help(const struct command *command)
{
    const struct option_row *rows[COMMAND_OPTIONS_MAX];
    size_t count = command->print_more ? 0 : command_options(command, rows);
    for (const char *form = command->usage; *form != '\0';) {
        int length = (int)strcspn(form, "\n");
        printf("%-6s raftlab %.*s\n", form == command->usage ? "usage:" : "",
               length, form);
        form += length + (form[length] == '\n');
    }
    print_section(command->about);
    print_section(command->print_more ? NULL : "Options:");
    for (size_t i = 0; i < count; i++) {
        const struct option_row *row = rows[i];
        char *name =
            text_of("  %s%s%s %s", row->name, row->alias ? ", " : "",
                    row->alias ? row->alias : "", row->value ? row->value : "");
        bool fits = strlen(name) + 2 <= HELP_COLUMN;
        if (!fits) {
            puts(name);
        }
        print_wrapped(WIDTH, text_of("%-*s%s\n", HELP_COLUMN, fits ? name : "",
                                     row->help));
        free(name);
    }
    for (const char *const *note = command->notes; *note; note++) {
        print_section(*note);
    }
    if (command->print_more) {
        command->print_more();
    }
}

void command_print_first(FILE *to)
{
    static const char *const first[] = {"play",    "new",    "next",  "test",
                                        "explain", "replay", "why",   "grade",
                                        "debug",   "run",    "doctor"};
    fputc('\n', to);
    for (const struct command_row *row = command_rows; row->group || row->name;
         row++) {
        for (size_t i = 0; i < sizeof(first) / sizeof(first[0]); i++) {
            if (row->command && strcmp(row->name, first[i]) == 0) {
                fprintf(to, "  %-8s  %s\n", row->name, row->command->summary);
            }
        }
    }
    fputs("\n'raftlab help' lists all commands, and 'raftlab help COMMAND' "
          "explains one.\n",
          to);
}

/* The whole help of "run" would bury these options among its others. */
static const struct command faults_topic = {
    .usage = "run --drop 20% --delay 5-50ms --partition 0,1@2s-5s --seed 7",
    .about = about_faults,
    .options = fault_options,
};

static void print_steps(void)
{
    steps_print(stdout);
}

static const struct command steps_topic = {
    .usage = "run FILE.json [OPTIONS]",
    .about =
        "These are the steps of a scenario (docs/scenario-reference.md), each "
        "with its keys, an example, and what that example does. Keys in "
        "brackets are optional.\n\n"
        "To write a timed scenario, save some faults with 'raftlab run "
        "--partition leader@2s-5s -o FILE.json', and add steps in the order of "
        "their times. at_ns counts nanoseconds, so 2000000000 is 2 s. A server "
        "may then be \"leader\", \"old-leader\", \"follower\" or "
        "\"follower2\". Changes of members, transfers and reads need --lab "
        "fullraft, and the calls of clerks need a service.",
    .print_more = print_steps,
};

static const struct command *find_topic(const char *word)
{
    if (strcmp(word, "steps") == 0) {
        return &steps_topic;
    }
    return strcmp(word, "faults") == 0 || is_fault_word(word)
               ? &faults_topic
               : command_find(word);
}

static int cmd_help(const struct options *options)
{
    if (options->name_count > 0) {
        const struct command *command = find_topic(options->names[0]);
        if (command) {
            command_print_help(command);
        }
        return command ? STATUS_PASSED : STATUS_USAGE;
    }
    puts("raftlab - run and grade a Raft for the 6.824 labs, "
         "deterministically\n\nusage: raftlab COMMAND [NAMES] [OPTIONS]");
    bool in_handout = program_is_in_handout();
    if (in_handout) {
        print_section("In the folder of a lab, make runs these commands on "
                      "your code; 'make help-all' lists its targets.");
    }
    for (const struct command_row *row = command_rows; row->group || row->name;
         row++) {
        if (row->group) {
            printf("\n%s:\n", row->group);
        } else if (row->command && !(in_handout && row->for_staff)) {
            printf("  %-10s  %s\n", row->name, row->command->summary);
        }
    }
    print_section("A Raft implements the functions of raftapi/raftapi.h; test "
                  "yours with 'raftlab test 2A --impl raft.c'. The same code "
                  "and seed always give the same run.\n\n"
                  "If an option names a second file, that one replaces the "
                  "first, and a note says so. Both apply only if the option's "
                  "help says to repeat it.\n\n"
                  "Unless a command's help says otherwise, the exit status is "
                  "0 if everything passed, 1 if something failed, 2 for wrong "
                  "usage or set-up, and 130 after an interrupt.");
    return STATUS_PASSED;
}

static int cmd_version(const struct options *options)
{
    (void)options;
    puts("raftlab " RAFTLAB_VERSION);
    return STATUS_PASSED;
}

const struct command command_help = {
    .summary = "list the commands, or explain one: raftlab help COMMAND",
    .usage = "help [COMMAND]",
    .output = OUTPUT_PAGED,
    .run = cmd_help,
};

const struct command command_version = {
    .summary = "print the version",
    .usage = "version",
    .run = cmd_version,
};
