/* ctrler_history.h - steps of a test on the controller, checked against each
 * other.
 * Layer: tester/cluster/harness/clients. Call them on fibers of the tester.
 *
 * The numbers of configurations are the order of the changes, so
 * linearizability needs no search. Changes that overlap in time must be joins
 * and leaves of different groups. */
#ifndef TESTER_CLUSTER_HARNESS_CLIENTS_CTRLER_HISTORY_H
#define TESTER_CLUSTER_HARNESS_CLIENTS_CTRLER_HISTORY_H

#include "tester/cluster/harness/clients/ctrler_calls.h"

/* map_change(c, client, JOIN, 100, 101) */
#define map_change(c, client, ...)                                             \
    cluster_map_change(HERE(c), (client), MAP_CALL(__VA_ARGS__))
void cluster_map_change(struct cluster *c, struct client *client,
                        struct map_call call);

/* The result must have a number that the changes so far allow, and equal every
 * earlier result of that number. */
#define map_query(c, client, number)                                           \
    cluster_map_query(HERE(c), (client), (number))
struct shard_map cluster_map_query(struct cluster *c, struct client *client,
                                   int number);

/* While no change is under way: each configuration follows from the one before
 * by a change of its own, with balance and the fewest moves. Returns the
 * latest. */
#define check_maps(c, client) cluster_check_maps(HERE(c), (client))
struct shard_map cluster_check_maps(struct cluster *c, struct client *client);

/* Blame the controller unless a join or leave has balanced the shards with the
 * fewest moves (D2). It does not wait. */
void cluster_check_balance(struct cluster *c, const struct shard_map *before,
                           const struct map_call *call,
                           const struct shard_map *after);

#endif
