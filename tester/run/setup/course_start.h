/* course_start.h - the files of a new course.
 * Layer: tester/run/setup. docs/courses.md. */
#ifndef TESTER_RUN_SETUP_COURSE_START_H
#define TESTER_RUN_SETUP_COURSE_START_H

#include "tester/run/cage/dialect.h"

/* In a course, while 'raftlab term' runs. The lock stays afterwards. */
#define COURSE_LOCK    ".raftlab-lock"
#define COURSE_SCRATCH ".raftlab-term"

/* Close an empty folder to other accounts, and fill it, with a new secret and
 * key. False: one line was printed, and the folder is empty again. */
[[nodiscard]] bool course_start(const char *folder, enum dialect dialect);

#endif
