/* timestamp.h - dates with time and zone, as RFC 3339 writes them.
 * Layer: tester/score. */
#ifndef TESTER_SCORE_TIMESTAMP_H
#define TESTER_SCORE_TIMESTAMP_H

#include <stdbool.h>
#include <time.h>

/* For messages. */
#define TIMESTAMP_FORM "a time with its zone, as in 2027-02-01T23:59:00-05:00"

/* The zone is required, so that no grade depends on that of the machine.
 * Fractions of a second are dropped. The result is above 0. */
bool timestamp_read(const char *text, time_t *when);

/* In UTC; "" for 0. Valid until the next call. */
const char *timestamp_text(time_t when);

#endif
