/* kinds.h - the kinds of steps that a search tries, as words.
 * Layer: tester/cluster/scenario/format. For options and rubrics. */
#ifndef TESTER_CLUSTER_SCENARIO_FORMAT_KINDS_H
#define TESTER_CLUSTER_SCENARIO_FORMAT_KINDS_H

#include <stdbool.h>

enum { KINDS_ERROR_BYTES = 256 };

/* Read "elect,submit" as a bit for each enum scenario_kind. */
bool kinds_read(const char *text, unsigned *kinds,
                char error[KINDS_ERROR_BYTES]);

#endif
