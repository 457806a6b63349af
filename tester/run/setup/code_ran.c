/* code_ran.c - whose code a result is about: the user's, or the reference.
 * Layer: tester/run/setup. See code_ran.h. */
#include "tester/run/setup/code_ran.h"

#include <libgen.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "base/text_file.h"
#include "tester/run/intake/names.h"
#include "tester/run/setup/from_source.h"
#include "tester/run/setup/last_failure.h"
#include "tester/util/clean_text.h"
#include "tester/util/text.h"

/* ---- The facts -----------------------------------------------------------*/

static unsigned layers_of(unsigned roles)
{
    return (roles & ROLE_RAFT ? LAYER_RAFT : 0U) |
           (roles & SERVICE_ROLES ? LAYER_SERVICE : 0U);
}

struct code_ran code_ran_given(const char *path, unsigned roles)
{
    struct code_ran code = {.name = ""};
    if (!path) {
        return code;
    }

    char *copy = text_as_utf8(path);
    const char *name = basename(copy);
    if (strcmp(name, ".") == 0) {
        name = "this folder";
    } else if (strcmp(name, "..") == 0) {
        name = "a folder above";
    }
    snprintf(code.name, sizeof(code.name), "%s", name);
    clean_line(code.name, sizeof(code.name));
    free(copy);

    code.is_one_file = name_is_unit(path) || !from_source_applies(path);
    code.given = layers_of(roles);
    return code;
}

void code_ran_add_roles(struct code_ran *code, unsigned roles)
{
    code->tested_roles |= roles;
    code->used |= layers_of(roles);

    for (unsigned left = roles; left != 0; left &= left - 1) {
        code->used |= role_has_raft(left & -left) ? LAYER_RAFT : 0U;
    }
}

void code_ran_add_test(struct code_ran *code, const struct lab_test *test)
{
    code_ran_add_roles(code, lab_test_roles(test));

    if (test->part && test->part[0] == '0') {
        code->tested_rafts |= TESTED_WARMUP;
    } else if (!test->service) {
        code->tested_rafts |= test->voters ? TESTED_FULL : TESTED_RAFT;
    }
}

struct code_ran code_ran_with(struct code_ran code, const struct lab_test *test)
{
    code_ran_add_test(&code, test);
    return code;
}

/* ---- Their forms ---------------------------------------------------------*/

static const char *const layer_words[] = {
    [LAYER_RAFT] = "Raft",
    [LAYER_SERVICE] = "service",
    [LAYERS_ALL] = "service and Raft",
};

/* A bare name would claim that all of the user's code ran. */
static void add_layers(char **text, const struct code_ran *code,
                       unsigned layers)
{
    LAB_ASSERT(layers != 0 && layers <= LAYERS_ALL);

    if (!(layers & code->given)) {
        text_add(text, "the reference %s", layer_words[layers]);
    } else if (code->is_one_file && layers == code->given) {
        text_add(text, "%s", code->name);
    } else if (layers == LAYER_RAFT && code->tested_rafts == TESTED_WARMUP) {
        text_add(text, "the warm-up in %s", code->name);
    } else {
        text_add(text, "the %s in %s", layer_words[layers], code->name);
    }
}

bool code_ran_left_out(const struct code_ran *code)
{
    return code->name[0] != '\0' && code->given != 0 && code->used != 0 &&
           (code->used & code->given) == 0;
}

char *code_ran_text(const struct code_ran *code)
{
    bool is_named = code->name[0] != '\0';
    if (code->used == 0) {
        return lab_xstrdup("none ran");
    }
    if (is_named && code->given == 0) {
        return text_of("%s, and the reference for a layer that it lacks",
                       code->name);
    }

    char *text = NULL;
    unsigned own = code->used & code->given;
    if (own == 0 || own == code->used) {
        add_layers(&text, code, code->used);
    } else if (own == LAYER_SERVICE) {
        text_add(&text, "%s on the reference Raft", code->name);
    } else {
        text_add(&text, "the reference service on ");
        add_layers(&text, code, LAYER_RAFT);
    }

    if (code_ran_left_out(code)) {
        text_add(&text, "; nothing in %s was tested", code->name);
    }
    return text;
}

static const char *source_of(const struct code_ran *code, unsigned layer)
{
    return !(code->used & layer)   ? "none"
           : (code->given & layer) ? "own"
                                   : "reference";
}

json_t *code_ran_json(const struct code_ran *code)
{
    json_t *object = json_object();
    OWNED char *text = code_ran_text(code);

    member_set_text(object, "name", code->name);
    member_set_text(object, "raft", source_of(code, LAYER_RAFT));
    member_set_text(object, "service", source_of(code, LAYER_SERVICE));
    member_set_text(object, "text", text);

    return object;
}

char *code_ran_advice(const struct options *options,
                      const struct code_ran *code)
{
    bool is_known = code->name[0] == '\0' || code->given != 0;
    bool is_all_reference =
        is_known && code->used != 0 && !(code->used & code->given);
    OWNED char *command = is_all_reference && options->command_for_solution
                              ? options->command_for_solution(code)
                              : NULL;
    if (!command) {
        return lab_xstrdup("");
    }

    return text_of("This says nothing about the solution in this "
                   "folder.\nTo run your code: %s\n",
                   command);
}

/* In a lab's folder, make has just built the plug-in from the student's files,
 * so its name says nothing unless the reference has run, too. */
static bool goes_without_saying(const struct options *options,
                                const struct code_ran *code)
{
    bool is_all_own = code->used != 0 && !(code->used & ~code->given);
    return options->brief && is_all_own && text_ends_with(code->name, ".so") &&
           in_lab_folder();
}

char *code_ran_lines(const struct options *options, const struct code_ran *code)
{
    if (goes_without_saying(options, code)) {
        return lab_xstrdup("");
    }

    OWNED char *text = code_ran_text(code);
    OWNED char *advice = code_ran_advice(options, code);
    return text_of(CODE_RAN_LABEL "%s\n%s", text, advice);
}

void code_ran_print(const struct options *options, const struct code_ran *code)
{
    OWNED char *lines = code_ran_lines(options, code);
    fputs(lines, stdout);
}
