/* event_text.h - says in one line what happened in a run.
 * Layer: tester/run/report. In the process that runs the test, see logview.h.
 */
#ifndef TESTER_RUN_REPORT_EVENT_TEXT_H
#define TESTER_RUN_REPORT_EVENT_TEXT_H

#include "tester/cluster/harness/observe.h"

/* What is known of a server. Begins with zeros, also after a restart. */
struct known_state {
    struct lab_state_report now;
    bool any;
    bool reported; /* by lab_state(); else raft_get_state() was asked */
};

/* Follow an event of that server. True: its state has changed. */
bool event_follow_state(struct known_state *known, const struct event *event);

/* Begin with a test of this many servers. */
void event_text_begin(int servers);

/* Return the topic under which an event is shown: "net", "save", ... NULL: it
 * is not shown, because it says nothing new. Call it once for each event. */
const char *event_topic(const struct event *event);

/* Describe an event whose topic is not NULL, without a newline; a text that
 * does not fit ends with "...". Returns where it happens: a server; -1:
 * nowhere; clerk k is number servers + k. */
int event_describe(const struct event *event, char *text, size_t size);

#endif
