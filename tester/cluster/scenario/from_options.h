/* from_options.h - builds a timed scenario from the fault options of "run".
 * Layer: tester/cluster/scenario. The guide: docs/scenarios.md.
 * Thread-safe; nothing blocks. */
#ifndef TESTER_CLUSTER_SCENARIO_FROM_OPTIONS_H
#define TESTER_CLUSTER_SCENARIO_FROM_OPTIONS_H

#include "tester/cluster/scenario/scenario.h"

enum { FAULT_OPTIONS_MAX = 32, FAULT_RUN_S_MAX = 300 };

/* The values as they were typed, all borrowed. 0 and NULL: not given. */
struct fault_options {
    int servers;
    const char *drop, *delay, *duration;
    struct fault_option {
        bool is_crash; /* otherwise it is a partition */
        const char *text;
    } timed[FAULT_OPTIONS_MAX];
    int timed_count;
};

/* The scenario has a steady load and these faults, and ends with a demand. The
 * caller releases it. False: a value is impossible, error has one line that
 * names it and says what to write, and there is nothing to release. */
bool scenario_from_options(const struct fault_options *options,
                           enum scenario_service service,
                           struct scenario *scenario,
                           char error[SCENARIO_ERROR_BYTES]);

#endif
