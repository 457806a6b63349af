/* gap_round.h - one round of a gap test: hold a thread, disturb, check.
 * Layer: tester/labs. Call it on the test's own fiber, after strict_begin().
 *
 * Server A goes through an exchange, such as winning an election, until one of
 * its threads reaches the chosen gap (sim/node.h). The thread waits there while
 * the cluster is disturbed, and then continues with what it had checked before.
 * A real scheduler can delay a thread for as long, so every round is a schedule
 * that a correct Raft survives (docs/raft-contract.md, R21). */
#ifndef TESTER_LABS_GAP_ROUND_H
#define TESTER_LABS_GAP_ROUND_H

#include "tester/labs/strict.h"

/* What happens while the thread is held. Bits. */
enum disturbance {
    GAP_RIVAL = 1,    /* B is elected by A alone, and commits with it */
    GAP_NEW_TERM = 2, /* the others commit in a new term; A learns only that */
    GAP_NEW_LOG = 4,  /* and then gets their entries, or their snapshot */
    GAP_AGAIN = 8,    /* and then is elected again */
    GAP_MORE = 16,    /* the leader commits more, and A's service compacts */
    GAP_REPLIES = 32, /* the answers for which A still waits arrive */
    GAP_LAST = GAP_REPLIES,
};

struct gap_round;

struct exchange {
    /* Arrange the start; false if this Raft does not take part. */
    bool (*prepare)(struct cluster *c);
    /* Runs on a helper thread. It must return, without a further step, as soon
     * as one of the functions below returns false. */
    void (*play)(struct cluster *c, struct gap_round *round);
    unsigned disturbances;
};

/* Play every disturbance of the exchange at every gap that A passes in it.
 * Return whether the exchange could be arranged. */
bool gaps_try_all(struct cluster *c, const struct exchange *exchange);

/* ---- For exchanges --------------------------------------------------------*/

/* Sleep for this long. */
bool gap_wait(struct gap_round *round, uint64_t ms);

/* Submit a command, and wait a limited time until A has applied it. */
bool gap_commit(struct cluster *c, struct gap_round *round, int leader);

/* Pause A while its clock runs for this long, so that its timers are due at
 * once and its idle ticks are not counted; then let it react. */
bool gap_skip_time(struct cluster *c, struct gap_round *round, uint64_t ms);

/* Elect a server whose first messages as leader are lost, with more patience
 * than a disturbance has. Not on the helper thread. */
bool gap_elect(struct cluster *c, int server, unsigned voters);

/* Submit `count` commands to a server, which then reaches only `reach`. False:
 * it does not lead. Not on the helper thread. */
bool gap_offer(struct cluster *c, int leader, int count, unsigned reach);

#endif
