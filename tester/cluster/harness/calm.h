/* calm.h - does the test hold anything up?
 * Layer: tester/cluster/harness, internal. */
#ifndef TESTER_CLUSTER_HARNESS_CALM_H
#define TESTER_CLUSTER_HARNESS_CALM_H

#include "sim/sim.h"

struct lab;
struct step_arg;
struct step_type;

/* Note a step of the test. If steps.def says that it slows a server or hinders
 * a link, the run is never calm again, unless the step is marked as followed.
 */
void calm_note_step(struct lab *lab, const struct step_type *type,
                    const struct step_arg *args);

/* Is each server of the lab up and connected to each other, without delays,
 * losses and pauses? And has that lasted long enough, since this time, that
 * each follower has heard its leader? */
bool lab_was_calm(const void *lab, sim_ns since);

#endif
