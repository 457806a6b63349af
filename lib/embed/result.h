/* result.h - turns the harness's verdict into a program's result.
 * Layer: embed, internal. After a run, and before it is released. */
#ifndef EMBED_RESULT_H
#define EMBED_RESULT_H

#include <stdio.h>

#include "embed/code.h"
#include "tester/cluster/harness/lab.h"

struct ended_run {
    const struct raftlab_options *options; /* with their defaults filled in */
    const struct code *code;
    const struct lab *lab;
    FILE *events;          /* of its tape; NULL: none was asked for */
    bool has_shared_tls;   /* sim/shared_tls.h */
    bool may_have_statics; /* from earlier runs of the program's own code */
};

/* Also keeps the tape of a failure. */
struct raftlab_result result_of_run(const struct ended_run *ended);

/* Of a run that has not begun. */
struct raftlab_result result_without_run(enum raftlab_outcome outcome,
                                         const char *reason);

#endif
