/* batch_times.h - which times of the last batch a regrade replaces.
 * Layer: tester/cli. Not thread-safe; blocks on the disk. */
#ifndef TESTER_CLI_BATCH_TIMES_H
#define TESTER_CLI_BATCH_TIMES_H

/* `value` is one of --submitted that the batch in the folder had, with the path
 * that its file has now. The command line's times replace it if they are given
 * for the same PART, or both for none, unless the old table also has times for
 * a part that no new one has. False: a line says why a table cannot be read. */
[[nodiscard]] bool batch_times_compare(const char *folder, const char *value,
                                       bool *is_replaced);

#endif
