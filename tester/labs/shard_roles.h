/* shard_roles.h - which shards and groups play the roles of a directed test.
 * Layer: tester/labs. For both sharded labs. Nothing here waits or draws.
 *
 * A grade has fewer seeds than there are shards. So of any three consecutive
 * seeds, one moves the first shard, one the last, and one a shard between. */
#ifndef TESTER_LABS_SHARD_ROLES_H
#define TESTER_LABS_SHARD_ROLES_H

#include "tester/cluster/harness/clients/clients.h"

/* Role 0 is the shard that the test is about. Other roles follow it. */
int shard_in_role(const struct cluster *c, int role);

/* A key of that shard. The text is static. */
char *moving_key(const struct cluster *c);

/* A group other than group 0. Roles count from 0, and rotate with the seed. */
int group_in_role(const struct cluster *c, int role);

/* The shard that moves, where it begins, and where it goes. */
#define MOVING(c) shard_in_role((c), 0)
#define HOME(c)   group_in_role((c), 0)
#define AWAY(c)   group_in_role((c), 1)
#define THIRD(c)  group_in_role((c), 2)

/* Write the next key of a shard, in the order "a0", "b1", ..., into KEY_BYTES
 * bytes. *tried is the number of the next candidate. The keys of deployment.h
 * and sharded.h have the same form, so a test that uses those must begin at
 * BEYOND_OTHER_KEYS to get a key that it may write. */
enum { BEYOND_OTHER_KEYS = 1000 };
void find_key(const struct cluster *c, int shard, int *tried, char *key);

#endif
