/* timestamp.h - dates with time and zone, read in many forms.
 * Layer: tester/util. */
#ifndef TESTER_UTIL_TIMESTAMP_H
#define TESTER_UTIL_TIMESTAMP_H

#include <stdbool.h>
#include <time.h>

/* For messages. */
#define TIMESTAMP_FORM "a time with its zone, as in 2027-02-01T23:59:00-05:00"

/* How to read a time that does not speak for itself. */
struct time_hints {
    const char *zone;  /* such as Europe/Berlin or -05:00; NULL: unknown */
    const char *order; /* "dmy" or "mdy"; NULL: unknown */
};

/* Read a time as platforms and spreadsheets write it, such as
 * "2027-02-01 21:04 -0500" or "Monday, 1 February 2027, 9:04 PM". Nothing is
 * guessed, so that no grade depends on the machine. In the hour that occurs
 * twice when clocks go back, the earlier time counts. Fractions of a second are
 * dropped, and the result is above 1.
 *
 * Returns NULL, or else words that complete "the time ...". A named zone
 * changes TZ for a moment, so this is not thread-safe. */
const char *timestamp_parse(const char *text, struct time_hints hints,
                            time_t *when);

/* Is this result of timestamp_parse() about a time that has the right form, but
 * that does not exist or has an abbreviation? Its words then name no option. */
bool timestamp_only_misfits_zone(const char *flaw);

/* timestamp_parse() without hints: the zone is required. */
bool timestamp_read(const char *text, time_t *when);

/* Is this an offset, UTC, or a name in the machine's time zone database? */
bool timestamp_zone_exists(const char *zone);

/* The same time of day, so many calendar days later in a zone; "" means UTC. If
 * that time occurs twice or is skipped, the later reading counts. Not
 * thread-safe, for the same reason. */
time_t timestamp_add_days(time_t when, int days, const char *zone);

/* In UTC; "" for 0. Valid until the next call. */
const char *timestamp_text(time_t when);

/* The same by the clock of a zone, with its offset; "" means UTC. */
const char *timestamp_text_in(time_t when, const char *zone);

#endif
