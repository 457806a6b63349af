/* fault_values.h - parses values such as 20%, 5-50ms and 0,leader-to-follower.
 * Layer: tester/cluster/scenario/timed, internal. Thread-safe; nothing blocks.
 *
 * Each function returns NULL, or static text that says what is wrong and what
 * to write. All arithmetic is on integers, so no locale or rounding matters. */
#ifndef TESTER_CLUSTER_SCENARIO_TIMED_FAULT_VALUES_H
#define TESTER_CLUSTER_SCENARIO_TIMED_FAULT_VALUES_H

#include <stdint.h>

/* A share from 0 to 1000, written as 20% or 0.2. */
const char *parse_share(const char *text, int *per_1000);

/* A time such as 1.5s, or a range such as 500ms-2s or 5-50ms. A very large
 * number is stored as some other very large number. */
struct time_range {
    int64_t first_ms, last_ms; /* equal, unless it has_end */
    bool has_end;
};
const char *parse_times(const char *text, struct time_range *range);

/* An interval of snapshots: 10 entries, 1000B of state, or 0 for "none". */
const char *parse_interval(const char *text, bool in_bytes, int *interval);

/* Some of so many servers, such as 0,leader, as a set with aliases.h. */
const char *parse_servers(const char *text, int servers, uint32_t *set);

/* Two such sets, as in 0-1,2 for both directions or leader-to-others for one.
 */
struct named_links {
    uint32_t from, to;
    bool both;
};
const char *parse_links(const char *text, int servers,
                        struct named_links *links);

#endif
