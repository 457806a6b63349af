/* cmd_new.c - raftlab new: a folder in which to solve labs.
 * Layer: tester/cli. */
#include "tester/cli/cmd.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tester/run/rubric/course.h"
#include "tester/run/rubric/description.h"
#include "tester/run/setup/course_start.h"
#include "tester/run/setup/starter.h"
#include "tester/util/files.h"
#include "tester/util/program_path.h"
#include "tester/util/text.h"

/* Make the folder, or take one that is empty. False: one line was printed. */
static bool make_folder(const char *folder, bool *made)
{
    *made = mkdir(folder, 0777) == 0;
    if (*made) {
        return true;
    }
    int error = errno;
    int entries = error == EEXIST ? folder_count(folder) : -1;
    if (entries > 0) {
        complain("new: %s is not empty; name a new folder", folder);
    } else if (entries < 0) {
        complain("new: cannot make the folder %s: %s", folder, strerror(error));
    }
    return entries == 0;
}

/* False: one line was printed. */
static bool check_usage(const struct options *options)
{
    const char *lab = options->grade.lab;
    bool is_other = options->new_course || options->new_host;
    if (options->name_count != 1) {
        complain("new takes the name of one folder, as in: raftlab new mine");
    } else if (options->new_protocol &&
               (lab || is_other || options->new_update)) {
        complain(
            "new takes --protocol with no other options than --c++ and --std");
    } else if (options->new_course && options->new_host) {
        complain("new takes --course or --host, but not both");
    } else if (options->cxx && is_other) {
        complain("new takes --c++ without --course or --host\nfor a library in "
                 "C++, rename adapter.c to adapter.cpp");
    } else if (lab && is_other) {
        complain("new takes --lab without --course or --host");
    } else if (options->new_update &&
               (lab || is_other || options->cxx || options->dialect.is_typed)) {
        complain("new takes --update without other options");
    } else if (lab && !shipped_lab(lab)) {
        char *names = shipped_lab_names();
        complain("new: '%s' is not among the labs that can be added:%s", lab,
                 names);
        free(names);
    } else {
        return true;
    }
    return false;
}

/* A learner answers to no grader, so an old compiler need not stop the start.
 */
static enum dialect choose_dialect(const struct options *options)
{
    if (options->dialect.is_typed) {
        return options->dialect.value;
    }
    return !options->new_course &&
                   dialect_is_beyond(DIALECT_C23, compiler_version(false))
               ? DIALECT_C11
               : DIALECT_C23;
}

static void explain_dialect(const struct options *options, enum dialect dialect)
{
    if (!options->dialect.is_typed && dialect != DIALECT_C23) {
        printf("This folder uses C11 and C++20, because %s misreads C23.\n",
               compiler_version(false).name);
    }
}

/* ---- A learner's folder ---------------------------------------------------*/

/* Write a lab at the top, or below it if there is one. Returns its folder for
 * the caller to free, or NULL after printing one line. */
static char *add_lab(const char *top, const json_t *lab, bool cxx,
                     enum dialect dialect)
{
    const char *name = member_text(lab, "name");
    bool is_first = !file_exists(top, "lab.mk"), made = false;
    if (!is_first && lab == starter_top_lab(top)) {
        complain("new: %s is the lab %s already", top, name);
        return NULL;
    }
    char *folder = is_first                ? text_of("%s", top)
                   : strcmp(top, ".") == 0 ? text_of("%s", name)
                                           : text_of("%s/%s", top, name);
    if (make_folder(folder, &made) &&
        (is_first ? starter_first_lab(folder, lab, cxx, dialect)
                  : starter_later_lab(folder, lab, cxx))) {
        return folder;
    }
    if (made) {
        rmdir(folder);
    }
    free(folder);
    return NULL;
}

static void print_first_step(const char *folder, const json_t *lab, bool cxx)
{
    char *quoted = text_for_shell(folder);
    printf("Read %s/README.md, which explains the lab.\nYou write", folder);
    for (size_t i = 0; member_at(lab, "skeleton", i); i++) {
        const char *name = description_word(lab, "skeleton", i);
        bool is_last = !member_at(lab, "skeleton", i + 1);
        printf("%s %s%s",
               i == 0    ? ""
               : is_last ? " and"
                         : ",",
               name, cxx && text_ends_with(name, ".c") ? "pp" : "");
    }
    printf(", and %sDEBUGGING.md helps when a test fails.\n",
           file_exists(folder, "DEBUGGING.md") ? "" : "../");
    if (file_exists(folder, "election.c")) {
        puts("election.c solves part 2A, so open it only if you are stuck.");
    }
    if (member_is(lab, "name", "raft") && !file_exists(folder, "../lab.mk")) {
        puts("If threads or RPCs are new to you, \"make lab NAME=0-warmup\" "
             "adds a warm-up.");
    }
    printf("Begin with: cd %s && make next\n", quoted);
    free(quoted);
}

/* A new folder also gets the labs that the wanted one builds on. */
static bool new_lab(const char *top, const struct options *options)
{
    const char *name = options->grade.lab ? options->grade.lab : "raft";
    const json_t *lab = shipped_lab(name);
    bool is_new = !options->grade.lab || !file_exists(top, "lab.mk"),
         made = false;
    if (!is_new && options->dialect.is_typed) {
        complain("new takes --std only for a new folder; a later lab gets the "
                 "dialect of %s/Makefile",
                 top);
        return false;
    }

    enum dialect dialect = choose_dialect(options);
    bool ok = is_new ? make_folder(top, &made) : starter_can_connect(top);
    bool needs_others = is_new && member_at(lab, "needs", 0);
    for (size_t i = 0; ok && is_new && member_at(lab, "needs", i); i++) {
        const json_t *needed = shipped_lab(description_word(lab, "needs", i));
        char *folder = add_lab(top, needed, options->cxx, dialect);
        ok = folder != NULL;
        if (ok) {
            printf("The lab %s runs on your %s, which is in %s.\n", name,
                   member_text(needed, "name"), folder);
        }
        free(folder);
    }
    char *folder = ok ? add_lab(top, lab, options->cxx, dialect) : NULL;
    ok = folder && starter_connect(top);
    if (ok && is_new) {
        explain_dialect(options, dialect);
    }
    if (ok && needs_others) {
        printf("Then go on in %s.\n\n", folder);
        print_first_step(top, starter_top_lab(top), options->cxx);
    } else if (ok) {
        print_first_step(folder, lab, options->cxx);
    } else if (made) {
        rmdir(top);
    }
    free(folder);
    return ok;
}

int cmd_folder(int argc, char **argv)
{
    json_t *lab = argc == 4 ? json_loadf(stdin, 0, NULL) : NULL;
    bool made;
    bool ok = argc == 3 ? starter_connect(argv[2])
                        : lab && make_folder(argv[2], &made) &&
                              starter_handout_lab(argv[2], lab, argv[3],
                                                  dialect_recorded(lab));
    json_decref(lab);
    return ok ? STATUS_PASSED : STATUS_USAGE;
}

/* ---- Courses, adapters and protocols --------------------------------------*/

static bool new_other(const char *folder, const struct options *options)
{
    bool made = false, is_course = options->new_course;
    enum dialect dialect = choose_dialect(options);
    bool ok =
        make_folder(folder, &made) &&
        (is_course           ? course_start(folder, dialect)
         : options->new_host ? starter_host(folder, dialect)
                             : starter_protocol(folder, options->cxx, dialect));
    if (ok) {
        explain_dialect(options, dialect);
    }
    char *quoted = text_for_shell(folder);
    if (ok && is_course) {
        char *program = text_for_shell(options->program);
        printf(
            "Edit %s/" COURSE_FILE ", and keep the folder from students: "
            "it has your secrets.\nThen run: %s handout DEST "
            "--course %s\nAt each deadline, fill a folder in %s/" COURSE_UPLOADS
            ", and run: %s term %s\n",
            folder, program, quoted, folder, program, quoted);
        free(program);
    } else if (ok && options->new_protocol) {
        printf(
            "%s has a small election, for you to replace (docs/protocol.md).\n"
            "To see a bug found, run: cd %s && make hunt BUG=1\n",
            folder, quoted);
    } else if (ok) {
        printf("%s/adapter.c is yours to write; libraft.c beside it is an "
               "example (docs/hosting.md).\nName your library in the Makefile, "
               "then run: cd %s && make\n",
               folder, quoted);
    } else if (made) {
        rmdir(folder);
    }
    free(quoted);
    return ok;
}

/* Returns only if it fails. */
static int add_to_course(const char *folder, const char *lab)
{
    if (lab_built_in(lab)) {
        complain(
            "new: the lab %s is built in; to use it, add \"%s\": {} to the "
            "labs of %s/" COURSE_FILE,
            lab, lab, folder);
        return STATUS_USAGE;
    }
    char *root = program_root();
    char *script = text_of("%s/tools/kit/new_lab.sh", root);
    execl(script, script, folder, lab, (char *)NULL);
    complain("cannot run %s: %s", script, strerror(errno));
    free(script);
    free(root);
    return STATUS_USAGE;
}

static int cmd_new(const struct options *options)
{
    const char *lab = options->grade.lab;
    const char *folder = options->name_count > 0 ? options->names[0] : ".";
    if (lab && options->name_count <= 1 && !options->new_host &&
        !options->cxx && !options->new_update && !options->new_protocol &&
        !options->dialect.is_typed && file_exists(folder, COURSE_FILE)) {
        return add_to_course(folder, lab);
    }
    bool ok =
        check_usage(options) &&
        (options->new_update ? starter_update(folder)
         : options->new_course || options->new_host || options->new_protocol
             ? new_other(folder, options)
             : new_lab(folder, options));
    if (ok && options->new_update) {
        printf("%s now uses this raftlab; 'make help-all' lists its targets.\n",
               folder);
    }
    return ok ? STATUS_PASSED : STATUS_USAGE;
}

static const struct option_row option_rows[] = OPT_LIST(
    OPT_FLAG("--c++", cxx, "start in C++ (docs/cpp.md)"), OPT_ALSO(std_option),
    OPT_TEXT("--lab", "LAB", grade.lab,
             "start with this lab instead of Raft. If FOLDER has a lab, add "
             "FOLDER/LAB, as 'make lab' does. In a course, start a lab of your "
             "own (docs/own-labs.md)"),
    OPT_FLAG("--update", new_update,
             "give an existing folder this raftlab and its make targets; your "
             "sources stay as they are"),
    OPT_FLAG("--course", new_course,
             "start a course instead (docs/courses.md)"),
    OPT_FLAG("--host", new_host,
             "start an adapter for a Raft library instead (docs/hosting.md)"),
    OPT_FLAG("--protocol", new_protocol,
             "start the tests of a protocol of your own instead "
             "(docs/protocol.md)"));

const struct command command_new = {
    .summary = "create a folder for a lab, a protocol, an adapter or a course",
    .usage = "new [--c++] [--lab LAB] FOLDER\nnew --update FOLDER\n"
             "new --protocol [--c++] FOLDER\nnew --host FOLDER\n"
             "new --course FOLDER\nnew --lab NAME [COURSE]",
    .about =
        "Creates FOLDER, which must be new or empty. For Raft, it has these "
        "files:\n\n"
        "  README.md     the text of the Raft lab\n"
        "  DEBUGGING.md  what to do when a test fails\n"
        "  raft.c        the skeleton to complete; it compiles, but fails part "
        "2A\n"
        "  election.c    an example: the smallest Raft that passes part 2A\n"
        "  what-if.json  an example scenario for 'raftlab run'\n"
        "  Makefile      with lab.mk; 'make help' lists the main targets\n\n"
        "It also gets compile_flags.txt for clangd, and .vscode for debugging "
        "in VS Code.\n\n"
        "Examples:\n"
        "  raftlab new mine && cd mine && make next\n"
        "  raftlab new --lab paxos mine",
    .options = option_rows,
    .subject = SUBJECT_NONE,
    .run = cmd_new,
};
