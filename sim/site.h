/* site.h - places in the code under test, for a run's observers.
 * Layer: sim. In simulated runs only. Nothing here waits or changes the run. */
#ifndef SIM_SITE_H
#define SIM_SITE_H

#include "sim/sim.h"

/* Store the frames of the running thread that lie in a plug-in. There are none
 * in a timer, or on a thread of the tester. */
void sim_site_here(struct sim_site *site);

/* Store the beginning of a function as the only frame. */
void sim_site_of(struct sim_site *site, const void *function);

/* The living blocks of a node's heap that one place has allocated. */
struct sim_hoard {
    struct sim_site site;
    uint64_t blocks, bytes;
};

/* The one with the most bytes. It has no blocks in builds for the sanitizers.
 */
struct sim_node;
struct sim_hoard sim_largest_hoard(const struct sim_node *node);

/* The name of the thread in whose stack the argument of the running pthread
 * lies, valid while that thread lives; NULL: it lies in none. */
const char *sim_argument_owner(void);

#endif
