/* cmd_new.c - raftlab new: a folder in which to write a Raft.
 * Layer: tester/cli. Copies files of examples/, which lie where the headers
 * are: in the sources, or where make install puts them. */
#include "tester/cli/cmd.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tester/run/cage/plugin_flags.h"
#include "tester/run/rubric/course.h"
#include "tester/run/setup/course_start.h"
#include "tester/util/program_path.h"
#include "tester/util/text.h"

struct file {
    const char *from; /* below the root of the headers; NULL: write_flags() */
    const char *to;
};

/* Each list ends with the flags. */
static const struct file lab_files[] = {
    {"course/labs/raft/raft.c", "raft.c"},
    {"examples/raft/raft.c", "election.c"},
    {"examples/what-if.json", "what-if.json"},
    {"examples/new/Makefile", "Makefile"},
    {"course/handout/lab.mk", "lab.mk"},
    {"examples/new/gitignore", ".gitignore"},
    {"course/handout/launch.json", ".vscode/launch.json"},
    {"course/handout/tasks.json", ".vscode/tasks.json"},
    {NULL, "compile_flags.txt"},
};
static const struct file cxx_files[] = {
    {"course/labs/raft/raft.cpp", "raft.cpp"},
    {"examples/what-if.json", "what-if.json"},
    {"examples/new/Makefile", "Makefile"},
    {"course/handout/lab.mk", "lab.mk"},
    {"examples/new/gitignore", ".gitignore"},
    {"course/handout/launch.json", ".vscode/launch.json"},
    {"course/handout/tasks.json", ".vscode/tasks.json"},
    {NULL, "compile_flags.txt"},
};
static const struct file host_files[] = {
    {"examples/hostkit/adapter.c", "adapter.c"},
    {"examples/hostkit/libraft.c", "libraft.c"},
    {"examples/hostkit/Makefile", "Makefile"},
    {"examples/new/gitignore", ".gitignore"},
    {NULL, "compile_flags.txt"},
};

/* In a Makefile, "$()" is nothing, and keeps a backslash from escaping. */
static void write_for_make(const char *text, FILE *to)
{
    for (; *text != '\0'; text++) {
        fputs(*text == '$' ? "$" : *text == '#' ? "$()\\" : "", to);
        fputc(*text, to);
    }
}

/* Copy a text file; the line of the Makefile that says where raftlab is gets
 * the path of this program. Errors are left in the streams and errno. */
static void copy_lines(FILE *from, FILE *to)
{
    char *line = NULL;
    size_t room = 0;
    while (getline(&line, &room, from) >= 0) {
        if (strcmp(line, "RAFTLAB ?= raftlab\n") == 0) {
            char *directory = program_directory();
            fputs("RAFTLAB ?= ", to);
            write_for_make(directory, to);
            fputs("/raftlab\n", to);
            free(directory);
        } else {
            fputs(line, to);
        }
    }
    free(line);
}

/* For clangd, which wants one word in each line. */
static void write_flags(FILE *to, bool cxx)
{
    char *root = program_root();
    const char *flags = cxx ? FLAG_CXX_DIALECT " -Wall" : plugin_flags(false);
    for (const char *at = flags; *at != '\0'; at++) {
        fputc(*at == ' ' ? '\n' : *at, to);
    }
    fprintf(to, "\n-x%s\n-isystem\n%s\n", cxx ? "c++" : "c", root);
    free(root);
}

/* False: one line was printed, and there is no new file. */
static bool copy(const char *from, const char *to, bool cxx)
{
    FILE *in = from ? fopen(from, "r") : NULL;
    if (from && !in) {
        complain("cannot read %s: %s", from, strerror(errno));
        return false;
    }
    FILE *out = fopen(to, "wx"); /* never over a file that exists */
    if (!out) {
        complain("cannot write %s: %s", to, strerror(errno));
        if (in) {
            fclose(in);
        }
        return false;
    }
    bool read = true;
    if (in) {
        copy_lines(in, out);
        read = !ferror(in);
        fclose(in);
    } else {
        write_flags(out, cxx);
    }
    errno = 0;
    bool written = !ferror(out);
    written &= fclose(out) == 0;
    if (!read || !written) {
        complain("cannot %s %s%s%s", read ? "write" : "read", read ? to : from,
                 errno ? ": " : "", errno ? strerror(errno) : "");
        unlink(to);
        return false;
    }
    return true;
}

/* All files, or none. */
static bool copy_all(const char *root, const char *folder,
                     const struct file *files)
{
    size_t done = 0;
    char *settings = text_of("%s/.vscode", folder);
    bool ok = files == host_files || mkdir(settings, 0777) == 0;
    if (!ok) {
        complain("cannot write %s: %s", settings, strerror(errno));
    }
    while (ok && (done == 0 || files[done - 1].from)) {
        char *from =
            files[done].from ? text_of("%s/%s", root, files[done].from) : NULL;
        char *to = text_of("%s/%s", folder, files[done].to);
        ok = copy(from, to, files == cxx_files);
        done += ok;
        free(from);
        free(to);
    }
    while (!ok && done > 0) {
        char *path = text_of("%s/%s", folder, files[--done].to);
        unlink(path);
        free(path);
    }
    if (!ok) {
        rmdir(settings);
    }
    free(settings);
    return ok;
}

static bool is_empty(DIR *directory)
{
    int entries = 0;
    while (readdir(directory)) {
        entries++;
    }
    return entries == 2; /* . and .. */
}

/* Make the folder, or take one that is empty. False: one line was printed. */
static bool make_folder(const char *folder, bool *made)
{
    *made = mkdir(folder, 0777) == 0;
    if (*made) {
        return true;
    }
    int error = errno;
    DIR *directory = error == EEXIST ? opendir(folder) : NULL;
    bool empty = directory && is_empty(directory);
    if (directory) {
        closedir(directory);
    }
    if (directory && !empty) {
        complain("new: %s is not empty; name a new folder", folder);
    } else if (!directory) {
        complain("new: cannot make the folder %s: %s", folder, strerror(error));
    }
    return empty;
}

static int cmd_new(const struct options *options)
{
    bool made = false;
    if (options->name_count != 1) {
        complain("new takes the name of one folder, as in: raftlab new mine");
        return STATUS_USAGE;
    }
    if (options->new_course && options->new_host) {
        complain("new takes --course or --host, but not both");
        return STATUS_USAGE;
    }
    if (options->cxx && (options->new_course || options->new_host)) {
        complain("new takes --c++ without --course or --host\nfor a library in "
                 "C++, rename adapter.c to adapter.cpp");
        return STATUS_USAGE;
    }
    const char *folder = options->names[0];
    if (!make_folder(folder, &made)) {
        return STATUS_USAGE;
    }
    char *root = program_root();
    bool ok = options->new_course ? course_start(folder)
                                  : copy_all(root, folder,
                                             options->new_host ? host_files
                                             : options->cxx    ? cxx_files
                                                               : lab_files);
    free(root);
    if (ok && options->new_course) {
        char *quoted = text_for_shell(folder);
        printf("Edit %s/" COURSE_FILE ", and keep the folder from students: "
               "it holds your secrets.\nThen run: raftlab handout DEST "
               "--course %s\n",
               folder, quoted);
        free(quoted);
    } else if (ok && options->new_host) {
        char *quoted = text_for_shell(folder);
        printf("%s/adapter.c is yours to write; libraft.c beside it is an "
               "example (docs/hosting.md).\nName your library in the Makefile, "
               "then run: cd %s && make\n",
               folder, quoted);
        free(quoted);
    } else if (ok) {
        char *quoted = text_for_shell(folder);
        printf("%s/%s.\nBegin with: cd %s && make 2A\n", folder,
               options->cxx ? "raft.cpp is yours to write"
                            : "raft.c is yours to write; election.c beside it "
                              "is an example",
               quoted);
        free(quoted);
    } else if (made) {
        rmdir(folder);
    }
    return ok ? STATUS_PASSED : STATUS_USAGE;
}

static const struct option_row option_rows[] = OPT_LIST(
    OPT_FLAG("--c++", cxx, "start with raft.cpp instead (docs/cpp.md)"),
    OPT_FLAG("--course", new_course,
             "start a course instead (docs/courses.md)"),
    OPT_FLAG("--host", new_host,
             "start an adapter for a Raft library instead (docs/hosting.md)"));

const struct command command_new = {
    .summary =
        "create a folder in which to write a Raft, an adapter or a course",
    .usage = "new [--c++] FOLDER\nnew --host FOLDER\nnew --course FOLDER",
    .about =
        "Creates FOLDER, which must be new or empty, with these files:\n\n"
        "  raft.c        the skeleton to complete; it compiles, but fails part "
        "2A\n"
        "  election.c    an example: the smallest Raft that passes part 2A\n"
        "  what-if.json  an example scenario for 'raftlab run'\n"
        "  Makefile      with lab.mk; 'make help' lists the targets\n\n"
        "It also gets compile_flags.txt for clangd, and .vscode for debugging "
        "in VS Code.\n\n"
        "Example:\n"
        "  raftlab new mine && cd mine && make 2A",
    .options = option_rows,
    .run = cmd_new,
};
