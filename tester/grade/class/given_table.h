/* given_table.h - reads a CSV file that an option names.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. */
#ifndef TESTER_GRADE_CLASS_GIVEN_TABLE_H
#define TESTER_GRADE_CLASS_GIVEN_TABLE_H

#include "tester/grade/class/table.h"
#include "tester/run/setup/options.h"

/* The file that a path means, for the caller to free. The gradebook.csv that a
 * batch has written lacks most of the class's data, so it stands for the export
 * from which it was made. Any other path stands for itself. */
char *given_table_path(const char *path);

/* The same, as it will be called once a batch has claimed the folder `out`
 * (out_folder.h). The caller frees it. */
char *given_table_lasting_path(const char *path, const char *out);

/* How these options say to read the file at a path, which is borrowed. */
struct table_file given_table_file(const struct options *options,
                                   const char *path);

/* table_read() for the file that a path means. */
[[nodiscard]] bool given_table_read(struct table *table,
                                    const struct options *options,
                                    const char *path, const char *headings);

#endif
