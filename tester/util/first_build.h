/* first_build.h - builds what a checkout's first "make grade" has left out.
 * Layer: tester/util. For the main thread of the process that the user started:
 * a worker has no PATH, and a run cannot start programs. */
#ifndef TESTER_UTIL_FIRST_BUILD_H
#define TESTER_UTIL_FIRST_BUILD_H

/* Are the other labs still to be built? If so, this is a checkout. */
bool first_build_is_unfinished(void);

/* Call it before using a program or reference of another lab than Raft. If they
 * are still to be built, it says so and blocks until make has ended. A failure
 * is printed, and the caller will then miss its file. */
void first_build_finish(void);

#endif
