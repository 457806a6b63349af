/* moves.h - rounds of faults in which shards move, for both sharded services.
 * Layer: tester/labs. docs/labs.md. Call it on the test's own thread. */
#ifndef TESTER_LABS_MOVES_H
#define TESTER_LABS_MOVES_H

#include "tester/cluster/harness/clients/clients.h"
#include "tester/labs/rounds.h"

/* How a lab changes its configuration. Each round calls these in order. */
struct mover {
    /* Before each fault: begin changes, or disturb those that are under way.
     * It must not wait for a server. */
    void (*act)(struct cluster *c);

    /* All faults have ended: demand that the changes complete. Unless this is
     * the last time, a controller that was replaced may remain cut off. */
    void (*settle)(struct cluster *c, bool is_last);

    /* Make one more change, and demand that it completes, although a minority
     * of each group is away. */
    void (*change)(struct cluster *c);

    bool returns_early; /* a change, before its shards have moved */

    /* After the rounds: return the group that owns a shard; let a group own
     * one, perhaps by a join that moves others too. If `give` is NULL, old
     * copies of shards may stay. */
    int (*owner_of)(struct cluster *c, int shard);
    void (*give)(struct cluster *c, int shard, int group);
};

/* Write a stock, play the rounds, and read the stock again. The first
 * configuration must exist, and at most three clients. */
void play_moves(struct cluster *c, const struct mover *mover);

/* Long rounds in which no shard moves, under the same conditions. */
void play_absences(struct cluster *c);

/* For a mover: draw a shard that the clerks use. */
int draw_busy_shard(struct cluster *c);

/* Likewise: may it begin another change in this round? Before it does, a clerk
 * may write to the shard, which waits for the last move; and some time passes.
 */
bool await_next_change(struct cluster *c);

/* False from the end of a round's faults until the next round. */
bool are_changes_wanted(void);

#endif
