/* picture.h - the page of one run, for the commands view and search.
 * Layer: tester/explain; includes tester/view. */
#ifndef TESTER_EXPLAIN_PICTURE_H
#define TESTER_EXPLAIN_PICTURE_H

#include <limits.h>

#include "tester/run/runner.h"
#include "tester/tape/read.h"

/* The page beside a file: its path with ".html" in place of this ending. */
void picture_path(const char *file, const char *ending, char path[PATH_MAX]);

/* Write the page of a tape. again: the command that repeats the run, or NULL.
 * Errors are left in the stream and in the tape. */
void picture_write(struct tape *tape, const char *again, FILE *to);

/* Run a job in the cage, and write its page. impl: the path of the plug-in.
 * False: errno says why there is none. */
bool picture_take(struct runner_job job, const char *impl, const char *again,
                  const char *path);

#endif
