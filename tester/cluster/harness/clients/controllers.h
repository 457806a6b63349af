/* controllers.h - steps of a test on the controllers of shardkv1/shardkv1.h.
 * Layer: tester/cluster/harness/clients. Beside clients.h: a controller is a
 * client in ROLE_CONTROLLER. Configurations are packed, and copied. */
#ifndef TESTER_CLUSTER_HARNESS_CLIENTS_CONTROLLERS_H
#define TESTER_CLUSTER_HARNESS_CLIENTS_CONTROLLERS_H

#include "tester/cluster/harness/clients/clients.h"

void controller_init(struct cluster *c, struct client *controller,
                     struct bytes first);
void controller_change(struct cluster *c, struct client *controller,
                       uint64_t number, struct bytes next);
void controller_recover(struct cluster *c, struct client *controller);

/* Return the current configuration, borrowed until the test ends. Fails the
 * test unless some controller was given these bytes, no other configuration
 * with their number was ever returned, and none with a higher number before
 * this call. */
struct bytes controller_query(struct cluster *c, struct client *controller);

#endif
