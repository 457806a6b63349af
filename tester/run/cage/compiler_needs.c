/* compiler_needs.c - asks a compiler which files it needs in its cage.
 * Layer: tester/run/cage. See compiler_needs.h. */
#include "tester/run/cage/compiler_needs.h"

#include <stdcountof.h>
#include <stdlib.h>

#include "base/owned.h"
#include "tester/run/cage/compiler.h"
#include "tester/run/cage/compiler_headers.h"
#include "tester/util/append.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

#define SAMPLE "/.raftlab/sample"

/* Put a file's folder first in a list such as PATH, unless it is there. */
static void prepend_folder(char **list, const char *file)
{
    int length = (int)(text_base_name(file) - file) - 1;
    OWNED char *entry = text_of(":%.*s:", length, file);
    OWNED char *entries = text_of(":%s:", *list);
    if (!strstr(entries, entry)) {
        char *longer =
            text_of("%.*s%s%s", length, file, **list ? ":" : "", *list);
        free(*list);
        *list = longer;
    }
}

/* Compile the sample with further options, which end with NULL. The flags that
 * name the copy are left out, because the submission lies there. */
static bool ask(const struct compile_job *job,
                const struct compiler_needs *needs, const char *const *options,
                char **answer)
{
    struct word_list command = {NULL, 0};
    for (size_t i = 0; i < job->flag_count; i++) {
        const char *flag = job->command[i];
        if (strcmp(flag, "-isystem") != 0 && !strstr(flag, PRIVATE_COPY_LINK) &&
            !strstr(flag, job->copy->files)) {
            words_add(&command, flag);
        }
    }
    for (; *options; options++) {
        words_add(&command, *options);
    }

    OWNED char *source = text_of("%s" SAMPLE, job->copy->files);
    OWNED char *output = text_of("-o%s/sample.so", job->copy->scratch);
    words_add(&command, job->is_cxx ? "-xc++" : "-xc");
    words_add(&command, source);
    words_add(&command, output);

    OWNED char *path = text_of("PATH=%s", needs->programs);
    OWNED char *temporary = text_of("TMPDIR=%s", job->copy->scratch);
    bool answers = compiler_ask(
        command.at, (const char *[]){path, temporary, NULL}, answer);

    free(command.at);
    return answers;
}

/* Our own files are in the cage already, or are not needed there. */
static void add_file(const struct compile_job *job,
                     struct compiler_needs *needs, const char *path)
{
    if (!text_begins_with(path, job->copy->scratch)) {
        file_view_add(&needs->view, VIEW_FILE, path);
    }
}

/* ---- Programs -----------------------------------------------------------*/

/* The line is "\tNAME => PATH (0xADDRESS)" or "\tPATH (0xADDRESS)". The cage
 * has neither the dynamic linker's cache nor the /proc that $ORIGIN needs, so
 * LD_LIBRARY_PATH must lead to each library. */
static void add_library(struct compiler_needs *needs, char *line)
{
    static const char arrow[] = " => ";
    char *address = strstr(line, " (0x");
    if (line[0] != '\t' || !address) {
        return;
    }
    *address = '\0';

    char *path = strstr(line, " => /");
    if (path) {
        *path = '\0';
        path += strlen(arrow);
        file_view_add(&needs->view, VIEW_FILE, path);
        prepend_folder(&needs->libraries, path);
    }
    file_view_add(&needs->view, VIEW_FILE, line + 1);
}

/* Add a program, and the libraries that it and its plug-in load (man 8 ld.so).
 * A static program ignores the variables, and only prints its version. */
static void add_program(struct compiler_needs *needs, const char *name,
                        const char *plugin)
{
    OWNED char *path = compiler_find_program(name, true);
    if (!path) {
        return;
    }
    file_view_add(&needs->view, VIEW_FILE, path);

    char *answer, *preload = text_of("LD_PRELOAD=%s", plugin);
    bool answers = compiler_ask(
        (const char *[]){path, "--version", NULL},
        (const char *[]){"LD_TRACE_LOADED_OBJECTS=1", preload, NULL}, &answer);
    for (char *rest = answer, *line; answers && (line = strsep(&rest, "\n"));) {
        add_library(needs, line);
    }

    free(answer);
    free(preload);
}

/* The driver may name TRIPLE-ld, as Debian's gcc 16 does. Only the collect2 of
 * a cross-compiler looks for that name; a native one runs ld (GCC Internals,
 * "collect2"). */
static void add_linker(const struct compile_job *job,
                       struct compiler_needs *needs, const char *plugin)
{
    char *linker;
    if (ask(job, needs, (const char *[]){"-print-prog-name=ld", NULL},
            &linker)) {
        linker[strcspn(linker, "\n")] = '\0';
        add_program(needs, linker, plugin);
        if (text_ends_with(linker, "-ld")) {
            add_program(needs, "ld", plugin);
        }
    }
    free(linker);
}

/* Add the program of one step of a build, and the files that it is given. */
static void add_step(const struct compile_job *job,
                     struct compiler_needs *needs, char *line)
{
    const char *program = compiler_next_word(&line);
    const char *plugin = "", *previous = "";
    if (!program) {
        return;
    }

    for (const char *word; (word = compiler_next_word(&line));) {
        const char *value = strchr(word, '=');
        add_file(job, needs, word[0] == '-' && value ? value + 1 : word);
        plugin = strcmp(previous, "-plugin") == 0 ? word : plugin;
        previous = word;
    }
    if (strcmp(program, job->command[0]) != 0) {
        add_program(needs, program, plugin);
    }

    /* gcc leaves it to this program to start the linker. */
    if (strcmp(text_base_name(program), "collect2") == 0) {
        add_linker(job, needs, plugin);
    }
}

/* clang uses gcc's libraries. It lists the versions of gcc, and recognizes each
 * by a file that it does not link. */
static void add_gcc_for_clang(struct compiler_needs *needs, const char *folder)
{
    OWNED char *versions = text_of("%s/..", folder);
    OWNED char *mark = text_of("%s/crtbegin.o", folder);
    file_view_add(&needs->view, VIEW_NAMES, versions);
    file_view_add(&needs->view, VIEW_FILE, mark);
}

static const char *after(const char *line, const char *label)
{
    return text_begins_with(line, label) ? line + strlen(label) : NULL;
}

static bool add_programs(const struct compile_job *job,
                         struct compiler_needs *needs)
{
    char *answer;
    add_program(needs, job->command[0], "");
    bool answers =
        ask(job, needs, (const char *[]){"-###", "-v", NULL}, &answer);

    for (char *rest = answer, *line; answers && (line = strsep(&rest, "\n"));) {
        const char *path;
        if (line[0] == ' ') {
            add_step(job, needs, line);
        } else if ((path = after(line, "Reading specs from ")) ||
                   (path = after(line, "Configuration file: "))) {
            add_file(job, needs, path);
        } else if ((path = after(line, "Selected GCC installation: "))) {
            add_gcc_for_clang(needs, path);
        }
    }

    free(answer);
    return answers;
}

/* ---- Headers and libraries ----------------------------------------------*/

/* The linker has written a rule "PATH:" for each file that it has read. Some
 * linkers escape spaces there, and GNU's does not. */
static bool add_linked(const struct compile_job *job,
                       struct compiler_needs *needs, const char *rules)
{
    struct bytes content;
    if (!file_read(rules, 1 << 20, &content)) {
        return false;
    }

    OWNED char *lines =
        text_of("%.*s", (int)content.size, (char *)content.data);
    for (char *rest = lines, *line; (line = strsep(&rest, "\n"));) {
        if (line[0] == '/' && text_ends_with(line, ":")) {
            line[strlen(line) - 1] = '\0';
            add_file(job, needs,
                     strstr(line, "\\ ") ? compiler_next_word(&line) : line);
        }
    }

    bytes_free(&content);
    return true;
}

static bool add_inputs(const struct compile_job *job,
                       struct compiler_needs *needs)
{
    OWNED char *rules = text_of("%s/sample.d", job->copy->scratch);
    OWNED char *option = text_of("--dependency-file=%s", rules);
    const char *for_gcc = compiler_is_clang(job->command[0])
                              ? NULL
                              : "-fno-canonical-system-headers";
    const char *options[] = {"-v", "-H", "-Xlinker", option, for_gcc, NULL};

    char *answer;
    bool answers =
        ask(job, needs, options, &answer) && add_linked(job, needs, rules);
    if (answers) {
        compiler_headers_add(&needs->view, answer);
    }

    free(answer);
    return answers;
}

/* ---- All of it ----------------------------------------------------------*/

/* A new compiler may come with its own binutils, which it finds in PATH. */
static char *folders_of_binutils(void)
{
    static const char *const names[] = {"ld", "as"};
    char *folders = lab_xstrdup("/usr/bin:/bin");
    for (size_t i = 0; i < countof(names); i++) {
        OWNED char *path = compiler_find_program(names[i], true);
        if (path) {
            prepend_folder(&folders, path);
        }
    }
    return folders;
}

/* Ask again, because our options bury the compiler's error in other lines. */
static char *explain_failure(const struct compile_job *job,
                             const struct compiler_needs *needs)
{
    char *answer;
    if (ask(job, needs, (const char *[]){NULL}, &answer)) {
        text_add(&answer,
                 "%s does not list the files that it needs; use gcc or clang, "
                 "with binutils 2.35 or later\n",
                 job->command[0]);
    }
    return answer;
}

static char *find_exposed(const struct compile_job *job,
                          const struct file_view *view)
{
    for (const char *const *folder = job->hidden; *folder; folder++) {
        char *inside = text_of("%s/", *folder);
        const char *tree = file_view_tree_above(view, inside);
        free(inside);
        if (tree) {
            return text_of("every source may read the compiler's headers in "
                           "%s, so move %s out of that folder\n",
                           tree, *folder);
        }
    }
    return NULL;
}

struct compiler_needs compiler_needs_of(const struct compile_job *job)
{
    struct compiler_needs needs = {.programs = folders_of_binutils(),
                                   .libraries = lab_xstrdup("")};
    if (!private_copy_write(job->copy, SAMPLE,
                            bytes_of_text(compiler_headers_sample))) {
        needs.problem = lab_xstrdup(""); /* it has been printed */
    } else if (!add_programs(job, &needs) || !add_inputs(job, &needs)) {
        needs.problem = explain_failure(job, &needs);
    } else {
        needs.problem = find_exposed(job, &needs.view);
    }
    return needs;
}

void compiler_needs_free(struct compiler_needs *needs)
{
    file_view_free(&needs->view);
    free(needs->programs);
    free(needs->libraries);
    free(needs->problem);
    *needs = (struct compiler_needs){.problem = NULL};
}
