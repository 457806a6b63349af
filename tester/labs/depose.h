/* depose.h - a group loses its leader, and all that it has not committed.
 * Layer: tester/labs. For the tests of shards, which must be exact. */
#ifndef TESTER_LABS_DEPOSE_H
#define TESTER_LABS_DEPOSE_H

#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/test_thread.h"

enum leader_fault {
    LEADER_CUT_OFF, /* from its group; all others still reach it */
    LEADER_CRASHES,
    LEADER_RETURNS, /* it is cut off, replaced, and then elected again */
    LEADER_FAULTS
};

/* control_flows(), or end the test as not applicable on real threads. */
void require_control(struct cluster *c);

/* Take control of messages, and slow down those within the groups that hold
 * shards. A reply that is sent before its command is committed then arrives
 * while only the leader has the command. */
void slow_down_groups(struct cluster *c);

/* The leader of a group, as soon as there is one. */
int await_leader(struct cluster *c, int group);

/* The servers of a group, as a set (flows.h). */
unsigned group_members(const struct cluster *c, int group);

/* Set the fate of all flows between two groups. */
void set_between(struct cluster *c, int one, int other, enum flow_fate fate);

/* Wait until one of these servers has led for longer than a heartbeat takes.
 * False: none has within 10 s. */
bool await_one_of(struct cluster *c, int group, unsigned servers);

/* Make this member the leader, in a group whose links are all open. False: it
 * has not won any of many elections. */
bool elect_again(struct cluster *c, int group, int server);

/* From now on the group gets nothing from its leader, not even what is under
 * way, and the leader gets nothing from the group. */
void sever_leader(struct cluster *c, int group, int leader);

/* After sever_leader(): let the fault take its course, and repair it once the
 * group has another leader. */
void replace_leader(struct cluster *c, int group, int leader,
                    enum leader_fault fault);

#endif
