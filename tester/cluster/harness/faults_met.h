/* faults_met.h - which kinds of fault have taken effect in a run.
 * Layer: tester/cluster/harness. For simulated runs. The kinds, and which labs
 * meet them: tester/cluster/rounds/README.md. */
#ifndef TESTER_CLUSTER_HARNESS_FAULTS_MET_H
#define TESTER_CLUSTER_HARNESS_FAULTS_MET_H

#include <stdint.h>

/* name, word in reports */
#define FAULT_KINDS(X)                                                         \
    X(MET_CRASH, "crash")                                                      \
    X(MET_CRASH_AFTER_SAVE, "crash after a save")                              \
    X(MET_PARTITION, "partition")                                              \
    X(MET_ONE_WAY_CUT, "one-way cut")                                          \
    X(MET_PAUSE, "pause")                                                      \
    X(MET_STALL, "stalled thread")                                             \
    X(MET_SLOW_SAVE, "slow save")                                              \
    X(MET_LOSS, "lost message")                                                \
    X(MET_LATE_REQUEST, "late request")                                        \
    X(MET_LATE_REPLY, "late reply")                                            \
    X(MET_REPEAT, "repeated request")                                          \
    X(MET_OUTAGE, "long outage")                                               \
    X(MET_WRONG_CLOCK, "wrong clock")

enum fault_kind {
#define FAULT_ENUM(name, text) name,
    FAULT_KINDS(FAULT_ENUM)
#undef FAULT_ENUM
};

/* Before the run: from now on, set the bit of each kind that takes effect in
 * *met, which must outlive the run. It changes no hash. */
void faults_met_watch(uint64_t *met);

#endif
