/* episode.h - a short random scenario, drawn while it is played.
 * Layer: tester/cluster/episode; includes tester/cluster/scenario.
 * docs/faults.md.
 *
 * An episode is at most 30 operations, each with its own random stream. An
 * operation looks at what the servers have returned and saved, and plays a few
 * steps of scenarios that fit. Looking changes nothing, so a scenario with the
 * same steps and seed repeats the run. */
#ifndef TESTER_CLUSTER_EPISODE_EPISODE_H
#define TESTER_CLUSTER_EPISODE_EPISODE_H

#include "tester/cluster/harness/test.h"
#include "tester/cluster/scenario/format/scenario.h"

/* The parts of the labs that a run needs, as bits. */
enum use {
    USES_COMMANDS = 1,
    USES_RESTARTS = 2,
    USES_SNAPSHOTS = 4,
    USES_WRITES = 8, /* that end later */
    USES_FAILED_WRITES = 16,
    USES_CHANGES = 32,
    USES_LEARNERS = 64,
    USES_JOINT = 128, /* a change of several voters */
    USES_TRANSFERS = 256,
    USES_READS = 512,
    /* Operations of many steps. No run needs them, and they would slow the
     * search for a short scenario. */
    USES_SEQUENCES = 1024,
    USES_ALL = 2047,
};

enum { EPISODE_OPERATIONS_MAX = 30, EPISODE_STEPS_MAX = 200 };

/* Before each step, a run that is recorded tells this event of a thread. The
 * text of its only argument is the scenario up to that step, as a file. */
#define EPISODE_EVENT "episode"

struct episode {
    uint64_t key;     /* decides all that is drawn */
    unsigned may_use; /* enum use; what the plug-in lacks is left out anyway */
    bool watch_saves;
    bool is_steered; /* one clock runs at a time, so timeouts hardly matter */
};

/* Play an episode as the whole body of a test, whose servers, voters, service
 * and snapshots it takes. The test must be `exact` and `heavy`, with the time
 * limit of a scenario. A broken rule ends the run. Once per process. */
void episode_play(struct cluster *c, struct episode episode);

#endif
