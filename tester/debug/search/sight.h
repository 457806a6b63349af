/* sight.h - what a search sees of a cluster between two steps.
 * Layer: tester/debug/search; includes tester/cluster/harness. */
#ifndef TESTER_DEBUG_SEARCH_SIGHT_H
#define TESTER_DEBUG_SEARCH_SIGHT_H

#include "tester/debug/search/moves.h"

struct cluster;

struct sight {
    uint64_t key;   /* two states with equal keys are taken for one */
    uint32_t leads; /* the servers that believe to lead */
    uint32_t up;
    /* Bit s: the set s is a majority of some voters so far. With fixed members
     * all are set, because only majorities are ever tried. */
    uint32_t quorums;
    uint32_t to_crash; /* at a point that they have not reached */
    uint32_t held[SEARCH_SERVERS_MAX]; /* for whom messages of each are held */
};

/* Look at the cluster after the steps of a path, on a fiber of the tester.
 *
 * The key covers, for each server: whether it runs, what it has saved and is
 * writing, its term
 * and role, what it reports (lab_state), what it has applied, which of its
 * messages are held, where it is to crash; and what the path has used of the
 * bounds. Numbers of servers and terms count only as far as they tell apart
 * (shape.h). It leaves out what only the memory of a server knows, such as what
 * a leader believes of its followers. So of two states that differ in nothing
 * else the second is not searched further, and a bug behind it may be missed.
 * None is invented: each finding is a run that has happened. */
struct sight sight_of(struct cluster *c, const struct path *path);

/* Could the step be played, as far as one can see? */
bool sight_allows(const struct sight *sight, const struct scenario_step *step);

#endif
