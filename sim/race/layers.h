/* layers.h - tells races within a lower layer from those of the tested code.
 * Layer: sim, internal to race/. The other functions are in sim/detector.h. */
#ifndef SIM_RACE_LAYERS_H
#define SIM_RACE_LAYERS_H

#include "sim/race/report.h"

/* Give a new thread the layer of its creator, or if that is NULL, of its task.
 */
void race_layer_begin(struct race_thread *made,
                      const struct race_thread *parent);

/* The current thread's access races with the former access `other`. If both are
 * in the same lower layer, warn of that and return true. */
bool race_layer_warns(const struct race_thread *me, const void *pc,
                      uint64_t other, struct race_place there);

#endif
