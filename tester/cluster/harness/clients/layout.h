/* layout.h - a configuration of shardkv1, as the tests compute it.
 * Layer: tester/cluster/harness/clients. Group 0 is the kvsrv1 server. A layout
 * names the other groups by index, which in most tests is also their gid. */
#ifndef TESTER_CLUSTER_HARNESS_CLIENTS_LAYOUT_H
#define TESTER_CLUSTER_HARNESS_CLIENTS_LAYOUT_H

#include "shardkv1/config.h"
#include "tester/cluster/harness/clients/clients.h"

struct layout {
    int number;
    unsigned members; /* a bit for each gid */
    int owners[SHARDKV1_SHARDS];
};

bool layout_has(const struct layout *layout, int gid);
int layout_owner(const struct layout *layout, const char *key);

/* The successor in which this group has left if it was a member, else joined:
 * balanced, with as few shards moved as that allows. */
struct layout layout_toggle(struct layout layout, int gid);

/* The successor in which the shard of a key belongs to this member. */
struct layout layout_move(struct layout layout, const char *key, int gid);

/* Give it to a controller: number 1 by init, any other by change. */
#define propose(c, ...) layout_propose(HERE(c), __VA_ARGS__)
void layout_propose(struct cluster *c, struct client *controller,
                    struct layout layout);

#define query(c, controller) layout_query(HERE(c), (controller))
struct layout layout_query(struct cluster *c, struct client *controller);

/* A query must return this. after: the function that has just returned. */
#define expect_layout(c, ...) layout_expect(HERE(c), __VA_ARGS__)
void layout_expect(struct cluster *c, struct client *controller,
                   struct layout layout, const char *after);

#endif
