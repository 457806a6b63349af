/* complain.h - exit statuses, and messages about bad input.
 * Layer: tester/util. Thread-safe; only complain() can block, on its stream. */
#ifndef TESTER_UTIL_COMPLAIN_H
#define TESTER_UTIL_COMPLAIN_H

#include <stdbool.h>
#include <stdint.h>

enum {
    STATUS_PASSED = 0,
    STATUS_FAILED = 1,
    STATUS_USAGE = 2,          /* wrong usage or set-up; one line was printed */
    STATUS_NOT_APPLICABLE = 3, /* no run applied, so nothing was tested */
    STATUS_INCOMPLETE = 3,     /* sweep, merge: shards are missing */
    STATUS_INTERRUPTED = 130,
};

/* Parse a decimal number, 0 .. UINT64_MAX, with nothing around it. */
bool options_number(const char *text, uint64_t *number);

/* Print "raftlab: " and a message as one line on standard error. */
void complain(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* The number of changes that turn a into b, ignoring case: for suggestions. */
int edit_distance(const char *a, const char *b);

/* Is the name worth suggesting for this word? It is if one begins with the
 * other, or if they differ by about one letter in three. Leading dashes do not
 * count. */
bool resembles(const char *word, const char *name);

#endif
