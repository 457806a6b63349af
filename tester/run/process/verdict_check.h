/* verdict_check.h - takes over the verdict that a child has left.
 * Layer: tester/run/process; internal to the runner. */
#ifndef TESTER_RUN_PROCESS_VERDICT_CHECK_H
#define TESTER_RUN_PROCESS_VERDICT_CHECK_H

#include "tester/cluster/harness/verdict.h"

/* Copy what the child has written in the shared memory, and make it
 * well-formed. The members behind it are not touched. The child may have died
 * on the way or overwritten everything, and a process that it has left behind
 * may still write there: so nobody looks at `shared` but this function, once.
 *
 * Afterwards each text is clean (clean_text.h), of one line where verdict.h and
 * sim.h say so; each enum has a value of its list; indices and counts lie in
 * their arrays; numbers are possible ones. What is not becomes 0, a server -1.
 * None of this makes the verdict true. */
void verdict_take(struct verdict *own, const struct verdict *shared);

#endif
