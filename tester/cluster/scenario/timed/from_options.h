/* from_options.h - builds a timed scenario from the fault options of "run".
 * Layer: tester/cluster/scenario/timed. The guide: docs/scenarios.md.
 * Thread-safe; nothing blocks. */
#ifndef TESTER_CLUSTER_SCENARIO_TIMED_FROM_OPTIONS_H
#define TESTER_CLUSTER_SCENARIO_TIMED_FROM_OPTIONS_H

#include "tester/cluster/scenario/format/scenario.h"

enum {
    FAULT_OPTIONS_MAX = 50,
    FAULT_RUN_S_MAX = 300,
    /* Of all servers together. Each call to a paused server leaves threads
     * waiting, and a run may have only so many. */
    FAULT_PAUSED_S_MAX = 150,
};

/* The options whose value may end in @WHEN. */
enum timed_option {
    OPTION_DROP,
    OPTION_DELAY,
    OPTION_PARTITION,
    OPTION_CUT,
    OPTION_CRASH,
    OPTION_PAUSE,
    OPTION_SLOW,
    OPTION_SLOW_DISK,
    OPTION_SLOW_APPLY,
    OPTION_ADD,
    OPTION_REMOVE,
    OPTION_EXPECT,
    OPTION_LOAD,
    TIMED_OPTIONS
};

/* The one with this name, such as "--cut", which must exist. */
enum timed_option timed_option_of(const char *name);

/* The values as they were typed, all borrowed. 0 and NULL: not given. */
struct fault_options {
    int servers, clerks;
    const char *duration, *snapshots, *unreachable;
    struct fault_option {
        enum timed_option kind;
        const char *text;
    } timed[FAULT_OPTIONS_MAX];
    int timed_count;
};

/* The labs whose faults options can describe. */
enum fault_lab { FOR_RAFT, FOR_FULLRAFT, FOR_KVRAFT, FOR_KVRAFT1, FAULT_LABS };

/* The scenario has a steady load and these faults, and ends with a demand. The
 * caller releases it. False: a value is impossible, error has one line that
 * names it and says what to write, and there is nothing to release. */
bool scenario_from_options(const struct fault_options *options,
                           enum fault_lab lab, struct scenario *scenario,
                           char error[SCENARIO_ERROR_BYTES]);

#endif
