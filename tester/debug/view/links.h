/* links.h - the state of all links of a run, as rows of its sheet.
 * Layer: tester/debug/view, internal. ring.js draws them. */
#ifndef TESTER_DEBUG_VIEW_LINKS_H
#define TESTER_DEBUG_VIEW_LINKS_H

#include "tester/cluster/harness/observe.h"
#include "tester/debug/view/sheet.h"

enum { RING_SERVERS_MAX = 9 }; /* more get no ring */

/* All zero: every link is open. */
struct view_links {
    /* By sender, receiver, and is_reply: 0 open, 1 cut, 2 held. */
    uint8_t lasting[RING_SERVERS_MAX][RING_SERVERS_MAX][2];
    uint8_t flows[RING_SERVERS_MAX][RING_SERVERS_MAX][2];
    char told[RING_SERVERS_MAX * RING_SERVERS_MAX + 1];
    unsigned stopped; /* the servers whose clocks stand, as bits */
    bool in_scenario, changed;
    int64_t changed_at;
};

/* Show it every event of a tape, which may hold anything, before the event's
 * own row is added. A burst of changes becomes one row: a fault named "links"
 * whose words have a digit for each pair of servers, the state of the requests
 * plus three times that of the replies. Its number is 1 while a script steers.
 */
void links_read(struct view_links *links, struct view_sheet *sheet, int servers,
                const struct event *event);

#endif
