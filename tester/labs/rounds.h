/* rounds.h - what the texts of the built-in labs allow in a round of faults.
 * Layer: tester/labs. docs/faults.md. */
#ifndef TESTER_LABS_ROUNDS_H
#define TESTER_LABS_ROUNDS_H

#include "tester/cluster/harness/own.h"
#include "tester/labs/registry.h"

enum round_kinds { ALL_ROUNDS, DENSE_ROUNDS, LONG_ROUNDS };

/* Play an episode with the faults of the contract. The plan needs only its
 * .settle, its work and its .rounds. Waits until the last round has settled. */
void play_rounds(struct cluster *c, enum round_kinds kinds,
                 struct episode_plan plan);

/* A test of a service that plays such an episode. */
#define ROUNDS_TEST(test, title, ...)                                          \
    LAB_TEST(test, title, .part = "workload", .random = true, .any_ids = true, \
             .time_limit_s = 1800, __VA_ARGS__)

#endif
