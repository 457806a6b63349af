/* actions.h - what a test did, at its times, with parts left out.
 * Layer: tester/debug/shrink.
 *
 * An action is a call of a script (tester/cluster/tape/script.h) that a test
 * could have done without: a fault, a command, a question, a call of a clerk. A
 * process has one list of them at a time. */
#ifndef TESTER_DEBUG_SHRINK_ACTIONS_H
#define TESTER_DEBUG_SHRINK_ACTIONS_H

#include "tester/cluster/calls/calls.h"
#include "tester/cluster/scenario/steered/premise.h"
#include "tester/cluster/tape/read.h"
#include "tester/debug/shrink/prober.h"

/* What judges the run beside the oracle. */
enum ending {
    ENDING_RECORDED, /* the check that failed on the tape */
    ENDING_HISTORY, /* the calls of clerks are linearizable, if there are any */
    ENDING_PROGRESS, /* premise.h: a command or a call must complete, */
    ENDING_LEADER,   /* or only an election */
    ENDING_OWN,      /* the test's body runs itself: actions_open() */
};

struct actions {
    const struct lab_test *test;
    struct call **calls; /* those that are left, by time */
    size_t count;
    struct call unreliable; /* stands for a network that is so from the start */
    struct call *losses;    /* losses.c */
    size_t loss_count;
    bool has_losses, has_strikes; /* among them: no other of that kind occurs */
    enum ending ending;
    sim_ns end;          /* of the recorded run, or when it began to hang */
    int stuck_shard;     /* that the premise asks, plus 1; 0: none */
    bool watches_saves;  /* tester/cluster/harness/durable.h */
    sim_ns diverges;     /* as in its verdict */
    bool hangs;          /* its time ran out */
    bool keeps_minority; /* of a partition cut off, during the premise */
    bool awaits_calls;   /* the premise ends in DEMAND_CALLS */
};

enum actions_fit {
    ACTIONS_FAIL,   /* as the test did */
    ACTIONS_PASS,   /* only a check in the test's body sees the failure */
    ACTIONS_DIFFER, /* the tape cannot be played, or gives another run */
    ACTIONS_LATE,   /* time ran out before that was known */
};

/* Read the tape of the prober's last run, play it exactly, and find the ending
 * with which it breaks the same rule. If a test's own check of a service's
 * answers failed, linearizability takes its place, and the prober gets that
 * key. The struct may not move.
 *
 * A course's own lab never gives ACTIONS_PASS. Only its tests know when
 * progress is due, so the body runs as it is, with all its checks. The actions
 * are what any test must do without: operations of episodes, and later single
 * messages. */
enum actions_fit actions_open(struct actions *actions, struct prober *prober,
                              FILE *tape);

void actions_close(struct actions *actions);

struct subject actions_subject(struct actions *actions);

/* What ENDING_PROGRESS or ENDING_LEADER demands. */
enum demand actions_demand(const struct actions *actions);

/* Leave out what the failure does not need. True: the rest is 1-minimal. */
bool actions_shrink(struct actions *actions, struct prober *prober);

/* Make each message that is still lost, late or repeated by chance an action of
 * its own, and shrink again. Once. True: the result is 1-minimal. False: there
 * is none or too many, and the actions are as before. */
bool actions_single_out(struct actions *actions, struct prober *prober);

/* ---- losses.c ------------------------------------------------------------*/

enum { LOSSES_MAX = 1000 };

/* Read the rest of a tape, and store an "allow_loss" for each message that the
 * unreliable network has lost, and a "strike" for each fault of
 * message_faults.h, by time. A fault by kind has one strike for all of its
 * messages. Return how many there are; 0 if too many. */
size_t losses_read(struct tape *tape, int servers,
                   struct call losses[LOSSES_MAX]);

#endif
