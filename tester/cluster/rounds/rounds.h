/* rounds.h - plays an episode of labapi/test.h without some of its faults.
 * Layer: tester/cluster/rounds. For shrinking and scenarios, in the process of
 * one run.
 *
 * Any sequence of operations is a legal round, and a wait is one of them. So a
 * correct solution passes an episode in which waits replace other operations.
 */
#ifndef TESTER_CLUSTER_ROUNDS_ROUNDS_H
#define TESTER_CLUSTER_ROUNDS_ROUNDS_H

#include "sim/sim.h"

/* An operation other than a wait, as the step "operation" tells it. */
struct past_operation {
    uint64_t draws; /* of the episode's thread, at its end */
    sim_ns ns;      /* that it took */
    bool left_out;
};

/* Add the next operation of an earlier run. The episode then draws after it as
 * that run did, so that leaving it out does not change the later ones. */
void episode_recall(struct past_operation operation);

/* What listeners hear as the step "round". */
enum round_phase {
    ROUND_FAULTS,
    ROUND_WORK,   /* .load or .act begins */
    ROUND_REPAIR, /* all faults end */
    ROUND_CHECKS, /* .settle, or the rest of the body, begins */
    ROUND_LAST,   /* like ROUND_FAULTS, but no .settle follows */
};

/* Before the body: let this function play in place of the rounds of the first
 * episode, and let later episodes have no faults. It gets the plan's .load. */
struct cluster;
struct kv_workload;
void episode_replace(void (*play)(struct cluster *c,
                                  const struct kv_workload *load));

/* For that function. Start .load and .act, unless they are running; pause_ms
 * may be 0. End all faults, restart what has crashed, and call .settle. */
void episode_work(int pause_ms);
void episode_settle(void);

#endif
