/* workload.h - what clients give to a replicated log, and how long it takes.
 * Layer: hosts/compare. Times are ns of virtual time, from 1 on.
 *
 *     workload_begin(&load, &conditions, now);
 *     while (!workload_done(&load, now)) {
 *         workload_give(&load, now);
 *         int64_t command = workload_next(&load);
 *         ... a leader takes it: load.offered = command + 1 ...
 *         ... it has applied one: workload_applied(&load, command, now) ...
 *     }
 *     struct figures figures = workload_end(&load); */
#ifndef HOSTS_COMPARE_WORKLOAD_H
#define HOSTS_COMPARE_WORKLOAD_H

#include "hosts/compare/compare.h"

struct workload {
    const struct conditions *is;
    int64_t begun; /* 0: not yet */
    struct workload_command {
        int64_t given, applied; /* when; 0: not yet */
    } * commands;
    int64_t given, room, applied; /* numbers of commands */
    int64_t by_time;              /* given because a millisecond had passed */
    int64_t offered; /* the leader got all before; 0 when there is another */
    int64_t in_time; /* applied while commands came */
    int64_t crashed, recovered; /* when; 0: not yet */
    /* Since it began. */
    uint64_t messages, copies, noops;
};

/* All is zero before. */
void workload_begin(struct workload *load, const struct conditions *is,
                    int64_t now);

/* When does the next command come by itself? INT64_MAX: never. */
int64_t workload_due(const struct workload *load);

/* Give those that are due. */
void workload_give(struct workload *load, int64_t now);

/* Return the first command that the leader has not got, and which is not
 * applied; -1: none. */
int64_t workload_next(struct workload *load);

/* The leader has applied a command, perhaps not for the first time; -1: a
 * record without one. */
void workload_applied(struct workload *load, int64_t command, int64_t now);

/* The leader crashes, if it is time for that. */
bool workload_crash(struct workload *load, int64_t now);

/* Do no more commands come, and are all applied? */
bool workload_done(const struct workload *load, int64_t now);

/* Return the figures, and free everything. */
struct figures workload_end(struct workload *load);

#endif
