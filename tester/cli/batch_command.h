/* batch_command.h - keeps the command line of a batch for its appeals.
 * Layer: tester/cli. Not thread-safe; blocks on the disk. */
#ifndef TESTER_CLI_BATCH_COMMAND_H
#define TESTER_CLI_BATCH_COMMAND_H

#include <jansson.h>

#include "tester/cli/cmd.h"

/* The command line of this batch, for out_folder_claim(). The caller owns it.
 */
json_t *batch_command_now(const struct options *given);

/* What the options borrow after batch_command_apply(). Start with all zero. */
struct batch_command {
    json_t *texts;
    const char **names;
};

/* Add what the last batch in the folder had to the options of a command, unless
 * the command line says otherwise, and print what was added. False: one line
 * says why that cannot be done. Free *kept in any case. */
bool batch_command_apply(struct batch_command *kept, const char *folder,
                         const struct command *command,
                         struct options *options);
void batch_command_free(struct batch_command *kept);

#endif
