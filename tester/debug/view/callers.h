/* callers.h - what the test and its clerks ask of the servers, for a sheet.
 * Layer: tester/debug/view, internal. */
#ifndef TESTER_DEBUG_VIEW_CALLERS_H
#define TESTER_DEBUG_VIEW_CALLERS_H

#include "tester/cluster/harness/observe.h"
#include "tester/debug/view/sheet.h"

/* Begins with the sheet, the number of servers, and zeros. */
struct callers {
    struct view_sheet *sheet;
    int servers;
    bool has_groups;
    struct map *operations, *calls, *seen;
    struct row *call; /* of ROW_CALL, whose text is still to come */
};

/* Follow each event of a tape. Adds the rows of ROW_KIND and ROW_CALL, and
 * those of ROW_OP that no history has. */
void callers_read(struct callers *callers, const struct event *event);

/* Name a ROW_SUBMIT after the open operation of the clerk on that lane, as in
 * "append(x, a)", if the command holds its key and its value. */
void callers_name(const struct callers *callers, int64_t lane,
                  struct bytes command, struct row *submit);

void callers_release(struct callers *callers);

#endif
