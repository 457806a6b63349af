/* uses.h - which parts of the Raft lab a run needs.
 * Layer: tester/debug/shrink.
 *
 * A student writes elections first, and then the log, persistence and
 * snapshots. A shrunk run that used more than the failing one could fail only
 * because the rest is not written yet. */
#ifndef TESTER_DEBUG_SHRINK_USES_H
#define TESTER_DEBUG_SHRINK_USES_H

#include <stdint.h>
#include <stdio.h>

/* Bits. */
enum use {
    USES_COMMANDS = 1,
    USES_RESTARTS = 2,
    USES_SNAPSHOTS = 4,
    USES_WRITES = 8, /* that end later */
    USES_FAILED_WRITES = 16,
    USES_CHANGES = 32,
    USES_LEARNERS = 64,
    USES_JOINT = 128, /* a change of several voters */
    USES_TRANSFERS = 256,
    USES_READS = 512,
    USES_ALL = 1023,
};

/* Return what the run on this tape uses, as far as the tape can be read. The
 * file is borrowed, and may be NULL. voters: the first ones; 0 if the members
 * never change. */
unsigned uses_of(FILE *file, uint64_t voters);

#endif
