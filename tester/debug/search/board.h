/* board.h - what the processes of a search have in common: memory that all of
 * them share.
 * Layer: tester/debug/search.
 *
 * States form a tree, whose root is the cluster after its start. The search
 * goes through it by levels. The frontier are the states of the last level; for
 * each of them and each step there is a slot, into which the process that has
 * played the step writes what came of it. So results do not depend on which
 * process was faster.
 *
 * The code under test runs in these processes, and could write here, too. What
 * the grader's own process reads it must check; a finding counts only when an
 * ordinary run has confirmed it. */
#ifndef TESTER_DEBUG_SEARCH_BOARD_H
#define TESTER_DEBUG_SEARCH_BOARD_H

#include "tester/debug/search/moves.h"

enum { SLOTS = 1 << 20, RULED_OUT_MAX = 8 };
enum { NO_NODE = UINT32_MAX };

/* What came of a step. Other values: the key of the state after it. */
enum step_outcome {
    OUTCOME_NONE,    /* not played: stopped, or no process could be made */
    OUTCOME_REFUSED, /* not applicable */
    OUTCOME_DOUBTED, /* the run has ended, in a process that had played other
                        steps before: to be played again */
    OUTCOME_ENDED,   /* the run has ended: a finding */
    OUTCOMES
};

/* Steps by their numbers in struct moves. */
struct schedule {
    int length;
    uint16_t moves[SEARCH_DEPTH_MAX];
};

struct node {
    uint32_t parent;
    uint32_t first, count; /* its children, in the next level */
    uint32_t slots;        /* the first frontier state below it, in the part of
                              the frontier that is explored; NO_NODE: none */
    uint16_t move;         /* the step from its parent */
};

struct board {
    /* Written by the grader before it starts. */
    struct search_bounds bounds;
    struct moves moves;
    uint64_t states; /* the most steps to judge */
    /* What another search has found, and ordinary runs have not: */
    struct schedule ruled_out[RULED_OUT_MAX];
    int ruled_out_count;
    volatile bool stop;

    /* By all processes, atomically. */
    int spare; /* processors that no process of the search uses */
    uint64_t judged;
    uint64_t unplayed[SCENARIO_KINDS]; /* of those: the Raft refused them */
    bool starved;                      /* a fork has failed */
    uint64_t unrewound; /* steps after which a new process had to take over */

    /* By the first process, between the others' work. */
    int level; /* length of the paths in the frontier */
    uint32_t node_count;
    uint32_t frontier, frontier_end; /* states of that level */
    uint32_t part, part_end;         /* those that are explored now */
    uint32_t states_before;          /* in the level before, */
    uint64_t judged_before;          /* steps judged there, */
    uint64_t judged_until;           /* and until its end */
    uint64_t unjudged;
    bool complete;           /* all within the bounds was judged */
    struct schedule finding; /* length 0: none */

    uint64_t slots[SLOTS];
    uint64_t seen_mask;
    uint64_t *seen;     /* keys of states: a hash table, 0 is free */
    struct node *nodes; /* room for `states` and the root */
};

/* Make the board; NULL with errno if there is no memory. It is never freed: a
 * process searches once. */
struct board *board_new(const struct search_bounds *bounds, uint64_t states,
                        int parallel);

/* Estimate how many steps there are to judge up to this depth, from how the
 * levels have grown so far. At least as many as were judged. */
double board_estimate(const struct board *board, int depth);

/* Remember the key of a state. False: it was known. */
bool board_is_new(struct board *board, uint64_t key);

#endif
