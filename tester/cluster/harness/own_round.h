/* own_round.h - what own_episode.c and own_script.c share.
 * Layer: tester/cluster/harness, internal. */
#ifndef TESTER_CLUSTER_HARNESS_OWN_ROUND_H
#define TESTER_CLUSTER_HARNESS_OWN_ROUND_H

#include "tester/cluster/harness/own.h"
#include "tester/cluster/harness/own_episode.h"

struct round {
    struct cluster *c;
    const struct episode_plan *plan;
    unsigned victims;
    int most_ms;      /* of a wait or a delay */
    int crashes_left; /* each victim crashes at most once */
    unsigned crashed;
    bool has_cut_clerks;
};

unsigned round_running(const struct round *r, unsigned servers);
void round_tell(enum round_phase phase, uint64_t pause_ms);
void round_start_load(const struct round *r, uint64_t pause_ms);
void round_act(const struct round *r);

/* End the faults of links and messages, and all pauses. One of the next two
 * follows. */
void round_end(struct round *r);
void round_settle(struct round *r);
void round_end_unsettled(struct round *r);

/* Play the whole episode as episode_replace() says. False: it was not called.
 */
bool round_is_replaced(struct round *r);

#endif
