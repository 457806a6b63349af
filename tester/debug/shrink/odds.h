/* odds.h - from when on a run is bound to fail.
 * Layer: tester/debug/shrink.
 *
 * A checkpoint is a sleep of the test. There the run forks, and in each copy
 * test and network draw other numbers (tester/cluster/harness/explore.h). */
#ifndef TESTER_DEBUG_SHRINK_ODDS_H
#define TESTER_DEBUG_SHRINK_ODDS_H

#include "tester/debug/shrink/prober.h"

enum { ODDS_CHECKPOINTS = 20, ODDS_FORKS = 50 };

struct odds {
    struct checkpoint {
        sim_ns at;
        int failed; /* forks with the verdict and rule of the key */
    } checkpoints[ODDS_CHECKPOINTS]; /* by time */
    size_t count;
    size_t turn; /* the first at which most forks fail; count: none */
};

/* Bisect the run of the tape for the moment from which on most forks fail. */
void odds_measure(struct odds *odds, struct prober *prober, FILE *tape);

#endif
