/* stale.h - the messages that wait until their disturbance ends.
 * Layer: tester/cluster/harness, for message_faults.c. Nothing here waits, or
 * reads the content of a message. */
#ifndef TESTER_CLUSTER_HARNESS_STALE_H
#define TESTER_CLUSTER_HARNESS_STALE_H

#include "labrpc/flow.h"
#include "tester/cluster/harness/test_thread.h"

/* In a decider that keeps a message for `most`: let stale_release_all() shorten
 * that. The message is "struck" number `told`. */
void stale_keep(struct cluster *stream, const struct flow_message *message,
                sim_ns most, size_t told);

/* On a fiber of the tester: let all arrive soon, in a random order. Returns
 * when the last one will, or 0. */
sim_ns stale_release_all(void);

#endif
