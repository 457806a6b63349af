/* groups.h - steps of a test on groups of servers.
 * Layer: tester/cluster/harness. Call them on fibers of the tester.
 *
 * A group replicates one log and has an oracle of its own; or it is one server
 * without Raft. Groups are 0, 1, ... in the order of lab_test.groups. Servers
 * have one numbering over all groups, so every step on servers or messages
 * works as it does with one group. Each server has an end to every other; its
 * Raft gets those of its group. */
#ifndef TESTER_CLUSTER_HARNESS_GROUPS_H
#define TESTER_CLUSTER_HARNESS_GROUPS_H

#include "tester/cluster/harness/test_thread.h"

int group_count(const struct cluster *c);
int group_size(const struct cluster *c, int group);

/* The server that is number `member` of a group. */
int group_server(const struct cluster *c, int group, int member);

/* How configurations mention a group and a server. */
int group_gid(const struct cluster *c, int group);
const char *server_name(const struct cluster *c, int server);

/* The group that holds shards under this id; -1: none. */
int group_of_gid(const struct cluster *c, int gid);

/* How many of its servers run and are connected; are they a majority? */
int group_connected(const struct cluster *c, int group);
bool group_has_majority(const struct cluster *c, int group);

/* Partition it from all other servers, until connect_all(). */
#define isolate_group(c, group) cluster_isolate_group(HERE(c), (group))
void cluster_isolate_group(struct cluster *c, int group);

/* Crash its servers; start and connect them. */
#define crash_group(c, group) cluster_crash_group(HERE(c), (group))
#define start_group(c, group) cluster_start_group(HERE(c), (group))
void cluster_crash_group(struct cluster *c, int group);
void cluster_start_group(struct cluster *c, int group);

/* ---- For the harness ----------------------------------------------------*/

struct lab;

/* Divide the servers as the test says, and tell listeners. Makes no oracles. */
void groups_begin(struct lab *lab);

#endif
