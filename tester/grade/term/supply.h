/* supply.h - the first folder in uploads/ of a deadline that was imported.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk.
 *
 * A folder normally replaces the class of its deadline, with its times and
 * teams. The record of a batch has those already, and may lack only sources.
 * Until a folder replaces its class, such a deadline has the member
 * "batch_tables", which has true for each kind that the folder would
 * need: "book", "teams" and "times". */
#ifndef TESTER_GRADE_TERM_SUPPLY_H
#define TESTER_GRADE_TERM_SUPPLY_H

#include "tester/grade/class/records.h"
#include "tester/grade/term/uploads.h"

#define SUPPLY_TABLES "batch_tables"

/* If the folder has no table and only code that was graded, return a copy of
 * the recorded deadline that names those sources, which the caller owns.
 * Otherwise NULL; nothing is printed. */
json_t *supply_sources(const struct due *due, const struct uploads *uploads,
                       struct records *records, const struct terms *terms);

/* Has the folder all the tables that the batch had? False: a line names one. */
bool supply_has_tables(const struct due *due, const struct uploads *uploads);

#endif
