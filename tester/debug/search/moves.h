/* moves.h - the steps that a search tries, and its bounds.
 * Layer: tester/debug/search; includes scenario. Pure functions. */
#ifndef TESTER_DEBUG_SEARCH_MOVES_H
#define TESTER_DEBUG_SEARCH_MOVES_H

#include "tester/cluster/scenario/format/scenario.h"

enum {
    SEARCH_SERVERS_MAX = 5,
    SEARCH_DEPTH_MAX = 16,
    MOVES_MAX = 8192,
};

struct search_bounds {
    int servers;  /* 1 .. SEARCH_SERVERS_MAX */
    int depth;    /* the most steps, 1 .. SEARCH_DEPTH_MAX */
    int commands; /* the most that are submitted */
    int faults;   /* the most crashes; a server that runs is restarted by one */
    bool one_hold;    /* with releases: one step only may hold messages, those
                         to one server or the answers of one */
    unsigned kinds;   /* 1 << kind for each kind of step that is tried */
    bool both_orders; /* of steps that commute; tests show that it changes no
                         result */
};

/* Are there calls of clerks among the steps? */
bool bounds_have_clerks(const struct search_bounds *bounds);

/* Are there steps of raftapi/members.h? Then all servers are voters at first,
 * and this is their set; else 0. */
uint32_t bounds_voters(const struct search_bounds *bounds);

/* Steps whose new commands have no name yet: the first is "a", and so on. */
struct moves {
    size_t count;
    struct scenario_step steps[MOVES_MAX];
};

/* All steps of the bounds, those that are tried first in front. Votes come from
 * majorities only: ordinary tests find who wins without one.
 *
 * What a server sends to another arrives or is lost. If there are steps that
 * release messages, it arrives or is held: one that is never released is as
 * good as lost, except to a server that waits for its answer. */
void moves_list(const struct search_bounds *bounds, struct moves *moves);

/* Do two steps lead to the same state in either order? They do if no server
 * takes part in both, for nothing else has a state, and no time passes between
 * steps. Commands are named in their order, and a candidate takes a term not
 * below that of any server; what clerks see depends on the order of calls. */
bool steps_commute(const struct scenario_step *a,
                   const struct scenario_step *b);

/* What the steps so far have used of the bounds, and what each server has had
 * to do with them. All zero: there was none. */
struct path {
    int length, commands, faults, holds;
    bool elected;                         /* the last step was an election */
    uint32_t toggled[SEARCH_SERVERS_MAX]; /* the voters that the last change
        which each server got has added or removed, since the first ones */
    int disk_steps, disk_of; /* one disk is made faulty, and may recover */
    bool released;           /* some step has released messages */
    uint32_t down; /* servers that were to crash, and were not restarted */
    struct {
        enum scenario_point point;
        int nth;
    } crash_at[SEARCH_SERVERS_MAX];   /* the last such step of each; nth 0: none
                                       */
    int snapshot[SEARCH_SERVERS_MAX]; /* 1 + the commands before the last
                                         snapshot in this life; 0: none */
    uint64_t part[SEARCH_SERVERS_MAX]; /* equal: nothing tells the two apart */
};

/* Is the step within the bounds, and none of those that differ from another
 * only by the numbers of servers that nothing tells apart yet? */
bool path_allows(const struct path *path, const struct search_bounds *bounds,
                 const struct scenario_step *step);

/* Append a step that path_allows(), and fill in its command. A change comes
 * with all servers as its voters, and with the one to add or remove in `to`. */
void path_add(struct path *path, struct scenario_step *step);

#endif
