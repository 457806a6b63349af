/* out_folder.h - keeps a batch from replacing files that it did not write.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. Functions
 * that return false have printed why. */
#ifndef TESTER_GRADE_CLASS_OUT_FOLDER_H
#define TESTER_GRADE_CLASS_OUT_FOLDER_H

#include <jansson.h>

#include "base/bytes.h"
#include "tester/run/setup/options.h"

/* The file for import, the copy of an export that lay in its place, and the
 * copy of the first file of corrections. */
#define OUT_BOOK        "gradebook.csv"
#define OUT_EXPORT      "gradebook-export.csv"
#define OUT_CORRECTIONS "corrections.csv"

/* May a batch with these options write into --out? It writes nothing, and
 * warns of options that the previous batch had and this one lacks. */
bool out_folder_is_usable(const struct options *options);

/* After that, and before anything else is written there, record which of its
 * names are the batch's, and remove the outputs of the previous batch. An
 * export at OUT_BOOK is first copied to OUT_EXPORT. It takes over `command`,
 * the record of its input (cli/batch_command.c), and `results`, which are those
 * of the last batch that finished (results.h). */
[[nodiscard]] bool out_folder_claim(const struct options *options,
                                    json_t *command, json_t *results);

/* Write OUT_BOOK, and record its content as the batch's own. */
[[nodiscard]] bool out_folder_write_book(const char *out, struct bytes content);

/* Is OUT_BOOK there, as that function has left it? Nothing is printed. */
bool out_folder_wrote_book(const char *out);

/* Is OUT_CORRECTIONS there, in the folder of a batch? Nothing is printed. */
bool out_folder_has_corrections(const char *out);

/* At the end of that batch, replace those results. The new ones are borrowed.
 */
[[nodiscard]] bool out_folder_finish(const char *out, json_t *results);

/* The recorded results, which the caller owns. NULL: an earlier release wrote
 * the folder, or none did; nothing is printed. */
json_t *out_folder_results(const char *out);

/* The `command` of the last batch in a folder, which the caller owns. Of
 * version 0.3 it has only some "options". NULL: there is none; nothing is
 * printed. */
json_t *out_folder_command(const char *out);

/* The value of a recorded pair, borrowed, if it is for this option; or NULL. */
const char *out_folder_value(const json_t *pair, const char *option);

/* The last value that an option of such a command has, or NULL; borrowed. */
const char *out_folder_option(const json_t *command, const char *name);

/* Did the batch inherit from another, as one could up to 0.9? */
bool out_folder_has_link(const json_t *command);

#endif
