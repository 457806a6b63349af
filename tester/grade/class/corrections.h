/* corrections.h - reads the staff's corrections into the standings of a roster.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. The columns:
 * docs/deadlines.md.
 *
 * The rows of one file all count. Files may overlap, as when one is a copy of
 * another with more rows, so what several files say about the same person, part
 * and reason counts once, and must be the same. */
#ifndef TESTER_GRADE_CLASS_CORRECTIONS_H
#define TESTER_GRADE_CLASS_CORRECTIONS_H

#include "tester/grade/class/staff_tables.h"

/* Read all files of --corrections. False: a line says which row is wrong. */
bool corrections_read(const struct staff_tables *tables);

#endif
