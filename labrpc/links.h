/* links.h - the traffic and the latency of each link between two hosts.
 * Layer: labrpc; includes base and sim. For harnesses, on tester fibers.
 *
 * Hosts are those of labrpc_assign_end(), so a link outlasts the restarts of
 * its servers. Direct ends belong to no link. A set has a bit for each server,
 * and one for all other hosts together. Only links_await() waits. */
#ifndef LABRPC_LINKS_H
#define LABRPC_LINKS_H

#include "labrpc/network.h"

enum { LINKS_OTHERS = 31 }; /* that bit; later servers are among them */

/* Begin to count, unless that has begun. Call it before the functions below. */
void links_begin(struct labrpc_network *net, int servers);

/* What was sent, whether it arrived or not. A copy that the network has made
 * does not count, nor does a reply for which nobody waits any more. */
struct link_traffic {
    uint64_t requests, replies, bytes;
};
struct link_traffic links_traffic(const struct labrpc_network *net,
                                  uint32_t senders, uint32_t receivers);

/* Let later messages take exactly so long, in place of labrpc_latency(). Faults
 * add their delays to it. 0 takes it back. */
void links_set_latency(struct labrpc_network *net, uint32_t senders,
                       uint32_t receivers, sim_ns latency);

/* Wait until more than `seen` messages have reached a server, or until the
 * deadline. Return how many have. */
uint64_t links_await(struct labrpc_network *net, int server, uint64_t seen,
                     sim_ns deadline);

#endif
