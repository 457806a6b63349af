/* reconfigure.h - one change of the configuration, and its result.
 * Layer: tester/cluster/harness/clients. Call it on fibers of the tester.
 *
 * A test of the controller checks each change as check_maps() does. A test of
 * the sharded service only uses the controller, so it announces the
 * configurations as they come (ownership.h), and warns of their flaws. */
#ifndef TESTER_CLUSTER_HARNESS_CLIENTS_RECONFIGURE_H
#define TESTER_CLUSTER_HARNESS_CLIENTS_RECONFIGURE_H

#include "tester/cluster/harness/clients/ctrler_history.h"

/* Make a change, wait for a configuration that has it,
 * and return that. The run fails if none comes. One at a time.
 *     reconfigure(c, admin, JOIN, 100, 101) */
#define reconfigure(c, client, ...)                                            \
    cluster_reconfigure(HERE(c), (client), MAP_CALL(__VA_ARGS__))
struct shard_map cluster_reconfigure(struct cluster *c, struct client *client,
                                     struct map_call call);

#endif
