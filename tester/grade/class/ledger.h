/* ledger.h - reads the staff's tables of times, extensions and corrections into
 * the standings of a roster.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. Functions
 * that return false have printed why. The columns: docs/deadlines.md. */
#ifndef TESTER_GRADE_CLASS_LEDGER_H
#define TESTER_GRADE_CLASS_LEDGER_H

#include "tester/grade/class/roster.h"
#include "tester/run/rubric/rubric.h"
#include "tester/util/timestamp.h"

struct ledger {
    struct roster *roster;
    const struct rubric *rubric;
    struct time_hints hints;
    bool is_whole_class; /* so a row that fits nobody is worth a word */
    time_t deadline;     /* see ledger_deadline() */
};

/* part: the one that the whole file is about, or "". */
bool ledger_read_times(const struct ledger *ledger, const char *path,
                       const char *part);
bool ledger_read_extensions(const struct ledger *ledger, const char *path);
bool ledger_read_corrections(const struct ledger *ledger, const char *path);

/* Add to a set, which is an object, the parts that a table of times names in
 * its own cells or headings. Only the rubric's documents are used. */
bool ledger_add_timed_parts(const struct rubric *rubric, const char *path,
                            json_t *parts);

/* The rubric's own spelling of a part, graded now or not; NULL if it has no
 * such part. The result is borrowed from the rubric. */
const char *ledger_part(const struct rubric *rubric, const char *name);

/* The deadline that a batch with this list of NAMES is for, or 0. A part brings
 * along those that need it, which may be due later and do not count. `graded`
 * is the set of the names of its items, or NULL for all of the rubric's. */
time_t ledger_deadline(const struct rubric *rubric, const json_t *names,
                       const json_t *graded);

#endif
