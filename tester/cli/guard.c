/* guard.c - shows the files of a command line to the guard of outputs.
 * Layer: tester/cli. See command_guard() in cmd.h. */
#include "tester/cli/cmd.h"

#include "tester/run/setup/selection.h"

static void spare_inputs(const struct command *command,
                         const struct options *options)
{
    /* A report may have the name of the part that it is about. */
    for (int i = 0; i < options->name_count; i++) {
        const char *name = options->names[i];
        if (command->subject != SUBJECT_NAMES || !selection_knows(name)) {
            outputs_spare(name);
        }
    }

    for (const struct given_option *at = command_given(); at->row; at++) {
        if (at->row->store != store_output && option_names_file(at->row)) {
            outputs_spare(at->value);
        }
    }
}

static bool claim_output(const struct option_row *row,
                         const struct options *options)
{
    const struct file_kind *kind =
        row->kind_for ? row->kind_for(options) : row->kind;
    if (!kind) {
        return true;
    }

    const char *path = *(const char *const *)((char *)options + row->field);
    return !path || outputs_claim(path, kind, row->name);
}

bool command_guard(const struct command *command, const struct options *options)
{
    spare_inputs(command, options);

    const struct option_row *rows[COMMAND_OPTIONS_MAX];
    size_t count = command_options(command, rows);
    for (size_t i = 0; i < count; i++) {
        if (!claim_output(rows[i], options)) {
            return false;
        }
    }
    return true;
}
