/* rows.h - fills a sheet from a tape, or from a history.
 * Layer: tester/debug/view, internal. */
#ifndef TESTER_DEBUG_VIEW_ROWS_H
#define TESTER_DEBUG_VIEW_ROWS_H

#include "lincheck/lincheck.h"
#include "tester/cluster/tape/read.h"
#include "tester/debug/view/contents.h"

/* Read the rest of the tape into contents->sheet. Calls of clerks go to a
 * history instead, in nanoseconds, which is the caller's to free. */
struct lin_history *rows_of_tape(struct contents *contents, struct tape *tape);

/* Add the operations, on lanes from `first_lane` on, with times divided by
 * `unit`. The first one that is impossible becomes the focus. */
void rows_of_history(struct view_sheet *sheet,
                     const struct lin_history *history,
                     const struct lin_result *result, int first_lane,
                     int64_t unit);

#endif
