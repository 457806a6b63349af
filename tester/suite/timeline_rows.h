/* timeline_rows.h - the rows of a timeline, and how they are made to fit.
 * Layer: tester/suite. Not thread-safe; prints to standard output. */
#ifndef TESTER_SUITE_TIMELINE_ROWS_H
#define TESTER_SUITE_TIMELINE_ROWS_H

#include "sim/sim.h"

enum timeline_size {
    TIMELINE_WHOLE,
    TIMELINE_SHORT,         /* one screen, unless the faults alone need more */
    TIMELINE_ABOVE_FAILURE, /* half of a screen in any case */
};

struct row {
    enum row_kind {
        ROW_CHOICE, /* of the seed; only the first row, which always stays */
        ROW_FAULT,
        ROW_LEADER,
        ROW_SNAPSHOT,
        ROW_COMMIT
    } kind;
    sim_ns at;
    uint64_t applied;
    int hides; /* earlier rows of its kind that were left out */
    char text[200];
};

/* The rows of the terminal that this size allows, and those that a text takes.
 */
size_t timeline_room(enum timeline_size size);
size_t timeline_height(const char *text);

/* Print them below a heading, and return the rows that this took on the
 * terminal. It changes the array, which stays the caller's. */
size_t timeline_rows_print(struct row *rows, size_t count, const char *heading,
                           enum timeline_size size);

#endif
