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

#include "tester/cluster/episode/episode.h"

/* Return what the run on this tape uses (enum use), as far as the tape can be
 * read. The file is borrowed, and may be NULL. voters: the first ones; 0 if the
 * members never change. */
unsigned uses_of(FILE *file, uint64_t voters);

#endif
