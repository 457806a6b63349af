/* confirm.h - makes sure of what a search has found.
 * Layer: tester/debug/search; includes scenario, tester/cluster/scenario,
 * tester/run/process. */
#ifndef TESTER_DEBUG_SEARCH_CONFIRM_H
#define TESTER_DEBUG_SEARCH_CONFIRM_H

#include "tester/debug/search/board.h"
#include "tester/run/process/runner.h"

enum { CONFIRM_SEEDS = 20 };

struct finding {
    struct scenario_step steps[SEARCH_DEPTH_MAX];
    size_t count;
    int servers;
    uint32_t voters; /* as in a scenario */
    int failed;      /* at so many seeds; 0: it is none */
    int seeds; /* that were tried: CONFIRM_SEEDS, or fewer if each takes long */
    struct verdict verdict; /* of the first of these */
    uint64_t seed;          /* and its seed */
};

/* Its steps as a scenario, which borrows them. */
struct scenario finding_scenario(const struct finding *finding,
                                 const struct lab_run *run);

/* Take the steps that a search within these bounds has found, and play them as
 * an ordinary scenario, at seeds from that of *run on. One that hangs or eats
 * memory is tried at one seed. Returns what runner_run() does. */
enum lab_err finding_confirm(struct finding *finding,
                             const struct search_bounds *bounds,
                             const struct schedule *schedule,
                             const struct lab_run *run,
                             struct runner_options options);

#endif
