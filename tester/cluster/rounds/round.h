/* round.h - one round of faults, as the files of this folder share it.
 * Layer: tester/cluster/rounds, internal. Call it on the episode's thread. */
#ifndef TESTER_CLUSTER_ROUNDS_ROUND_H
#define TESTER_CLUSTER_ROUNDS_ROUND_H

#include "sim/node.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/harness/own.h"
#include "tester/cluster/rounds/rounds.h"

enum {
    TIMEOUTS_PER_WAIT = 3, /* at most */
    SHORT_MS = 60,         /* a few calls in a row */
    RUSH_MS = 50000,       /* at most, for the work of a long round */
    ACT_MS = 10,           /* between two of its calls of .act */
    ROUND_OPERATIONS = 11,
    LOSSES = LOSE_REQUEST | LOSE_REPLY,
    DELAYS = DELAY_REQUEST | DELAY_REPLY,
};

struct round {
    struct cluster *c;
    const struct episode_plan *plan;
    const struct round_limits *limits; /* NULL: the test has stated none */
    bool has_all_faults;               /* labapi/test_all_rounds.h */
    unsigned victims;
    unsigned forgetful; /* those that restart at once, mostly at this point: */
    enum sim_stop_point forgets_at;
    int most_ms;      /* of a wait or a delay */
    int crashes_left; /* of different victims */
    unsigned crashed;
    bool has_cut_clerks, is_last;
    bool keeps_partitions; /* a server restarts on its own side */
    unsigned weights[ROUND_OPERATIONS];
};

/* ---- play.c --------------------------------------------------------------*/

void round_tell(enum round_phase phase, uint64_t pause_ms);
void round_start_load(const struct round *r, uint64_t pause_ms);
void round_act(const struct round *r);

void round_begin(const struct round *r, enum round_phase phase);

/* The classes of faults.h that outlast a round. A protocol that allows for
 * drift must make progress with it, and only the clerks of .load are the
 * round's. */
unsigned round_kept_faults(const struct round *r);

/* End the round's other faults, but for crashes. One of the next two follows.
 */
void round_end(struct round *r);
void round_settle(struct round *r);
void round_end_unsettled(struct round *r);

/* ---- choice.c, and the kinds of round that it chooses from ---------------*/

void round_play_chosen(struct round *r);
bool rounds_are_long(void);

/* Disturb the victims' messages, as far as the plan and the limits allow. */
void round_disturb(struct round *r, unsigned faults, unsigned per_1000,
                   int most_ms);

void round_play_usual(struct round *r);
void round_play_by_kind(struct round *r);
void round_play_lull(struct round *r);
void round_play_dense(struct round *r);
void round_play_long(struct round *r);
void round_play_chase(struct round *r);

/* These two are for the sharded labs, whose plans spare no server. */
void round_play_stragglers(struct round *r);
void round_play_lossy(struct round *r);

/* ---- operations.c --------------------------------------------------------*/

unsigned round_everyone(const struct round *r);
unsigned round_running(const struct round *r, unsigned servers);
bool round_is_paused(const struct round *r, int server);
void round_wait(const struct round *r);
void round_connect_clerk(struct round *r, struct client *client, unsigned set);

/* Do the lab's text and the limit on failures let it crash now? */
bool round_is_mortal(const struct round *r, int server);

/* Restart a server that is down, perhaps with an empty disk. */
void round_restart(struct round *r, int server);

/* Resume and connect all servers and clerks. */
void round_repair(struct round *r);

/* Play an operation on a random victim. Shrinking may replace it by a wait. */
void round_play(struct round *r, void (*play)(struct round *r, int victim));

void round_op_wait(struct round *r, int victim);
void round_op_partition(struct round *r, int victim);
void round_op_crash(struct round *r, int victim);
void round_op_stall(struct round *r, int victim);

/* Admit one in so many of the usual operations; play one of those. */
void round_draw_operations(struct round *r, uint64_t odds);
void round_play_any(struct round *r);

/* ---- stops.c, for rounds that have limits --------------------------------*/

/* Let the server pause itself at one of its next nth_most stop points. */
void round_plan_stop(struct round *r, int server, int nth_most);

/* Return one of the servers that is paused, or -1 if none is in time. */
int round_await_stop(const struct round *r, unsigned servers, int most_ms);

/* False: the plan or the limits allow no such crash. */
bool round_try_crash(struct round *r, int server);
void round_restart_crashed(struct round *r);

/* ---- spared.c ------------------------------------------------------------*/

/* Between these two, threads of the spared servers stall as far as the test
 * allows. The second waits until the last stall is over. */
void round_begin_spared_stalls(struct round *r);
void round_end_spared_stalls(void);

/* ---- scripted.c ----------------------------------------------------------*/

/* Play the whole episode as episode_replace() says. False: it was not called.
 */
bool round_is_replaced(struct round *r);

#endif
