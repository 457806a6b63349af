/* server_state.h - the state of each server, for a verdict.
 * Layer: tester/cluster/harness, internal. */
#ifndef TESTER_CLUSTER_HARNESS_SERVER_STATE_H
#define TESTER_CLUSTER_HARNESS_SERVER_STATE_H

#include "tester/cluster/harness/lab.h"

/* Write what is known of each server to verdict->states. Async-signal-safe,
 * but not with_saved, which adds the sizes of what they have saved. */
void lab_describe_servers(struct lab *lab, bool with_saved);

#endif
