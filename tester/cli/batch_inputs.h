/* batch_inputs.h - finds the files that an earlier batch was given.
 * Layer: tester/cli. Not thread-safe; blocks on the disk. The results are
 * borrowed from the arguments. */
#ifndef TESTER_CLI_BATCH_INPUTS_H
#define TESTER_CLI_BATCH_INPUTS_H

#include <jansson.h>

#include "tester/cli/cmd.h"

struct batch_inputs {
    const char *folder; /* of that batch */
    json_t *record;     /* its command: batch_command.c */
    bool is_regrade;    /* else they are for an appeal */
    json_t *texts;      /* a list that holds the results */
};

/* Take over a text, and return a copy that lasts as long as `texts`. */
const char *batch_inputs_keep(const struct batch_inputs *last, char *text);

/* A file is where the batch found it, or has moved with the folder. NULL: it is
 * in neither place. *rival is the second if both have one, as after a copy. */
const char *batch_inputs_find(const struct batch_inputs *last, const char *path,
                              const char **rival);

/* The same for a value of --submitted, which is [PART=]WHEN. */
const char *batch_inputs_find_times(const struct batch_inputs *last,
                                    const char *value, const char **rival);

/* The value of an option as it must be written today. NULL: a line says why a
 * regrade cannot use it. */
const char *batch_inputs_locate(const struct batch_inputs *last,
                                const struct option_row *row,
                                const char *value);

/* Was one of them the grades of another batch? */
bool batch_inputs_have_link(const struct batch_inputs *last);

#endif
