/* facts.h - what pages and exports ask of an event.
 * Layer: tester/debug/view, internal. */
#ifndef TESTER_DEBUG_VIEW_FACTS_H
#define TESTER_DEBUG_VIEW_FACTS_H

#include "lincheck/lincheck.h"
#include "tester/cluster/tape/read.h"
#include "tester/run/report/event_text.h"

enum { VIEW_SERVERS_MAX = 32, VIEW_WORDS_BYTES = 200 };

/* The number of servers, VIEW_SERVERS_MAX at most. */
int facts_servers(const struct tape *tape);

/* Where it happens: at a server; at `servers`, which stands for all clerks; or
 * at -1, in the test. */
int facts_host(const struct event *event, int servers);

/* Is it a call of this function, or its return? */
bool facts_calls(const struct event *event, const char *function);

/* Is it a call of a clerk, or its return? Of which function? */
bool facts_clerk(const struct event *event, enum lin_function *function);

/* Of a clerk with versions? */
bool facts_versioned(const struct event *event);

/* event_follow_state(), but any unknown role becomes LAB_FOLLOWER. */
bool facts_state(struct known_state *known, const struct event *event);

/* Say it in a few words, on one line. False: it is not worth a line, as the
 * polls of the test are not. */
bool facts_words(const struct event *event, char words[VIEW_WORDS_BYTES]);

#endif
