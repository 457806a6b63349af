/* uses.h - which parts of the Raft lab a run needs.
 * Layer: tester/debug/shrink.
 *
 * A student writes elections first, and then the log, persistence and
 * snapshots. A shrunk run that used more than the failing one could fail only
 * because the rest is not written yet. */
#ifndef TESTER_DEBUG_SHRINK_USES_H
#define TESTER_DEBUG_SHRINK_USES_H

#include <stdio.h>

/* Bits. */
enum use {
    USES_COMMANDS = 1,
    USES_RESTARTS = 2,
    USES_SNAPSHOTS = 4,
};

/* Return what the run on this tape uses, as far as the tape can be read. The
 * file is borrowed, and may be NULL. */
unsigned uses_of(FILE *file);

#endif
