/* own_round.h - what own_episode.c, own_rounds.c and own_script.c share.
 * Layer: tester/cluster/harness, internal. */
#ifndef TESTER_CLUSTER_HARNESS_OWN_ROUND_H
#define TESTER_CLUSTER_HARNESS_OWN_ROUND_H

#include "tester/cluster/harness/own.h"
#include "tester/cluster/harness/own_episode.h"

enum {
    TIMEOUTS_PER_WAIT = 3, /* at most */
    SHORT_MS = 60,         /* a few calls in a row */
    ROUND_OPERATIONS = 10,
};

struct round {
    struct cluster *c;
    const struct episode_plan *plan;
    unsigned victims;
    int most_ms;      /* of a wait or a delay */
    int crashes_left; /* each victim crashes at most once */
    unsigned crashed;
    bool has_cut_clerks, is_last;
    unsigned weights[ROUND_OPERATIONS];
};

unsigned round_running(const struct round *r, unsigned servers);
void round_tell(enum round_phase phase, uint64_t pause_ms);
void round_start_load(const struct round *r, uint64_t pause_ms);
void round_act(const struct round *r);
void round_wait(const struct round *r);
bool round_is_paused(const struct round *r, int server);
void round_connect_clerk(struct round *r, struct client *client, unsigned set);

/* Play an operation on a random victim. Shrinking may replace it by a wait. */
void round_play(struct round *r, void (*play)(struct round *r, int victim));

/* Admit one in so many of the usual operations; play one of those. */
void round_draw_operations(struct round *r, uint64_t odds);
void round_play_any(struct round *r);

/* The rounds of labapi/test_rounds.h. False: the test uses none. */
bool round_play_chosen(struct round *r);
bool rounds_are_long(void);

/* Before each call_server(), which such a round may delay. */
void round_before_call(struct cluster *c, int server);

/* End the faults of links and messages, and all pauses. One of the next two
 * follows. */
void round_end(struct round *r);
void round_settle(struct round *r);
void round_end_unsettled(struct round *r);

/* Play the whole episode as episode_replace() says. False: it was not called.
 */
bool round_is_replaced(struct round *r);

#endif
