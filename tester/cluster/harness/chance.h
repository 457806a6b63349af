/* chance.h - the random choices that episodes and workloads share.
 * Layer: tester/cluster/harness. Each draws from the handle's stream, as
 * lab_random() does, and never waits. A set has a bit for each member. */
#ifndef TESTER_CLUSTER_HARNESS_CHANCE_H
#define TESTER_CLUSTER_HARNESS_CHANCE_H

#include "tester/cluster/harness/test_thread.h"

bool chance_one_in(struct cluster *c, uint64_t n);

/* Draw a number from 1 to most. Each power of two is equally likely. */
int chance_log(struct cluster *c, int most);

/* Draw an index, with a probability in proportion to its weight. At least one
 * weight is above 0. */
size_t chance_weighted(struct cluster *c, const unsigned *weights,
                       size_t count);

/* Draw a member of a set that is not empty. */
int chance_member(struct cluster *c, unsigned set);

/* Draw any server; any subset of a set of servers. */
int chance_server(struct cluster *c);
unsigned chance_servers(struct cluster *c, unsigned set);

#endif
