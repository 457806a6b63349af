/* span.h - lets the time of a step pass, or less of it if an event comes first.
 * Layer: tester/cluster/scenario/steered. Call it on a fiber of the tester. */
#ifndef TESTER_CLUSTER_SCENARIO_STEERED_SPAN_H
#define TESTER_CLUSTER_SCENARIO_STEERED_SPAN_H

#include "tester/cluster/harness/test.h"
#include "tester/cluster/scenario/format/scenario.h"

/* Sleep for the step's ms, or until its trigger has occurred for the nth time.
 * That is noticed within 1 ms, or within 20 ms after the first 1.5 s. With a
 * leader, also stop when that server no longer leads; -1: there is none. */
void pass_span(struct cluster *c, const struct scenario_step *step, int leader);

/* Return the server at which the trigger of the last span occurred, once; -1 if
 * it did not. */
int span_take_server(void);

#endif
