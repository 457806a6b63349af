/* building.h - a timed scenario while the fault options of "run" are read.
 * Layer: tester/cluster/scenario/timed, internal. See from_options.h. A
 * function that returns false has written the error, about the option that is
 * being read. */
#ifndef TESTER_CLUSTER_SCENARIO_TIMED_BUILDING_H
#define TESTER_CLUSTER_SCENARIO_TIMED_BUILDING_H

#include "tester/cluster/scenario/timed/fault_values.h"
#include "tester/cluster/scenario/timed/from_options.h"

enum { BUILDING_MS_MAX = 1000 * FAULT_RUN_S_MAX };

struct building {
    struct scenario *scenario;
    char *error;
    struct source {
        const char *option, *value;
    } source;                 /* that is being read */
    struct time_range when;   /* of that option */
    int64_t end_ms;           /* of all faults */
    int64_t paused_ms;        /* of all servers together */
    int64_t leader_ms;        /* when "leader" is first named */
    int64_t old_leader_ms;    /* likewise, */
    struct source old_leader; /* and by which option */
    struct {
        bool is_given;
        int pause_ms, most_ms; /* 0: there is no load */
        struct time_range when;
    } load;
};

/* ---- building.c ----------------------------------------------------------*/

/* Both texts must outlive the building. */
void building_begin_option(struct building *b, const char *option,
                           const char *value);

/* Always false. */
[[gnu::format(printf, 2, 3)]] bool building_refuse(const struct building *b,
                                                   const char *format, ...);

/* wrong: the result of a function of fault_values.h. */
bool building_is_parsed(const struct building *b, const char *wrong);

[[nodiscard]] bool building_read_time(struct building *b, const char *text,
                                      int most_ms, int *ms);

void building_add_step(struct building *b, int64_t ms,
                       struct scenario_step step);

/* Add a step for the times of the option that is being read. */
void building_add_fault(struct building *b, struct scenario_step step);

/* ---- timed_options.c -----------------------------------------------------*/

/* Add the steps of all options that have times. */
[[nodiscard]] bool building_read_all_timed(struct building *b,
                                           const struct fault_options *options);

#endif
