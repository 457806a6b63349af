/* batch_tables.h - what the record of a batch says about its CSV files, besides
 * their names.
 * Layer: tester/cli. Not thread-safe; blocks on the disk. Functions that return
 * false have printed why. The options borrow static memory afterwards.
 *
 * `record` is the command of the last batch (batch_command.c), or NULL. */
#ifndef TESTER_CLI_BATCH_TABLES_H
#define TESTER_CLI_BATCH_TABLES_H

#include <jansson.h>

#include "tester/run/setup/options.h"
#include "tester/util/hash.h"

/* This option comes from the record. If it names a CSV file that a release
 * before 0.10 has recorded, and that is not known to have changed, add the file
 * to options->grade.old_tables. */
void batch_tables_recall(const json_t *record, const char *option,
                         const char *value, struct options *options);

enum kept_corrections {
    KEPT_FOR_APPEAL,  /* take the copies that are there */
    KEPT_FOR_BATCH,   /* also refuse a copy that differs from its original */
    KEPT_FOR_REGRADE, /* also refuse one that is gone */
};

/* Add the copies of corrections in the batch's folder to those of the command
 * line. A file that is named again takes the place of its copy. Call it once.
 */
[[nodiscard]] bool batch_tables_take_corrections(const json_t *record,
                                                 const char *folder,
                                                 enum kept_corrections use,
                                                 struct options *options);

/* After that, and before the batch claims its folder, add the
 * "correction_files" and "old_tables" to its record, and let that name the
 * lasting place of each export (grade/class/given_table.h). */
void batch_tables_record(json_t *record, const char *out);

/* Write those copies into the folder. */
[[nodiscard]] bool batch_tables_keep_corrections(const char *out);

/* Of the download or table that an option names, so that a regrade does not
 * take a later deadline's files for its own. It is empty for other options, and
 * for a time. */
struct hash batch_tables_hash(const char *option, const char *value);

#endif
