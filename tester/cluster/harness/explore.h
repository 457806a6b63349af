/* explore.h - runs that branch where they reach a new situation.
 * Layer: tester/cluster/harness. docs/faults.md.
 *
 * A branch is the same run up to a sleep of the test; from there on test and
 * network draw other numbers. Its path names the sleeps, counted from the
 * beginning of the run: "120.455" branches at the 120th, then at the 455th. */
#ifndef TESTER_CLUSTER_HARNESS_EXPLORE_H
#define TESTER_CLUSTER_HARNESS_EXPLORE_H

#include "tester/cluster/harness/verdict.h"

struct lab;

struct explore {
    bool forks; /* at new situations; else it follows: */
    char path[sizeof(((struct verdict *)0)->branch)];
    size_t taken;    /* characters of it */
    uint64_t sleeps; /* so far */
    uint64_t known;  /* the situations at which some branch has forked */
    uint64_t salt;   /* of all draws; 0 before the first branch */
};

/* Before the run. */
void explore_begin(struct lab *lab);

/* A thread of the test is about to sleep. If that is where the run forks, wait
 * until the branch has ended; follow it if it has failed. */
void explore_sleep(struct lab *lab);

/* Branch, as at the sleep of this number. */
void explore_branch(struct lab *lab, uint64_t sleep);

#endif
