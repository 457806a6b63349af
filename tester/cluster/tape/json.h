/* json.h - a tape as lines of JSON.
 * Layer: tester/cluster/tape. The first line is the head, then each event has
 * one. Names are those of the structs in tester/cluster/harness/observe.h; "t"
 * is virtual time in nanoseconds. */
#ifndef TESTER_CLUSTER_TAPE_JSON_H
#define TESTER_CLUSTER_TAPE_JSON_H

#include <stdio.h>

#include "tester/cluster/tape/read.h"

/* Return the line of an event, to be freed with free(). */
char *json_event(const struct event *event);

/* Write the rest of the tape. False: the file cannot be written, as errno says.
 * Then ask the tape whether it was complete. */
bool json_write(struct tape *tape, FILE *to);

#endif
