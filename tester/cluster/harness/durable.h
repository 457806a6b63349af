/* durable.h - what was applied stays saved on a majority of the servers.
 * Layer: tester/cluster/harness. tester/cluster/oracle/README.md, "What the
 * disks hold", has the argument.
 *
 * Without this rule a lost entry shows only if the wrong servers then elect a
 * leader. It reads all that is saved, so only tests with short logs ask for it.
 * Commands that it cannot follow are noted in the verdict's gaps. */
#ifndef TESTER_CLUSTER_HARNESS_DURABLE_H
#define TESTER_CLUSTER_HARNESS_DURABLE_H

#include "tester/cluster/harness/test.h"

/* Check the rule from now on. In simulated runs; no effect with a service,
 * whose snapshots do not contain its commands, or where saving is optional. */
void watch_saves(struct cluster *c);

/* The same, but also below a service that has one group. */
void watch_all_saves(struct cluster *c);

/* ---- For the harness ----------------------------------------------------*/

struct lab;

struct durable {
    bool watched;
    uint64_t index;       /* the highest that was applied */
    struct bytes command; /* at that index, or the beginning of it */
    unsigned holders; /* the servers that have its command saved, as bits; 0:
                         that command is not followed */
};

/* The oracle has seen a server apply a command; a server has saved. Both may
 * fail the run. */
void durable_applied(struct lab *lab, int server, struct bytes command);
void durable_saved(struct lab *lab, int server);

#endif
