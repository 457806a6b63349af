/* retype.c - the user's command again, for the solution in the working
 * directory in place of the reference.
 * Layer: tester/cli. See retype.h. */
#include "tester/cli/retype.h"

#include <stdlib.h>
#include <string.h>

#include "base/owned.h"
#include "tester/run/setup/nearby.h"
#include "tester/run/setup/selection.h"
#include "tester/util/text.h"

static const struct command_row *typed_command;
static struct options typed;

static bool takes(const char *option)
{
    const struct option_row *rows[COMMAND_OPTIONS_MAX];
    size_t count = command_options(typed_command->command, rows);

    for (size_t i = 0; i < count; i++) {
        if (strcmp(rows[i]->name, option) == 0) {
            return true;
        }
    }
    return false;
}

/* A sweep takes compiled plug-ins among its names, and no --impl. */
static bool is_sweep(void)
{
    return strcmp(typed_command->name, "sweep") == 0;
}

static void add_word(char **line, const char *word)
{
    OWNED char *quoted = text_for_shell(word);
    text_add(line, "%s%s", *line ? " " : "", quoted);
}

/* Add the name of something new that lies beside this folder. */
static void add_beside(char **line, const char *folder, const char *ending)
{
    int length = (int)strlen(folder);
    while (length > 1 && folder[length - 1] == '/') {
        length--;
    }

    OWNED char *name = text_of("%.*s-mine%s", length, folder, ending);
    add_word(line, name);
}

/* Other code can neither read a cluster's data nor resume a sweep. */
static bool is_tied_to_code(const char *value)
{
    return value == typed.cluster.dir ||
           (is_sweep() && value == typed.output_path);
}

/* All that the user has typed, except for what names code. */
static void add_typed(char **line)
{
    add_word(line, typed.program);
    add_word(line, typed_command->name);
    for (int i = 0; i < typed.name_count; i++) {
        if (!text_ends_with(typed.names[i], ".so")) {
            add_word(line, typed.names[i]);
        }
    }

    for (const struct given_option *at = command_given(); at->row; at++) {
        if (text_ends_with(at->row->name, "-impl")) {
            continue;
        }

        add_word(line, at->row->name);
        if (at->value && is_tied_to_code(at->value)) {
            add_beside(line, at->value, "");
        } else if (at->value) {
            add_word(line, at->value);
        }
    }
}

static void add_option(char **line, const char *name, const char *value)
{
    if (value) {
        add_word(line, name);
        add_word(line, value);
    }
}

static char *sweep_with(struct nearby found)
{
    char *line = NULL;
    add_word(&line, typed.program);
    add_word(&line, "build");
    add_word(&line, found.path);
    add_option(&line, "--course", typed.grade.course);
    add_option(&line, "--lab", typed.grade.lab ? typed.grade.lab : found.lab);
    text_add(&line, "%s --out", typed.settings.race ? " --race" : "");
    add_beside(&line, typed.output_path, ".so");

    text_add(&line, " &&");
    add_typed(&line);
    add_beside(&line, typed.output_path, ".so");
    return line;
}

static char *command_with(struct nearby found)
{
    char *line = NULL;
    add_typed(&line);
    add_option(&line, "--impl", found.path);

    if (takes("--lab") && !selection_names_rubric(&typed)) {
        add_option(&line, "--lab", found.lab);
    }
    return line;
}

/* The names that were typed may lie outside of any one lab's rubric. */
static bool names_several_labs(const struct code_ran *code)
{
    unsigned services = code->tested_roles & SERVICE_ROLES & ~roles_own();
    int labs =
        __builtin_popcount(services) + __builtin_popcount(code->tested_rafts);
    return typed.name_count > 0 && labs > 1;
}

static char *command_for_solution(const struct code_ran *code)
{
    struct nearby found = nearby_solution(code);
    if (names_several_labs(code)) {
        found.lab = NULL;
    }

    char *line = NULL;
    bool fits = found.path && !found.is_for_other_tests;
    if (fits && takes("--impl")) {
        line = command_with(found);
    } else if (fits && is_sweep() && typed.name_count > 0) {
        line = sweep_with(found);
    } else if (found.has_make) {
        line = lab_xstrdup("make test");
    } else if (found.path) {
        add_word(&line, typed.program);
        add_word(&line, "test");
        add_option(&line, "--impl", found.path);
        add_option(&line, "--lab", found.lab);
    }

    free(found.path);
    return line;
}

void retype_offer(const struct command *command, struct options *options)
{
    typed = *options;
    typed_command = command_rows;
    while (typed_command->command != command) {
        typed_command++;
    }

    options->command_for_solution = command_for_solution;
}
