/* rotated.h - a built-in scenario as one seed plays it (harness/rotation.h).
 * Layer: tester/cluster/scenario/format.
 *
 * The text of such a file is part of a rubric's hash, which stored reports
 * name. So its notes keep their numbers, and are renumbered here. */
#ifndef TESTER_CLUSTER_SCENARIO_FORMAT_ROTATED_H
#define TESTER_CLUSTER_SCENARIO_FORMAT_ROTATED_H

#include "tester/cluster/harness/test.h"
#include "tester/cluster/scenario/format/scenario.h"

/* The test's scenario with the real servers in its voters, steps and notes;
 * NULL if it has none. The result lives as long as the test's own scenario.
 * Not thread-safe. */
const struct scenario *scenario_at(const struct lab_test *test, uint64_t seed);

/* A title that holds at every seed, with "one server" in place of "server 1".
 * The caller frees it. */
char *title_for_any_seed(const char *title);

#endif
