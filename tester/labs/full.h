/* full.h - what the tests of the lab "fullraft" have in common.
 * Layer: tester/labs. docs/labs.md §11. Call it on the fiber of a test's body.
 *
 * These tests let all clocks run, and cut single links. They find the leader
 * instead of choosing it, so every correct Raft plays them to the end. */
#ifndef TESTER_LABS_FULL_H
#define TESTER_LABS_FULL_H

#include "tester/cluster/harness/members.h"
#include "tester/labs/registry.h"
#include "tester/labs/strict.h"

#define FULL_TEST(test, title, ...)                                            \
    LAB_TEST(test, title, .exact = true, .snapshots = true,                    \
             .time_limit_s = 1200, __VA_ARGS__)

/* Take control of the links, commit a command, and return the leader. Not
 * applicable on real threads. */
int full_begin(struct cluster *c);

/* The first of a set after this server, counting round. */
int next_of(const struct cluster *c, int server, unsigned servers);

/* Cut the links between a set and all other servers; open all links. */
void isolate(struct cluster *c, unsigned servers);
void open_all_links(struct cluster *c);

/* Crash, or restart, each server of a set. */
void crash_all(struct cluster *c, unsigned servers);
void restart_all(struct cluster *c, unsigned servers);

/* Let every server make a snapshot, and wait until all are saved. */
void compact_all(struct cluster *c);

/* Fail unless the leader stays in its term while the cluster is idle for 10 s,
 * and then commits among these servers. `why` ends the failure's sentence. */
#define expect_stays(c, leader, among, why)                                    \
    full_expect_stays(HERE(c), (leader), (among), (why))
void full_expect_stays(struct cluster *c, int leader, unsigned among,
                       const char *why);

/* ---- Transfers (full_transfer.c) ----------------------------------------*/

/* Both need a good network, and a leader that no election threatens. Let it
 * hand over to a drawn voter while entries are on their way (X11); crash a
 * voter, and let it try to hand over to that one (X12). */
void expect_drawn_transfer(struct cluster *c, int leader);
void expect_transfer_given_up(struct cluster *c, int leader, int target);

/* ---- An open change (full_joint.c) --------------------------------------*/

/* A change from `old` to the other voters, stopped halfway by a partition. */
struct open_change {
    int leader; /* that took it */
    unsigned old, fresh;
    unsigned side; /* the leader, with either the old or the fresh voters */
};

/* Replace three of six voters again and again, and stop each change at another
 * step and with another partition. Call `meanwhile` then, which must leave all
 * servers running. Not applicable if the leader refuses such a change. */
void during_open_changes(struct cluster *c,
                         void (*meanwhile)(struct cluster *c,
                                           const struct open_change *change));

/* Offer a command to every server that leads, for as long as an election may
 * take. The oracle fails the test if both sides of a partition commit. */
void press_leaders(struct cluster *c);

/* ---- Churn --------------------------------------------------------------*/

/* Inject the swarm's faults while members change (by several voters at once if
 * `joint`), leaders transfer and servers read, as far as the plug-in has these
 * functions. Then demand progress. */
void full_churn(struct cluster *c, bool joint);

#endif
