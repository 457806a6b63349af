/* front.h - the page of the playground, with its stories.
 * Layer: tester/debug/playground. Thread-safe; does not block. */
#ifndef TESTER_DEBUG_PLAYGROUND_FRONT_H
#define TESTER_DEBUG_PLAYGROUND_FRONT_H

#include "tester/cluster/scenario/format/scenario.h"

/* Return the page, for the caller to free. impl is the solution as the user has
 * named it, and first the scenario to open; both may be NULL. */
char *front_page(const char *impl, const struct scenario *first);

/* Return a page that has all stories, opens at this one and needs no server,
 * for the caller to free. NULL: one line lists the names that exist. */
char *front_recording(const char *name);

#endif
