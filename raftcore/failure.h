/* failure.h - what ended a node: a storage that fails or contradicts itself.
 * Layer: raftcore; inner. raftcore/SPEC.md §14.
 *
 * Sticky, like the error indicator of a FILE. Whoever finds the fault records
 * it and goes on with an answer that does no harm (a term that is not known, no
 * entries); the call of the application looks when it returns (rawnode.c), and
 * hands out nothing from then on. So the rules of Raft in between need no
 * errors of their own. */
#ifndef RAFTCORE_FAILURE_H
#define RAFTCORE_FAILURE_H

#include "raftcore/error.h"

struct failure {
    enum rc_error error; /* RC_OK: none */
    char text[240];      /* what was found */
};

/* Record it, unless there is one already: what follows from a fault is no news.
 * Without a record (NULL, a log that belongs to no node) it is a broken
 * invariant. */
void failure_set(struct failure *failure, enum rc_error error,
                 const char *format, ...)
    __attribute__((cold, format(printf, 3, 4)));

#endif
