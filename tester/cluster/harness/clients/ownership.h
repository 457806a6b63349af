/* ownership.h - the rules of a sharded service: who may answer, and how soon.
 * Layer: tester/cluster/harness/clients. Call it on fibers of the tester. Why a
 * right service keeps them: tester/cluster/oracle/README.md, "Shards". */
#ifndef TESTER_CLUSTER_HARNESS_CLIENTS_OWNERSHIP_H
#define TESTER_CLUSTER_HARNESS_CLIENTS_OWNERSHIP_H

#include "tester/cluster/harness/test_thread.h"

/* Name the owner of each shard, by gid, before any server can learn of this
 * configuration. Rival proposals may have the same number. From the first one
 * on, every operation of a clerk is checked. */
void announce_config(struct cluster *c, int number, const int *gids);

/* The code under test is about to compute a configuration. Until that is
 * announced, any group may be an owner. */
void announce_change(struct cluster *c);

/* After a heal: once each group with a connected majority has a leader, a new
 * clerk for each key must get its value within 10 s. */
#define check_shards_answer(c, keys, count)                                    \
    cluster_check_shards_answer(HERE(c), (keys), (count))
void cluster_check_shards_answer(struct cluster *c, const char *const *keys,
                                 int count);

/* ---- For the harness ----------------------------------------------------*/

enum { OWNED_SHARDS_MAX = 12, OWNER_BITS = 5 };

/* announce_config() as tapes have it: OWNER_BITS for each shard, the first in
 * the lowest, with the index of its group. */
void announce_owners(struct cluster *c, int number, uint64_t owners);

/* The owner of a client's key in the last configuration that was announced.
 * False: it has none, or a change or a rival proposal leaves that open. */
struct shard_owner {
    int shard, gid, number;
};
struct lab;
bool ownership_find(const struct lab *lab, int client, struct bytes key,
                    struct shard_owner *owner);

struct client;

/* A shard has reached this configuration, as an answer at this time proves. */
struct shard_floor {
    int number;
    sim_ns at;
};

/* What was so when an operation was called. */
struct shard_call {
    int shard; /* -1: it is not checked */
    sim_ns at;
    struct shard_floor floor;
    uint64_t replies[LAB_SERVERS_MAX]; /* that the clerk had of each server */
};

void ownership_called(struct cluster *c, const struct client *client,
                      struct bytes key, struct shard_call *call);
void ownership_answered(struct cluster *c, const struct client *client,
                        const struct shard_call *call);

#endif
