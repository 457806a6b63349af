/* course_program.h - the program that has a course's own tests and labs.
 * Layer: tester/run/setup. tools/kit/own.sh links it, and keeps it in the
 * user's cache. For the main thread. */
#ifndef TESTER_RUN_SETUP_COURSE_PROGRAM_H
#define TESTER_RUN_SETUP_COURSE_PROGRAM_H

#include <stdbool.h>

/* Keep a copy of the command line, before the parser reorders it. */
void course_program_begin(int argc, char **argv);

/* If the course in this folder has tests or labs of its own, and this program
 * was not linked for a course, start the command again in the course's program.
 * If that cannot be built, the process exits with status 2. False: one line
 * says why the course cannot be read. */
bool course_program_enter(const char *folder);

#endif
