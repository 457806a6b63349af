/* parties.h - the leader that has lost its office, or that refuses commands.
 * Layer: tester/debug/diagnose, internal; in the process of the run.
 *
 * A failure often names a server that has only reacted, such as the winner of
 * a needless election. `why` begins with these parties instead. */
#ifndef TESTER_DEBUG_DIAGNOSE_PARTIES_H
#define TESTER_DEBUG_DIAGNOSE_PARTIES_H

#include "tester/debug/diagnose/witness.h"

/* Before the run, and after the witness has begun to listen. */
void parties_follow(const struct witness *w);

/* At the end of the run. */
struct parties parties_found(void);

/* After that: `why` can do without the observation that is now being written.
 */
void parties_note_aside(const struct text *seen);

#endif
