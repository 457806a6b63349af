/* write.h - writes the tape of a run: all that observe.h tells.
 * Layer: tester/cluster/tape. In the process of the run, which has one tape.
 * The format is in ../README.md, the reader in read.h. */
#ifndef TESTER_CLUSTER_TAPE_WRITE_H
#define TESTER_CLUSTER_TAPE_WRITE_H

#include <stdio.h>

#include "tester/cluster/harness/test.h"

/* Write all events of the run that comes next to a file, as they happen. The
 * hash of the run stays the same. All of lab_log() goes to the tape; what
 * lab_log_select() has selected before does not matter any more. If the file
 * cannot be written, the run goes on, and its verdict has run.trace_error.
 * The caller keeps fd open, and completes the tape with tape_end(). */
void tape_begin(int fd);

/* In the parent: the run has ended with this verdict. impl: the path of the
 * plug-in. Returns 0, or the errno for which the tape is not complete. */
int tape_end(FILE *file, const struct lab_test *test, const struct lab_run *run,
             const struct verdict *verdict, const char *impl);

#endif
