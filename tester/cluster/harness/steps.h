/* steps.h - what a test did to its servers last, for the text of a failure.
 * Layer: tester/cluster/harness; includes base and sim. Plain data in the
 * verdict, so that it survives a crash of the process. */
#ifndef TESTER_CLUSTER_HARNESS_STEPS_H
#define TESTER_CLUSTER_HARNESS_STEPS_H

#include "sim/sim.h"

/* kind, name of the step (observe.h), what the test did */
#define STEPS(X)                                                               \
    X(STEP_CONNECT, "connect", "connected")                                    \
    X(STEP_DISCONNECT, "disconnect", "disconnected")                           \
    X(STEP_CRASH, "crash", "crashed")                                          \
    X(STEP_RESTART, "start", "restarted")                                      \
    X(STEP_PARTITION, "partition", "separated")                                \
    X(STEP_PAUSE, "pause", "paused")                                           \
    X(STEP_RESUME, "resume", "resumed")

enum step_kind {
#define STEP_ENUM(kind, name, did) kind,
    STEPS(STEP_ENUM)
#undef STEP_ENUM
};

enum { STEPS_KEPT = 8, STEPS_SHOWN = 3 };

/* Servers to which the test did the same at about the same time. */
struct step {
    sim_ns at;
    uint64_t servers; /* a bit for each */
    enum step_kind kind;
};

struct steps {
    uint64_t cut;   /* servers that are disconnected, a bit for each */
    uint32_t count; /* so far; the last STEPS_KEPT are kept */
    struct step kept[STEPS_KEPT];
};

/* Note a step, as told to listeners (observe.h): its name, server and first
 * argument, in a cluster of this many servers. What the test does to a server
 * in one go counts once: a crash, a start and a connection are a restart. What
 * changes nothing does not count. */
void steps_note(struct steps *steps, int servers, const char *name, int server,
                int64_t argument);

/* Write "disconnected servers 0, 3 at 1.010 s, then ..." into text; "" if there
 * is nothing to say. The cluster has `servers`. *steps may hold anything. */
void steps_text(const struct steps *steps, int servers, char *text,
                size_t bytes);

#endif
