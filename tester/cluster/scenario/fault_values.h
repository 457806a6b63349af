/* fault_values.h - parses values such as 20%, 5-50ms and 0,leader@2s-5s.
 * Layer: tester/cluster/scenario, internal. Thread-safe; nothing blocks.
 *
 * Each function returns NULL, or static text that says what is wrong and what
 * to write. All arithmetic is on integers, so no locale or rounding matters. */
#ifndef TESTER_CLUSTER_SCENARIO_FAULT_VALUES_H
#define TESTER_CLUSTER_SCENARIO_FAULT_VALUES_H

#include <stdbool.h>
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

/* Servers, and after an @ their times, which by default are just 0. */
struct timed_servers {
    uint32_t servers; /* a bit for each; larger numbers all set bit 31 */
    bool leader;
    struct time_range when;
};
const char *parse_timed_servers(const char *text, struct timed_servers *to);

#endif
