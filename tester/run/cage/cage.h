/* cage.h - a process gives up, for good, what code under test must not do.
 * Layer: tester/run/cage. One thread; what is given up, its children lack, too.
 *
 * In steps, as each needs less than the one before:
 *
 *     cage_enter()       then map the code under test, and run none of it
 *     cage_close_door()  then run it; or, as a launcher, fork
 *     cage_begin_run()   in the child of a launcher; then run it
 *
 * A part that the system lacks is left out; survey.h tells which, and why. If
 * the survey has found seccomp or Landlock and a step cannot load it, the step
 * prints the reason and ends the process with CAGE_STATUS_FAILED. calls.def has
 * the system calls of each step. */
#ifndef TESTER_RUN_CAGE_CAGE_H
#define TESTER_RUN_CAGE_CAGE_H

/* Is this a build with the address or the thread sanitizer? These
 * read files and start programs when they report, so their runs have no cage.
 */
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define CAGE_SANITIZED 1
#elif defined(__has_feature)
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
#define CAGE_SANITIZED 1
#endif
#endif
#ifndef CAGE_SANITIZED
#define CAGE_SANITIZED 0
#endif

enum { CAGE_STATUS_FAILED = 124 };

enum cage_form {
    CAGE_OF_LAUNCHER, /* others are forked from it; has namespaces, too */
    CAGE_OF_JUDGES,   /* a launcher whose children read a pipe */
    CAGE_OF_RUN,
    CAGE_OF_THREADS,  /* a run that may make threads of the system */
    CAGE_OF_DEBUGGED, /* a run that its parent may trace */
    CAGE_OF_READER,   /* reads hostile data; a refused call only fails */
};

/* No new privileges, no files by their paths, and the first filter. With its
 * namespaces, all processes that a launcher has forked end when it ends. */
void cage_enter(enum cage_form form);

/* No more files, no new executable memory. */
void cage_close_door(void);

/* No more processes. It is short, because each run does it.
 *
 * fork_door: NULL, or the address behind the one instruction by which this run
 * may still fork itself, as a search does (sim/snapshot.h). From any other
 * place, and with other flags, the call is refused as in every run. */
void cage_begin_run(const void *fork_door);

#endif
