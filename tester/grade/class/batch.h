/* batch.h - grades or checks all submissions of a class.
 * Layer: tester/grade/class. Not thread-safe. Both functions block until all is
 * done, print what happens, and return the exit status of "raftlab batch". */
#ifndef TESTER_GRADE_CLASS_BATCH_H
#define TESTER_GRADE_CLASS_BATCH_H

#include "tester/grade/class/records.h"

/* Write the reports and the files for the whole class into --out. */
int batch_grade(struct terms *terms, struct records *records);

/* Only unpack, compile and load each submission. */
int batch_check(struct terms *terms, const struct records *records);

#endif
