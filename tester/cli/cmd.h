/* cmd.h - how a command of raftlab describes itself.
 * Layer: tester/cli, which no other folder includes. Not thread-safe.
 *
 * To add a command x, define command_x in cmd_x.c and add a row to
 * commands.def. The parser and the help read the descriptors; the man page, the
 * completion script and docs/commands.md are made from the help. */
#ifndef TESTER_CLI_CMD_H
#define TESTER_CLI_CMD_H

#include <stddef.h>
#include <stdio.h>

#include "tester/run/setup/file_kinds.h"
#include "tester/run/setup/options.h"

struct option_row {
    const char *name, *alias; /* with their dashes; alias may be NULL */
    const char *value; /* its name in the help; NULL: the option takes none */
    const char *help;
    /* False: the text is wrong, and one line was printed. */
    bool (*store)(const struct option_row *row, const char *text,
                  struct options *options);
    size_t field, size;   /* the member of struct options that it sets */
    size_t given;         /* a bool that it also sets; 0: none */
    uint64_t least, most; /* of a number */
    bool repeats;         /* each of several files applies */
    /* The kind of the file that it writes, for command_guard(). If that depends
     * on other options, the function tells it, or returns NULL for none. */
    const struct file_kind *kind;
    const struct file_kind *(*kind_for)(const struct options *options);
    const struct option_row *more; /* in place of all that: a shared list */
};

bool store_flag(const struct option_row *, const char *, struct options *);
bool store_text(const struct option_row *, const char *, struct options *);
bool store_output(const struct option_row *, const char *, struct options *);
bool store_number(const struct option_row *, const char *, struct options *);
bool store_policy(const struct option_row *, const char *, struct options *);

/* Is the option's value a file or a folder, or can it be one? */
bool option_names_file(const struct option_row *row);

/* Rows. The help comes last; .alias = "..." and OPT_GIVEN() may follow it. */
/* clang-format off */
#define OPT_CUSTOM(word, what, function, ...) \
    {.name = (word), .value = (what), .store = (function), .help = __VA_ARGS__}
#define OPT_FIELD(member) .field = offsetof(struct options, member)
#define OPT_GIVEN(member) .given = offsetof(struct options, member)
#define OPT_WORD(word, only_value, member, ...) \
    OPT_CUSTOM(word, only_value, store_flag, __VA_ARGS__, OPT_FIELD(member))
#define OPT_FLAG(word, member, ...) OPT_WORD(word, NULL, member, __VA_ARGS__)
#define OPT_TEXT(word, what, member, ...) \
    OPT_CUSTOM(word, what, store_text, __VA_ARGS__, OPT_FIELD(member))
/* The name of a file that the command writes, and its struct file_kind. */
#define OPT_WRITES_FILE(word, what, member, its_kind, ...) \
    OPT_CUSTOM(word, what, store_output, __VA_ARGS__, OPT_FIELD(member), .kind = &(its_kind))
/* The command must claim each file that it may replace there: util/outputs.h. */
#define OPT_WRITES_FOLDER(word, what, member, ...) \
    OPT_CUSTOM(word, what, store_output, __VA_ARGS__, OPT_FIELD(member))
#define OPT_NUMBER(word, what, member, from, to, ...) \
    OPT_CUSTOM(word, what, store_number, __VA_ARGS__, OPT_FIELD(member), \
        .size = sizeof(((struct options *)0)->member), .least = (from), .most = (to))

#define OPT_OUTPUT(what, its_kind, ...) \
    OPT_WRITES_FILE("-o", what, output_path, its_kind, __VA_ARGS__, .alias = "--out")
#define OPT_OUTPUT_FOLDER(what, text) \
    OPT_WRITES_FOLDER("-o", what, output_path, text, .alias = "--out")
#define OPT_SEED(text) \
    OPT_NUMBER("--seed", "N", seed, 0, UINT64_MAX, text, OPT_GIVEN(seed_given))
#define OPT_SEEDS(text) \
    OPT_NUMBER("--seeds", "K", seeds, 1, OPTIONS_SEEDS_MAX, text, OPT_GIVEN(seeds_given))
#define OPT_SECONDS(word, member, text) \
    OPT_NUMBER(word, "S", member, 1, OPTIONS_TIME_LIMIT_S_MAX, text)

/* If two rows of a command have the same name, the first wins. */
#define OPT_ALSO(list) {.more = (list)}
#define OPT_LIST(...)  {__VA_ARGS__, {.name = NULL}}
/* clang-format on */

/* Lists and texts that several commands share: shared_options.c. */
extern const struct option_row impl_option[], jobs_option[], color_option[],
    state_option[], branch_option[], check_options[], run_options[],
    watch_options[], report_options[], suite_options[], story_options[],
    page_options[], spare_option[], lines_option[], course_option[],
    own_tests_option[], rubric_options[], cage_option[], deadline_option[],
    terms_options[], std_option[], records_options[], class_options[],
    fault_options[];
extern const char about_names[], about_verdicts[], about_faults[];

/* Has the command line an option that chooses tests, or says how they run? */
bool terms_options_are_given(void);

/* Store an option of a batch that names no file; the options borrow the value.
 * False: one line was printed. */
bool terms_option_store(const char *name, const char *value,
                        struct options *options);

struct command {
    const char *summary; /* for the overview */
    const char *usage;   /* a line for each form, without "raftlab" */
    /* The help wraps each line of these, unless it is indented. */
    const char *about;                /* before the options */
    const char *notes[3];             /* after them */
    void (*print_more)(void);         /* of a topic, in place of the options */
    const struct option_row *options; /* may be NULL */
    struct options defaults;
    /* How its output is fitted to the screen: util/terminal.h. */
    enum { OUTPUT_AS_IT_IS, OUTPUT_WRAPPED, OUTPUT_PAGED } output;
    /* Whose tests it needs, unless --lab says: run/setup/lab_program.h. */
    enum {
        SUBJECT_COURSE, /* those of the course's only lab, or else of all */
        SUBJECT_NAMES,  /* those of the lab that its names belong to */
        SUBJECT_RAFT,
        SUBJECT_NONE, /* none, even with --lab */
    } subject;
    /* Adds options from a file, before the program of a lab is chosen. It may
     * be NULL. False: one line was printed. */
    bool (*recall)(const struct command *command, struct options *options);
    int (*run)(const struct options *options); /* returns the exit status */
};

/* A row of commands.def. The list ends with a row that has neither name nor
 * group. */
struct command_row {
    const char *group, *name;
    const struct command *command; /* NULL: a handout leaves it out */
    bool for_staff;
};
extern const struct command_row command_rows[];

/* NULL: there is no such command, and one line was printed. */
const struct command *command_find(const char *word);

/* Is the word, with or without dashes, the name of one of fault_options? */
bool is_fault_word(const char *word);

/* Fill in a command's rows, shared lists included, and return their number. */
enum { COMMAND_OPTIONS_MAX = 64 };
size_t command_options(const struct command *command,
                       const struct option_row **rows);

/* Parse argv, which is reordered and which *options borrows. NULL: the usage is
 * wrong, and one line was printed. */
const struct command *command_parse(struct options *options, int argc,
                                    char **argv);

/* The options that command_parse() has found, in their order. The list is
 * static and ends with a NULL row. */
struct given_option {
    const struct option_row *row;
    const char *value; /* NULL for a flag */
};
const struct given_option *command_given(void);

/* Spare the files that the command line names as inputs, and claim those that
 * it names as outputs (util/outputs.h). False: one line was printed. */
bool command_guard(const struct command *command,
                   const struct options *options);

void command_print_help(const struct command *command);

/* List the few commands that a newcomer needs. */
void command_print_first(FILE *to);

/* ---- told_faults.c, for "run" and "hunt" ----------------------------------*/

/* The first of fault_options on the command line; NULL: there is none. */
const char *fault_option_given(void);

/* Write the scenario of these options to `path`, or keep it if that is NULL.
 * Then call `play` with options that name the file, and return its status. */
int faults_play(const struct options *options, const char *path,
                int (*play)(const struct options *options));

/* ---- Other commands ------------------------------------------------------*/

/* The command "run" continues as "test". */
int cmd_test(const struct options *options);

/* Not for people: a worker of the grader (tester/grade/worker.h), and the
 * process that "debug" runs in gdb. */
int cmd_task(int argc, char **argv);
#define CMD_HERE_NAME "run-here"
_Noreturn void cmd_here(int argc, char **argv);

/* Nor is this, which a handout lacks. "TOP" connects a learner's folder to this
 * program, for lab.mk. "FOLDER SOURCES" writes a lab of a handout, whose
 * description is on standard input, with the handout's "std". */
#define CMD_FOLDER_NAME "write-folder"
int cmd_folder(int argc, char **argv) __attribute__((weak));

/* Nor is this, by which lab.mk chooses a solution's files as a grade does:
 *
 *     choose-files ACTION RUBRIC LAB FOLDER FILES [LAB FOLDER FILES]...
 *
 * The first lab needs the others (intake/workplace.h), and an empty RUBRIC
 * means its built-in one. ACTION is the name of a zip file to write, or one of
 * these:
 *
 *   list     prints "all:HASH", and for each file KIND:PLACE:KEY:HASH:PATH.
 * KIND is c, c++ or included, and PLACE is own or other. A HASH changes when
 * the plug-in or the file's object must be built again. If nothing can be
 * chosen, it prints nothing. explain  prints why, or names the files that were
 * left out. */
#define CMD_CHOOSE_NAME "choose-files"
int cmd_choose(int argc, char **argv);

/* Nor is this, for lab.mk after a file in C or C++ has not compiled:
 *
 *     other-dialect c|c++ STD
 *
 * It prints the flag of the other dialect, a blank, and the line to show if the
 * file compiles with that flag. It fails if CC would misread that dialect. */
#define CMD_OTHER_DIALECT_NAME "other-dialect"
int cmd_other_dialect(int argc, char **argv);

#endif
