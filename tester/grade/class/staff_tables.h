/* staff_tables.h - reads the staff's tables of times and extensions into the
 * standings of a roster. corrections.h reads the third kind. Layer:
 * tester/grade/class. Not thread-safe; blocks on the disk. Functions that
 * return false have printed why. The columns: docs/deadlines.md. */
#ifndef TESTER_GRADE_CLASS_STAFF_TABLES_H
#define TESTER_GRADE_CLASS_STAFF_TABLES_H

#include "tester/grade/class/roster.h"
#include "tester/grade/class/table.h"
#include "tester/run/rubric/rubric.h"
#include "tester/run/setup/options.h"
#include "tester/util/timestamp.h"

/* Ends the message about any way in which batches were once linked. */
#define ADVICE_ON_TERMS                                                        \
    "a batch inherits nothing from another; grade several deadlines with "     \
    "'raftlab term COURSE', after 'raftlab term COURSE --import DIR...' for "  \
    "the batches that you have (docs/deadlines.md)"

struct staff_tables {
    struct roster *roster;
    /* People whom other files name, and whom the roster may lack because they
     * have handed in nothing. */
    struct roster *others;
    const struct options *options;
    const struct rubric *rubric, *whole; /* as in struct terms */
    struct time_hints hints;
    bool is_whole_class; /* so a row that fits nobody is worth a word */
    time_t deadline;     /* see staff_tables_deadline() */
    json_t *withdrawn;   /* the set of tags that tables of times withdraw */
};

/* part: the one that the whole file is about, or "". Under a strict rubric, a
 * row of times.csv that fits nobody is an error. */
[[nodiscard]] bool staff_tables_read_times(const struct staff_tables *tables,
                                           const char *path, const char *part);

/* Is this file the grades.csv of a batch? */
bool staff_tables_are_grades(const char *path);

/* Is it Moodle's worksheet, which has the times of the uploads? */
bool staff_tables_is_worksheet(const struct table *table);

/* In a whole class, a row that fits nobody is an error. */
[[nodiscard]] bool
staff_tables_read_extensions(const struct staff_tables *tables,
                             const char *path);

/* Add to a set, which is an object, the parts that a table of times names in
 * its own cells or headings. Only the rubric's documents are used. */
[[nodiscard]] bool staff_tables_add_timed_parts(const struct rubric *rubric,
                                                const char *path,
                                                json_t *parts);

/* The rubric's own spelling of a part, graded now or not; NULL if it has no
 * such part. The result is borrowed from the rubric. */
const char *staff_tables_part(const struct rubric *rubric, const char *name);

/* The deadline that a batch with these NAMES is for, or 0. A part brings along
 * those that need it, which may be due later and do not count. */
time_t staff_tables_deadline(const struct rubric *rubric,
                             const struct options *options);

#endif
