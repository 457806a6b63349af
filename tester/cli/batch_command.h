/* batch_command.h - keeps the input and the options of a batch, for its
 * regrades and its appeals.
 * Layer: tester/cli. Not thread-safe; blocks on the disk. */
#ifndef TESTER_CLI_BATCH_COMMAND_H
#define TESTER_CLI_BATCH_COMMAND_H

#include <jansson.h>

#include "tester/cli/cmd.h"
#include "tester/grade/class/roster.h"

/* Add what the last batch in the folder options->grade.batch had, unless the
 * command line says otherwise. Call one of these, once; the options then borrow
 * static memory. False: one line says why that cannot be done.
 *
 * New times replace only those of the same part. New extensions and corrections
 * add to the old ones, and a whole command also keeps the corrections of its
 * --out. A --rubric that the folder has
 * kept becomes options->grade.kept_rubric, and replaces nothing else.
 *
 * A regrade gets the submissions as its first name. It is refused unless all of
 * its options are known, each path means one file that exists, and the download
 * and the lists of people and times are as they were. An appeal
 * changes nothing and may not need every file, so it takes what it finds. */
[[nodiscard]] bool batch_command_recall_regrade(const struct command *command,
                                                struct options *options);
[[nodiscard]] bool batch_command_recall_appeal(const struct command *command,
                                               struct options *options);

/* Make --out if need be, and wait until no other batch writes there. This
 * process then holds it until it ends. False: one line says why it cannot. */
[[nodiscard]] bool batch_command_hold(const char *out);

/* Did the batch of an appeal inherit from another? Its times and extensions are
 * then not recalled. */
bool batch_command_has_link(void);

/* Say which options were added, if any were. */
void batch_command_print(void);

/* The command line of this batch with those options, for out_folder_claim().
 * The caller owns it. */
json_t *batch_command_now(const struct options *options);

/* Before 0.10, a batch kept no hash of its download, so a change shows only
 * once the class has been read. False: a line says that it has changed. */
[[nodiscard]] bool batch_command_check_download(const struct roster *roster);

#endif
