/* play.h - plays the steps of a scenario on a cluster.
 * Layer: tester/cluster/scenario/steered; includes scenario and
 * tester/cluster/harness. Call it on a fiber of the tester.
 *
 *     char why[PLAY_WHY_BYTES];
 *     play_begin(c);
 *     if (play_step(c, &step, why, sizeof(why)) == NOT_APPLICABLE) {
 *         printf("%s\n", why);
 *     }
 *
 * Between steps nothing happens: all clocks stand still, no message arrives,
 * and none is under way. So what a step does follows from the steps before it,
 * not from time, and the same steps show the same bug at every seed.
 *
 * A step only arranges. A Raft that the contract allows to refuse it is not
 * accused. The oracle judges, as in every test: a broken rule ends the run, at
 * the place that the handle c names (cluster_at()). */
#ifndef TESTER_CLUSTER_SCENARIO_STEERED_PLAY_H
#define TESTER_CLUSTER_SCENARIO_STEERED_PLAY_H

#include "tester/cluster/harness/test.h"
#include "tester/cluster/scenario/format/scenario.h"

enum { PLAY_WHY_BYTES = 160 };

enum play_result { PLAYED, NOT_APPLICABLE };

/* Stop all clocks and cut all links; wait until nothing moves. Once per run, on
 * simulated threads only. */
void play_begin(struct cluster *c);

/* After the last step: fail if the run has had a silence that R5 forbids. */
void play_end(struct cluster *c);

/* Cut all links and stop all clocks until nothing moves, as each step does at
 * its end. */
void settle(struct cluster *c);

/* Play one step. NOT_APPLICABLE: this Raft does not take part, and `why` says
 * so in a sentence; the state is then what the attempt has left. Waits as long
 * as the contract allows for what the step needs; a Raft that takes longer
 * fails. */
enum play_result play_step(struct cluster *c, const struct scenario_step *step,
                           char *why, size_t size);

/* Call observer when a step begins, without a result, and when it has ended;
 * why is borrowed, and empty unless the step was refused. The observer must not
 * wait or change the cluster. Set it before the run. */
typedef void (*play_observer)(const struct scenario_step *step,
                              const enum play_result *result, const char *why);
void play_observe(play_observer observer);

/* Return the value of a command: the same name is the same value in all steps
 * of a run. */
uint64_t play_value(const struct cluster *c, const char *command);

#endif
